import { open, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { DrillError, explained, messageOf } from '../../lib/errors.ts';
import { bytes } from '../../lib/format.ts';
import { unnamedFile } from '../../lib/unnamed-file.ts';
import { setCopy, standardInput } from './content-path.ts';
import { packerOf } from './packers.ts';

/** Twice the largest database that etcd recommends. */
const mostUnpackedBytes = 16 * 2 ** 30;

/** Says nothing about the backup. */
export class NoRoomToUnpack extends DrillError {}

const held = new Map<string, { readonly copy: Promise<AsyncDisposable>; users: number }>();

/**
 * Until the result is disposed, `contentPath` leads to the snapshot in a backup that is packed or comes from the standard
 * input. Users of the same backup share one copy. Does nothing for other files. Throws a `DrillError`.
 */
export async function unpacked(
  backup: string,
  mostBytes = mostUnpackedBytes,
): Promise<AsyncDisposable> {
  const shared = held.get(backup) ?? { copy: makeCopy(backup, mostBytes), users: 0 };
  held.set(backup, shared);
  shared.users += 1;
  const copy = await shared.copy.catch((error: unknown) => {
    held.delete(backup);
    throw error;
  });
  return {
    async [Symbol.asyncDispose]() {
      shared.users -= 1;
      if (shared.users > 0) return;
      held.delete(backup);
      await copy[Symbol.asyncDispose]();
    },
  };
}

async function makeCopy(backup: string, mostBytes: number): Promise<AsyncDisposable> {
  await using files = new AsyncDisposableStack();
  const isPiped = backup === standardInput;
  if (isPiped && process.stdin.isTTY)
    throw new DrillError('`-` reads the backup from a pipe, but the input is a terminal.');
  if (!isPiped && !(await isReadableFile(backup))) return files.move();
  const save = (chunks: AsyncIterable<Buffer>): Promise<string> =>
    explained(
      () => saved(backup, chunks, mostBytes, files),
      (reason) =>
        `Could not unpack ${backup}: ${reason.replace(/\.$/, '')}. Copy it again, or unpack it yourself.`,
    );
  // The list of files is at the end of a zip file, so a pipe is read completely first.
  const whole = isPiped ? await save(process.stdin) : backup;
  const packer = await packerOf(whole);
  if (packer === undefined && !isPiped) return files.move();
  const path = packer ? await save(packer.unpack(whole)) : whole;
  files.defer(() => setCopy(backup, undefined));
  setCopy(backup, { path, command: packer && !isPiped ? [...packer.command, backup] : undefined });
  return files.move();
}

/** Whoever opens another path says what is wrong with it. */
async function isReadableFile(path: string): Promise<boolean> {
  if (!(await stat(path).catch(() => undefined))?.isFile()) return false;
  await using file = await open(path).catch(() => undefined);
  return file !== undefined;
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
