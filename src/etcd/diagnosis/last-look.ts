import { setTimeout as pause } from 'node:timers/promises';
import { BrokenCluster } from '../broken-cluster.ts';
import type { EtcdTarget } from '../client.ts';
import { activityBetween } from './activity.ts';
import { withWorst } from './both-watches.ts';
import { heardBy } from './heard-by.ts';
import { type Reading, readMetrics, tellsStart } from './read-metrics.ts';
import type { ClusterState, MemberState } from './state.ts';

/** etcd closes its client port first, and waits 7 s for open watches before it leaves Raft. */
const stopsWithinMs = 8000;

/** If a member is silent: what each of the others hears. */
export async function withHeard(targets: readonly EtcdTarget[], state: ClusterState) {
  const isSilent = state.members.some(({ id }) => id === undefined);
  return { state, heard: isSilent ? await Promise.all(targets.map(heardBy)) : [] };
}

/**
 * The state after a watch. A member that is stopping or starting talks to its peers but not to clients, so this waits and
 * checks again, up to twice. `isLost` needs the same member every time: a rolling restart moves on to the next one.
 */
export async function lastLook(
  targets: readonly EtcdTarget[],
  first: ClusterState,
  look: () => Promise<ClusterState>,
  wait = (): Promise<void> => pause(stopsWithinMs),
): ReturnType<typeof withHeard> {
  let lost = first.members.flatMap(({ id }, index) => (id === undefined ? [] : index));
  for (let left = 2; ; left -= 1) {
    // Retry if no member responds: a single-member cluster may be restarting.
    const seen = await look().catch((error: unknown) => {
      if (left === 0 || error instanceof BrokenCluster) throw error;
      return undefined;
    });
    const { state, heard } = seen ? await withHeard(targets, seen) : { state: first, heard: [] };
    const running = heard.flatMap(({ peers, connected }) => [...peers, ...connected]);
    const changing = first.members.flatMap(({ id }, index) => {
      const now = state.members[index];
      return id !== undefined && running.includes(id) && !now?.id && !now?.isReached ? index : [];
    });
    lost = lost.filter((index) => changing.includes(index));
    if (seen && (left === 0 || changing.length === 0)) {
      const members = state.members.map((each, index) =>
        lost.includes(index) ? { ...each, isLost: true as const } : each,
      );
      return { state: { ...state, members }, heard };
    }
    await wait();
  }
}

/** Adds what ended only after the watch, and so is missing from its metrics: a restart, or a wait for the disk. */
export async function withLateEnds(
  target: EtcdTarget,
  before: Reading | undefined,
  seen: Partial<MemberState>,
): Promise<Partial<MemberState>> {
  // Without metrics at both ends, a restart was only concluded from refusals.
  const isCertain = seen.hasRestarted === true && seen.blindMs !== undefined;
  const now = before && !isCertain && (await readMetrics(target));
  if (!now) return seen;
  const whole = activityBetween(before, now, []);
  if (whole === undefined)
    return seen.hasRestarted
      ? seen
      : { ...seen, hasRestarted: true, starts: (seen.starts ?? 0) + 1 };
  // It may have been out of reach at the end of the watch.
  const isSteady = seen.unreachedMs !== undefined && tellsStart(now);
  return {
    ...seen,
    ...(isSteady && { hasRestarted: false }),
    ...(seen.activity && { activity: withWorst(seen.activity, whole) }),
  };
}
