import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { EtcdClient } from '../../etcd/client.ts';
import { privateFolder } from '../../lib/private-folder.ts';
import { partPath } from './part-files.ts';
import { type BackupRequest, nameOf } from './take-backup.ts';
import { nameFinally, writeStream } from './write-stream.ts';

/**
 * Saves the snapshot of a member unverified, because doubtful data is better than none. It goes to a subfolder and gets
 * no manifest, so that it never counts as the newest backup.
 */
export async function saveRejected(
  source: EtcdClient,
  { folder, now, signal }: Pick<BackupRequest, 'folder' | 'now' | 'signal'>,
): Promise<string> {
  const takenAt = now().toISOString();
  const part = partPath(folder, nameOf(takenAt, 0));
  const name = `${takenAt}-${source.target.member}.db`
    .replaceAll(':', '')
    .replaceAll(/[^\w.-]/g, '_');
  try {
    await writeStream(source, part, signal);
    const into = privateFolder(join(folder, 'rejected'));
    await nameFinally(into, [[part, join(into, name)]]);
    return join(into, name);
  } finally {
    await rm(part, { force: true });
  }
}
