import { type FileHandle, open, rename, writeFile } from 'node:fs/promises';
import { allSettled } from '../../lib/all-settled.ts';
import { codeOf, DrillError, messageOf } from '../../lib/errors.ts';
import type { EtcdClient } from '../../etcd/client.ts';
import { snapshot } from '../../etcd/snapshot.ts';
import { type Hashing, startHashing } from '../snapshot/hashing.ts';
import { hashBytes } from '../snapshot/snapshot-file.ts';

const idleMs = 30_000;

/** Streams the snapshot of a member to a new file, readable by its owner only, and syncs it. */
export async function writeStream(
  client: EtcdClient,
  path: string,
  signal?: AbortSignal,
): Promise<void> {
  await using file = await create(path);
  await receive(client, { file, path }, signal);
  await onDisk(path, () => file.sync());
}

/** The same, but hashes the file as it grows, and lets `readBack` read it while it is synced. */
export async function writeAndRead<T>(
  client: EtcdClient,
  path: string,
  signal: AbortSignal | undefined,
  readBack: (hashing: Hashing) => Promise<T>,
): Promise<T> {
  await using file = await create(path);
  await using hashing = startHashing(file.fd);
  await receive(client, { file, path }, signal, (bytes) => hashing.hashUpTo(bytes - hashBytes));
  const [, read] = await allSettled([onDisk(path, () => file.sync()), readBack(hashing)]);
  return read;
}

const create = (path: string): Promise<FileHandle> => onDisk(path, () => open(path, 'wx+', 0o600));

async function receive(
  client: EtcdClient,
  { file, path }: { readonly file: FileHandle; readonly path: string },
  signal: AbortSignal | undefined,
  onWritten?: (bytes: number) => void,
): Promise<void> {
  const stop = (): void => client.connection.close();
  signal?.addEventListener('abort', stop, { once: true });
  let written = 0;
  try {
    for await (const chunk of snapshot(client, { idleMs })) {
      signal?.throwIfAborted();
      await onDisk(path, () => file.writeFile(chunk));
      written += chunk.length;
      onWritten?.(written);
    }
  } catch (error) {
    signal?.throwIfAborted();
    throw error;
  } finally {
    signal?.removeEventListener('abort', stop);
  }
}

/** Writes and syncs a small file, readable by its owner only. */
export const writeText = (path: string, text: string): Promise<void> =>
  onDisk(path, () => writeFile(path, text, { flag: 'wx', mode: 0o600, flush: true }));

/** Renames files in order, and syncs their folder. */
export const nameFinally = (
  folder: string,
  names: readonly (readonly [from: string, to: string])[],
): Promise<void> =>
  onDisk(folder, async () => {
    for (const [from, to] of names) await rename(from, to);
    await using handle = await open(folder);
    await handle.sync();
  });

/** No other member would help. */
export class NotWritten extends DrillError {}

const onDisk = <T>(path: string, write: () => Promise<T>): Promise<T> =>
  write().catch((error: unknown) => {
    // Rotation runs only after a backup.
    const remedy =
      codeOf(error) === 'ENOSPC'
        ? 'Make room there, or name another folder with `--to`'
        : 'Name a folder that this user may write to with `--to`';
    const message = `Could not write the backup to ${path}: ${messageOf(error)}. ${remedy}; no partial file is left.`;
    throw new NotWritten(message, undefined, error);
  });
