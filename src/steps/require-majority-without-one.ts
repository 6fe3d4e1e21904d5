import type { Cluster } from '../cluster/cluster.ts';
import { quorum } from '../facts/quorum.ts';
import { DrillError } from '../lib/errors.ts';

/** Whether the cluster can elect a leader while one member is down. */
export const hasMajorityWithoutOne = ({ members: { length } }: Pick<Cluster, 'members'>): boolean =>
  length > quorum(length);

/** For drills that need the cluster to work without one member, for example because they damage its data. */
export function requireMajorityWithoutOne(cluster: Pick<Cluster, 'members'>): void {
  if (hasMajorityWithoutOne(cluster)) return;
  const { length } = cluster.members;
  throw new DrillError(
    `The drill needs a majority without one member, but the cluster has only ${length === 1 ? 'one' : length}. Start a larger cluster with \`--members\`.`,
  );
}
