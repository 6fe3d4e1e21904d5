import { withElection } from '../cluster/cluster.ts';
import { allSettled } from '../lib/all-settled.ts';
import type { Member } from '../cluster/member.ts';
import type { EpochStart } from '../record/history/epoch.ts';
import type { Phase } from '../lib/phase.ts';
import type { Stage } from '../run/stage.ts';

const electsWithinMs = 30_000;

/**
 * Starts a new cluster from the data of one surviving member (`--force-new-cluster`) and the next epoch
 * of the history with it. The flag applies to one start only, since it would create a new cluster at
 * every start. The other members can then be rebuilt.
 */
export async function forceNewCluster(
  { cluster, beginEpoch }: Pick<Stage, 'cluster' | 'beginEpoch'>,
  survivor: Member,
  phase: Phase,
): Promise<EpochStart> {
  const raised = Promise.withResolvers<void>();
  const began = beginEpoch({ kind: 'force-new-cluster' }, async () => {
    const others = cluster.except(survivor);
    await phase('stop', () => allSettled(cluster.members.filter(lives).map((one) => one.kill())));
    // An earlier recovery may have expelled it.
    const wasOut = !cluster.present().includes(survivor);
    if (wasOut) cluster.renew([survivor]);
    const elects = () => cluster.elects({ within: withElection(cluster, electsWithinMs) });
    await phase('force', async () => {
      await survivor.restart({ flags: ['--force-new-cluster'] });
      // Either waits until etcd has applied the flag.
      if (wasOut) await elects();
      for (const other of others) await cluster.expel(other);
    });
    await phase('restart', () => survivor.restart());
    await phase('elect', elects);
    raised.resolve();
  });
  await Promise.race([raised.promise, began]);
  return phase('verify', () => began);
}

const lives = ({ state }: Member): boolean => state === 'running' || state === 'paused';
