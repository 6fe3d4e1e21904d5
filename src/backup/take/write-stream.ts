import { open, rename, writeFile } from 'node:fs/promises';
import { codeOf, DrillError, messageOf } from '../../lib/errors.ts';
import type { EtcdClient } from '../../etcd/client.ts';
import { snapshot } from '../../etcd/snapshot.ts';

const idleMs = 30_000;

/** Streams the snapshot of a member to a new file, readable by its owner only, and syncs it. */
export async function writeStream(
  client: EtcdClient,
  path: string,
  signal?: AbortSignal,
): Promise<void> {
  await using file = await onDisk(path, () => open(path, 'wx', 0o600));
  const stop = (): void => client.connection.close();
  signal?.addEventListener('abort', stop, { once: true });
  try {
    for await (const chunk of snapshot(client, { idleMs })) {
      signal?.throwIfAborted();
      await onDisk(path, () => file.writeFile(chunk));
    }
    await onDisk(path, () => file.sync());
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
