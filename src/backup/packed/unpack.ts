import { open, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { DrillError, explained, messageOf } from '../../lib/errors.ts';
import { bytes } from '../../lib/format.ts';
import { unnamedFile } from '../../lib/unnamed-file.ts';
import { beginsLikeMeta } from '../snapshot/bolt/meta.ts';
import { headBytes, notSnapshot } from '../snapshot/not-snapshot.ts';
import { packerOf } from './packers.ts';
import { type SnapshotSource, standardInput, type UnpackedCopy } from './snapshot-source.ts';

/** Twice the largest database that etcd recommends. */
const mostUnpackedBytes = 16 * 2 ** 30;

/** Says nothing about the backup. */
export class NoRoomToUnpack extends DrillError {}

/**
 * Copies the snapshot out of a backup that is packed or comes from the standard input. The copy lasts until the result
 * is disposed. Other files need none. Throws a `DrillError`.
 */
export async function unpack(
  path: string,
  mostBytes = mostUnpackedBytes,
): Promise<SnapshotSource & AsyncDisposable> {
  await using files = new AsyncDisposableStack();
  const copy = await makeCopy(path, mostBytes, files);
  const kept = files.move();
  return { path, copy, [Symbol.asyncDispose]: () => kept.disposeAsync() };
}

async function makeCopy(
  backup: string,
  mostBytes: number,
  files: AsyncDisposableStack,
): Promise<UnpackedCopy | undefined> {
  const isPiped = backup === standardInput;
  if (isPiped && process.stdin.isTTY)
    throw new DrillError('`-` reads the backup from a pipe, but the input is a terminal.');
  if (!isPiped && !(await isReadableFile(backup))) return undefined;
  const save = (chunks: AsyncIterable<Buffer>): Promise<string> =>
    explained(
      () => saved(backup, chunks, mostBytes, files),
      (reason) =>
        `Could not unpack ${backup}: ${reason.replace(/\.$/, '')}. Copy it again, or unpack it yourself.`,
    );
  // The list of files is at the end of a zip file, so a pipe is read completely first.
  const whole = isPiped ? await save(process.stdin) : backup;
  const packer = await packerOf(whole);
  if (packer === undefined) return isPiped ? { path: whole } : undefined;
  const path = await save(onlySnapshot(backup, packer.unpack(whole)));
  return isPiped ? { path } : { path, command: [...packer.command, backup] };
}

/** Whoever opens another path says what is wrong with it. */
async function isReadableFile(path: string): Promise<boolean> {
  if (!(await stat(path).catch(() => undefined))?.isFile()) return false;
  await using file = await open(path).catch(() => undefined);
  return file !== undefined;
}

/** Refuses other content at its first page, before it fills the disk. */
async function* onlySnapshot(
  backup: string,
  chunks: AsyncIterable<Buffer>,
): AsyncGenerator<Buffer, void> {
  let head = Buffer.alloc(0);
  for await (const chunk of chunks) {
    if (head.length < headBytes) head = Buffer.concat([head, chunk.subarray(0, headBytes)]);
    if (head.length >= headBytes && !beginsLikeMeta(head)) throw notSnapshot(backup, head);
    yield chunk;
  }
}

/** Returns a path of the file, which has no name in any folder. */
async function saved(
  backup: string,
  chunks: AsyncIterable<Buffer>,
  mostBytes: number,
  files: AsyncDisposableStack,
): Promise<string> {
  if (process.platform !== 'linux')
    throw new DrillError(`drill unpacks only on Linux. Save ${backup} as a plain file.`);
  const noRoom = (error: unknown): never => {
    throw new NoRoomToUnpack(
      `Could not unpack ${backup} in ${tmpdir()}: ${messageOf(error)}. Set TMPDIR to a folder with room for the snapshot.`,
      undefined,
      error,
    );
  };
  const file = files.use(await unnamedFile().catch(noRoom));
  let sizeBytes = 0;
  for await (const chunk of chunks) {
    sizeBytes += chunk.length;
    if (sizeBytes > mostBytes)
      throw new DrillError(
        `${backup} contains more than ${bytes(mostBytes)}, which drill does not unpack. Check that it is a backup, and save it as a plain file.`,
      );
    await file.writeFile(chunk).catch(noRoom);
  }
  if (sizeBytes === 0 && backup === standardInput)
    throw new DrillError('Nothing came through the pipe. Check the command that writes to it.');
  return `/proc/${process.pid}/fd/${file.fd}`;
}
