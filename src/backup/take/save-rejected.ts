import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { EtcdClient } from '../../etcd/client.ts';
import { privateFolder } from '../../lib/private-folder.ts';
import { partPath } from './part-files.ts';
import { type BackupRequest, nameOf } from './take-backup.ts';
import { nameFinally, writeStream } from './write-stream.ts';

/**
 * Saves the snapshot of a member unverified, because doubtful data is better than none. It goes to a subfolder and gets
 * no manifest, so that it never counts as the newest backup. Only the first and the latest stay, or a timer would fill the disk.
 */
export async function saveRejected(
  source: EtcdClient,
  { folder, now, signal }: Pick<BackupRequest, 'folder' | 'now' | 'signal'>,
): Promise<string> {
  const part = partPath(folder, nameOf(now().toISOString(), 0));
  const member = source.target.member.replaceAll(/[^\w.-]/g, '_');
  try {
    await writeStream(source, part, signal);
    const into = privateFolder(join(folder, 'rejected'));
    const first = join(into, `${member}-first.db`);
    const path = existsSync(first) ? join(into, `${member}-latest.db`) : first;
    await nameFinally(into, [[part, path]]);
    return path;
  } finally {
    await rm(part, { force: true });
  }
}
