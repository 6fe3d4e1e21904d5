import { isLeader } from './members.ts';
import { wasSilent } from './outages.ts';
import { type Watched, watchedIn } from './speed.ts';
import type { ClusterState, MemberState } from './state.ts';

export interface RoundTrip {
  /** The names of two members. */
  readonly ends: readonly string[];
  readonly ms: number;
}

/** Half of the usual interval between heartbeats is left for everything else. */
export const longTripMs = 40;

/** Round trips between members, without long ones that are outdated, or that only waited for a member. */
export function roundTripsIn(state: ClusterState): RoundTrip[] {
  const outdated = fasterThanTold(state).map(({ name }) => name);
  const members = state.members.filter(({ name }) => !outdated.includes(name));
  const trips = members.flatMap((one, index) =>
    members.slice(index + 1).flatMap((other) => roundTrip(one, other) ?? []),
  );
  // etcd's probes wait for a member that starts or hangs. Slow reads show that the way is long all the same.
  const waitedFor = members.filter(
    (member) => (member.restarted.value || wasSilent(member)) && !readsSlowly(member),
  );
  return trips.filter(
    ({ ends, ms }) =>
      ms < longTripMs ||
      !waitedFor.some(({ name }) => ends.includes(name)) ||
      members.some((each) => ends.includes(each.name) && readsSlowly(each)),
  );
}

const readsSlowly = ({ activity }: MemberState): boolean =>
  (activity.value?.quorumReadMs ?? 0) >= longTripMs;

/** If the two ends disagree, one of them was only busy. */
function roundTrip(one: MemberState, other: MemberState): RoundTrip | undefined {
  const told = [
    one.activity.value?.roundTripsMs[other.id],
    other.activity.value?.roundTripsMs[one.id],
  ].filter((ms) => ms !== undefined);
  return told.length === 0 ? undefined : { ends: [one.name, other.name], ms: Math.min(...told) };
}

/**
 * Followers whose round trips are outdated. etcd smooths them over minutes, but no read can be faster than the present way
 * to the leader and back. With the handshakes of TCP and TLS, a probe of etcd takes that way up to four times.
 */
export function fasterThanTold(state: ClusterState): Watched[] {
  const leader = state.members.find(isLeader)?.id ?? '';
  return watchedIn(state).filter(
    ({ roundTripsMs, quorumReadMs = Infinity }) =>
      (roundTripsMs[leader] ?? 0) >= Math.max(longTripMs, 6 * quorumReadMs),
  );
}

/** Followers that need much longer for the way to the leader than their round trips, disks and processors explain. */
export function slowerThanTold(state: ClusterState): Watched[] {
  const leader = state.members.find(isLeader);
  const leaderMs = leader?.activity.value?.quorumReadMs ?? Infinity;
  return watchedIn(state).filter(({ quorumReadMs = 0, roundTripsMs, syncs, answers }) => {
    const toldMs = roundTripsMs[leader?.id ?? ''] ?? Infinity;
    const ownMs = Math.max(10 * syncs.p50Ms, answers.p99Ms);
    return quorumReadMs - leaderMs >= Math.max(longTripMs, 2 * toldMs, ownMs);
  });
}
