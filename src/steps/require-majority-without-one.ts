import type { Cluster } from '../cluster/cluster.ts';
import { quorum } from '../etcd/quorum.ts';
import { DrillError } from '../lib/errors.ts';

/** For drills that need the cluster to work without one member, for example because they damage its data. */
export function requireMajorityWithoutOne({ members: { length } }: Pick<Cluster, 'members'>): void {
  if (length > quorum(length)) return;
  throw new DrillError(
    `The drill needs a majority without one member, but the cluster has only ${length === 1 ? 'one' : length}. Start a larger cluster with \`--members\`.`,
  );
}
