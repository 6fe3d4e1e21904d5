import { restoreMembers } from '../repair/restore/restore-started.ts';
import type { Backup } from '../backup/take/take-backup.ts';
import { canBump, usualBump } from '../etcd/restore-tool.ts';
import type { Phase } from '../lib/phase.ts';
import type { EpochStart } from '../record/history/epoch.ts';
import type { Stage } from '../run/stage.ts';
import { firstWrite, fullHealth } from './full-service.ts';

/** Raises the revision where etcd can, so that API servers and other watchers read everything again. */
export const advisedBump = ({ members }: Stage['cluster']): number | undefined =>
  members.every(({ image }) => canBump(image.version)) ? usualBump : undefined;

/**
 * Restores a backup on all members, which lost data at `lostMs`, and starts the next epoch of the history with
 * it. The phase `verify` reads the whole keyspace before clients write again. Ends with full health.
 */
export async function restoreBackup(
  stage: Stage,
  backup: Backup,
  lostMs: number,
  bump?: number,
): Promise<void> {
  const { cluster, recovery } = stage;
  await recovery('Restore the backup on every member', lostMs, async (phase) => {
    await restoreEpoch(stage, backup, bump, phase);
    const asked = await cluster.leader();
    await phase('first write', () => firstWrite(stage, asked));
    await phase('full health', () => fullHealth(stage));
  });
}

/** Restores a backup on all members and starts the next epoch with it, in phases of a recovery. */
async function restoreEpoch(
  { cluster, beginEpoch }: Pick<Stage, 'cluster' | 'beginEpoch'>,
  { path, manifest }: Backup,
  bump: number | undefined,
  phase: Phase,
): Promise<EpochStart> {
  const { revision: restoredRevision, takenAt } = manifest;
  const bumped = bump === undefined ? {} : { bumpedTo: restoredRevision + bump };
  const raised = Promise.withResolvers<void>();
  const began = beginEpoch({ kind: 'restore', restoredRevision, takenAt, ...bumped }, async () => {
    await restoreMembers(cluster, { snapshot: path, ...(bump !== undefined && { bump }) }, phase);
    raised.resolve();
  });
  await Promise.race([raised.promise, began]);
  return phase('verify', () => began);
}
