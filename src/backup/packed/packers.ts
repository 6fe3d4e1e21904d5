import { createReadStream } from 'node:fs';
import { open } from 'node:fs/promises';
import { pipeline, type Transform } from 'node:stream';
import { createGunzip, createZstdDecompress } from 'node:zlib';
import { amount } from '../../lib/format.ts';

export interface Packer {
  readonly suffix: string;
  /** The first bytes of its files. */
  readonly magic: string;
  /** With a file as the last word, prints its content. */
  readonly command: readonly string[];
  readonly unpack: (path: string) => AsyncIterable<Buffer>;
}

const chunkSize = 2 ** 20;

export const packers: readonly Packer[] = [
  {
    suffix: '.gz',
    magic: '1f8b08',
    command: ['gzip', '-dcf'],
    unpack: (path) => through(path, createGunzip),
  },
  {
    suffix: '.zst',
    magic: '28b52ffd',
    command: ['zstd', '-dcf'],
    unpack: (path) => through(path, createZstdDecompress),
  },
  { suffix: '.zip', magic: '504b0304', command: ['unzip', '-p'], unpack: unzip },
];

/** By the first bytes of a regular file, whatever its name is. */
export async function packerOf(path: string): Promise<Packer | undefined> {
  await using file = await open(path);
  const { buffer } = await file.read(Buffer.alloc(4), 0, 4, 0);
  return packers.find(({ magic }) => buffer.toString('hex').startsWith(magic));
}

/** Begins only when somebody reads, because an earlier error would have no listener. */
async function* through(
  path: string,
  create: (options: { chunkSize: number }) => Transform,
): AsyncGenerator<Buffer, void> {
  const packed = createReadStream(path, { highWaterMark: chunkSize });
  // The reader gets every error from the last stream. `compose` may miss that of a truncated file.
  yield* pipeline(packed, create({ chunkSize }), () => undefined);
}

async function* unzip(path: string): AsyncGenerator<Buffer, void> {
  const { openPromise } = await import('yauzl');
  const zip = await openPromise(path, { autoClose: false });
  try {
    const files = [];
    for await (const entry of zip.eachEntry()) if (!entry.fileName.endsWith('/')) files.push(entry);
    const [file] = files;
    if (file === undefined || files.length > 1)
      throw new Error(`it has ${amount(files.length, 'file')}, expected only the snapshot`);
    yield* await zip.openReadStreamPromise(file);
  } finally {
    zip.close();
  }
}
