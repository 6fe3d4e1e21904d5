import type { Cluster } from '../cluster/cluster.ts';
import { DrillError, exitCode } from '../lib/errors.ts';
import type { UndoStack } from '../lib/undo-stack.ts';
import { eventually } from '../lib/wait.ts';
import type { LoadSpec } from '../load/spec.ts';
import { ownKeys, ownPrefix } from '../record/history/whole-range.ts';
import type { Recorder } from './recorder.ts';

const deadlineMs = 3000;
const withinMs = 20_000;
const mostPerSecond = 50;

/**
 * Starts the history of a cluster that others use, too. If drill did not start it, the keys of an earlier run are
 * deleted, and those of this run at its end.
 * Returns the revision after which the run's own writes begin.
 */
export async function beginShared(
  cluster: Cluster,
  { nowMs, history }: Recorder,
  undo: UndoStack,
): Promise<number> {
  if (cluster.isShared)
    undo.defer(`delete the keys below ${ownPrefix}`, async () => void (await deleteKeys(cluster)));
  const restoredRevision = await deleteKeys(cluster);
  history.beginEpoch({ kind: 'shared', startedMs: nowMs(), restoredRevision }, []);
  return restoredRevision;
}

/** Returns the revision afterwards. */
async function deleteKeys(cluster: Cluster): Promise<number> {
  const subject = `a member to delete the keys below ${ownPrefix}`;
  return eventually({ subject, withinMs, code: exitCode.notRemoved }, async () => {
    for (const { client } of cluster.voters()) {
      const outcome = await client.perform({ kind: 'delete', ...ownKeys }, { deadlineMs });
      if (outcome.status === 'ok') return outcome.result.revision;
      if (outcome.error.message.includes('permission denied'))
        throw new DrillError(
          `This user may not delete keys below ${ownPrefix}. Grant it: \`etcdctl role grant-permission ROLE --prefix readwrite ${ownPrefix}\`.`,
        );
    }
    return undefined;
  });
}

const mostScaledBytes = 32_000;

/** A modest load, which leaves the maintenance of the cluster to its owner. Fewer writes carry as many bytes, if values stay small. */
export const guestLoad = (spec: LoadSpec): LoadSpec => ({
  ...spec,
  ratePerSecond: Math.min(spec.ratePerSecond, mostPerSecond),
  valueBytes: Math.max(
    spec.valueBytes,
    Math.min(mostScaledBytes, Math.round((spec.valueBytes * spec.ratePerSecond) / mostPerSecond)),
  ),
  leases: spec.leases && { ...spec.leases, clients: 1 },
  lock: spec.lock && { clients: 1 },
  watches: false,
  slowWatcher: false,
  compaction: false,
  defrag: false,
  users: false,
});
