import { resolve } from 'node:path';
import { backupsIn } from '../../backup/take/backup-folder.ts';
import {
  isReadable,
  newestBackup,
  newestFinds,
  newestIntactOf,
  withSafeTargets,
} from '../../backup/take/newest-backup.ts';
import type { ReadCluster } from '../../diagnosis/read-cluster.ts';
import type { Backups } from '../../diagnosis/state.ts';

/** The backups of a cluster that drill began to read at `beganMs`. */
export async function readBackups(
  { state: { clusterId, revision }, answering }: ReadCluster,
  folder: string | undefined,
  beganMs: number,
): Promise<Backups> {
  const backups = await backupsIn(resolve(folder ?? 'backups')).catch(() => []); // the rule says that none is known
  const cluster = { clusterId, revision, askedMs: Date.now(), targets: answering };
  const newest = await newestIntactOf(backups, withSafeTargets(backups, cluster));
  return {
    folder,
    newestAt: newest?.manifest.takenAt,
    isUnread: newest && !(await isReadable(newest.path)),
    // A backup that was taken while drill read the cluster may be ahead of what it read.
    revision: newestBackup(backups, beganMs, clusterId)?.manifest.revision,
    finds: newestFinds(backups, cluster),
  };
}
