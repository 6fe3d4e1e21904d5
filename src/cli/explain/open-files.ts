import { createReadStream, existsSync } from 'node:fs';
import { lstat, readdir, realpath, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline, Readable } from 'node:stream';
import { createGunzip, createZstdDecompress } from 'node:zlib';
import { packerOf } from '../../backup/packed/packers.ts';
import { type ReadSource, readSource, type Reading } from '../../explain/read/read-source.ts';
import { DrillError, explained } from '../../lib/errors.ts';

type Chunks = AsyncIterable<Uint8Array>;
type Read = (name: string, chunks: Chunks) => Promise<void>;

/** Reads files, folders, archives and `-`. A file that is named twice is read once. */
export async function readFiles(paths: readonly string[], reading: Reading): Promise<ReadSource[]> {
  const sources: ReadSource[] = [];
  const read: Read = async (name, chunks) =>
    void sources.push(await readSource({ name, owner: ownerOf(name), chunks }, reading));
  const seen = new Set<string>();
  async function visit(path: string, isNamed: boolean): Promise<void> {
    // The kubelet leaves links to logs that it has deleted.
    if (!isNamed && (await lstat(path)).isSymbolicLink() && !existsSync(path)) return;
    const found = await stat(path);
    const real = found.isFile() || found.isDirectory() ? await realpath(path) : path;
    if (seen.has(real)) return;
    seen.add(real);
    if (found.isDirectory())
      for (const name of (await readdir(path)).toSorted())
        await visitOrSay(join(path, name), false);
    else if (found.isFile() && (isNamed || !isData.test(path))) await readFile(path, read);
    // A pipe, as in `<(kubectl logs …)`.
    else if (isNamed) await unpack(path, createReadStream(path), read);
  }
  const visitOrSay = (path: string, isNamed: boolean): Promise<void> =>
    explained(
      () => (isNamed && path === '-' ? readInput(read) : visit(path, isNamed)),
      (reason) => `Cannot read ${path}: ${reason}.`,
    );
  for (const path of paths) await visitOrSay(path, true);
  if (sources.length === 0) throw new DrillError(`There is no log in ${paths.join(', ')}.`);
  return sources;
}

/** etcd's own files, which may lie in the same folder. */
const isData = /(?:^|\/)db$|\.(?:db|wal|snap|tmp)$/;

/** Rotation appends a number or a date, etcd's own puts a time before `.log`, and the kubelet numbers the starts of a container. */
const ownerOf = (name: string): string =>
  name.replace(/\/\d+\.log[^/]*$|(?:\.previous|-\d{4}-\d\d-\d\dT[\d.-]+)?\.log(?:[.-][^/]*)?$/, '');

function readInput(read: Read): Promise<void> {
  if (process.stdin.isTTY)
    throw new DrillError('`-` reads logs from a pipe, but the input is a terminal.');
  return unpack('stdin', process.stdin, read);
}

async function readFile(path: string, read: Read): Promise<void> {
  const packer = await packerOf(path);
  if (packer?.suffix === '.zip') return readZip(path, read);
  return unpack(path, packer?.unpack(path) ?? createReadStream(path), read);
}

async function readZip(path: string, read: Read): Promise<void> {
  const { openPromise } = await import('yauzl');
  const zip = await openPromise(path, { autoClose: false });
  try {
    for await (const entry of zip.eachEntry())
      if (!entry.fileName.endsWith('/') && !isData.test(entry.fileName))
        await unpack(`${path}/${entry.fileName}`, await zip.openReadStreamPromise(entry), read, 1);
  } finally {
    zip.close();
  }
}

/** A packed archive with rotated logs has three layers. */
const mostLayers = 4;

/** By the first bytes, whatever the name is. */
async function unpack(name: string, packed: Chunks, read: Read, layers = 0): Promise<void> {
  const { head, chunks } = await withHead(packed);
  const magic = head.toString('hex', 0, 4);
  if (/^(?:fd377a58|425a683|504b0304)/.test(magic) || layers > mostLayers)
    throw new DrillError(`drill cannot unpack ${name} here. Unpack it, and name the result.`);
  const decoder = magic.startsWith('1f8b08')
    ? createGunzip
    : magic === '28b52ffd' && createZstdDecompress;
  // The reader gets every error from the last stream.
  if (decoder)
    return unpack(
      name,
      pipeline(Readable.from(chunks), decoder(), () => undefined),
      read,
      layers + 1,
    );
  if (head.toString('latin1', 257, 262) !== 'ustar') return read(name, chunks);
  const { extract } = await import('tar-stream');
  const entries = extract();
  pipeline(Readable.from(chunks), entries, () => undefined);
  for await (const entry of entries) {
    const { type, name: inner } = entry.header;
    if (type === 'file' && !isData.test(inner))
      await unpack(join(name, inner), entry as Chunks, read, layers + 1);
    else entry.resume();
  }
}

const headBytes = 512;

async function withHead(all: Chunks): Promise<{ head: Buffer; chunks: Chunks }> {
  const rest = all[Symbol.asyncIterator]();
  let head = Buffer.alloc(0);
  while (head.length < headBytes) {
    const next = await rest.next();
    if (next.done) break;
    head = Buffer.concat([head, next.value]);
  }
  async function* chunks(): Chunks {
    yield head;
    yield* { [Symbol.asyncIterator]: () => rest };
  }
  return { head, chunks: chunks() };
}
