import { milliseconds } from '../../lib/format.ts';
import { listed, nameList } from '../../lib/listed.ts';
import { isLeader } from '../members.ts';
import { timesWithoutLeader } from '../outages.ts';
import {
  fasterThanTold,
  longTripMs,
  type RoundTrip,
  roundTripsIn,
  slowerThanTold,
} from '../round-trips.ts';
import { defineRule, type Gap, gapFor, type Problem } from '../rule.ts';
import { runningSetting, showsSettings } from '../settings.ts';
import { explained, outliers, slowMember, type Watched, watchedIn } from '../speed.ts';
import type { ClusterState, MemberState } from '../state.ts';
import { mostReadsStalled } from './slow-disk.ts';
import { slowProcesses } from './starved-cpu.ts';

/** The usual interval between heartbeats. One link is measured only a few times. */
const longLinkMs = 100;
/** More than the way to the other side of the earth and back. */
const beyondDistanceMs = 500;

/** A member is slow if all of its links are. */
export const slowNetwork = defineRule({
  name: 'slow-network',
  summary: 'Round trips between members are short',
  needs: ['watch', 'activity'],
  judge(state) {
    const causes = slowProcesses(state);
    const watched = watchedIn(state, causes);
    const trips = roundTripsIn(state);
    const nearestMs = (member: Watched): number => nearestOf(state, trips, member);
    const measured = watched.filter((each) => nearestMs(each) < Infinity);
    const far = outliers(measured, nearestMs, { atLeast: longTripMs, times: 3 });
    const isWatched = (end: string): boolean => watched.some(({ name }) => name === end);
    const between = trips.filter(({ ends }) => ends.every(isWatched));
    const detours = withDetours(between);
    const unexplained = between.filter(
      ({ ends }) =>
        !far.some(({ name }) => ends.includes(name)) && !detours.some((one) => one.ends === ends),
    );
    const problems: Problem[] = [
      ...beyondDistance(state, watched, unexplained),
      ...far.map((each) => ({
        ...slowMember(state, each, {
          code: 'slow-member',
          why: `the network of ${each.name} is slow: a round trip to the nearest member takes ${milliseconds(each.value)} (others: ${milliseconds(each.usual)})`,
          remedy: `Check the links of ${each.name}`,
        }),
        ...(mayBeFar(state, each.member, each.value) && ({ severity: 'warning' } as const)),
      })),
      ...detours.map((trip) => slowLink(state, trip)),
    ];
    if (problems.length > 0) return { problems };
    if (state.members.length === 1) return { passed: 'the cluster has one member' };
    return {
      gaps: [...explained(causes), ...doubts(state, watched, measured)],
      passed: `round trips between members take at most ${milliseconds(Math.max(0, ...trips.map(({ ms }) => ms)))}`,
    };
  },
});

/** Infinite if no round trip of this member is known. */
function nearestOf(state: ClusterState, trips: readonly RoundTrip[], member: Watched): number {
  const own = trips
    .filter(({ ends }) => ends.includes(member.name))
    .map((each) => msNow(state, each));
  // The reads of followers with outdated round trips show how near the leader is.
  const reads = isLeader(member.member) ? fasterThanTold(state) : [];
  return Math.min(...own, ...reads.flatMap(({ quorumReadMs }) => quorumReadMs ?? []));
}

/** etcd's average may be outdated: the way to the leader takes no longer than a read through the leader. */
function msNow(state: ClusterState, trip: RoundTrip): number {
  const [follower, another] = endsOf(state, trip).filter((each) => !isLeader(each));
  return another ? trip.ms : Math.min(trip.ms, follower?.activity.value?.quorumReadMs ?? Infinity);
}

const endsOf = ({ members }: ClusterState, { ends }: RoundTrip): MemberState[] =>
  members.filter(({ name }) => ends.includes(name));

/** Round trips that are much slower than the way by another member, which no distance explains. */
function withDetours(trips: readonly RoundTrip[]) {
  const names = [...new Set(trips.flatMap(({ ends }) => ends))];
  const msBetween = (...ends: readonly string[]): number =>
    trips.find((trip) => ends.every((end) => trip.ends.includes(end)))?.ms ?? Infinity;
  return trips
    .map(({ ends, ms }) => {
      const others = names.filter((name) => !ends.includes(name));
      const ways = others.map((other) => ends.reduce((sum, end) => sum + msBetween(end, other), 0));
      return { ends, ms, detourMs: Math.min(...ways) };
    })
    .filter(({ ms, detourMs }) => ms >= Math.max(longLinkMs, 3 * detourMs));
}

const slowLink = (state: ClusterState, trip: RoundTrip & { detourMs: number }): Problem => ({
  code: 'slow-link',
  severity: breaksNothing(state, trip) ? 'warning' : 'failure',
  why: `the network between ${listed(trip.ends)} is slow: a round trip takes ${milliseconds(trip.ms)}, and ${milliseconds(trip.detourMs)} by way of another member`,
  remedy: `Check the connection between ${listed(trip.ends)}`,
});

/** etcd's probes include handshakes, so a read must confirm them. One through the leader shows that writes wait. */
function beyondDistance(
  state: ClusterState,
  watched: readonly Watched[],
  trips: readonly RoundTrip[],
): Problem[] {
  const tooLong = trips.filter(({ ms }) => ms >= beyondDistanceMs);
  const leader = state.members.find(isLeader);
  const doWritesWait = (leader?.activity.value?.quorumReadMs ?? Infinity) >= beyondDistanceMs;
  const far = watched.filter(
    ({ name, quorumReadMs = 0 }) =>
      quorumReadMs >= beyondDistanceMs &&
      tooLong.some(({ ends }) => ends.includes(name) && ends.includes(leader?.name ?? '')),
  );
  if (tooLong.length === 0 || (!doWritesWait && far.length === 0)) return [];
  const isHarmless = !doWritesWait || tooLong.every((trip) => breaksNothing(state, trip));
  return [
    {
      code: 'beyond-distance',
      severity: isHarmless ? 'warning' : 'failure',
      why: `the network ${doWritesWait ? 'between the members' : `to ${nameList(far)}`} is slow: round trips take up to ${milliseconds(Math.max(...tooLong.map(({ ms }) => ms)))}, which no distance explains`,
      remedy: 'Check their links for congestion and lost packets',
    },
  ];
}

/** No write waits for a learner. */
function breaksNothing(state: ClusterState, trip: RoundTrip): boolean {
  const ends = endsOf(state, trip);
  return (
    ends.some(({ isLearner }) => isLearner) || ends.every((end) => mayBeFar(state, end, trip.ms))
  );
}

/** A witness in another region is far away by design. No write waits for it unless it leads, and it misses no heartbeats. */
function mayBeFar({ members }: ClusterState, member: MemberState, ms: number): boolean {
  // A variable or a file may set a longer timeout.
  const unset = showsSettings(member) ? 1000 : Infinity;
  const electionMs = Number(runningSetting(member, 'election-timeout') ?? unset);
  const hasLeaderStayed = members.find(isLeader)?.activity.value?.leaderChanges === 0;
  const hasLostLeader = hasLeaderStayed && timesWithoutLeader(member).length > 0;
  return !isLeader(member) && !hasLostLeader && 10 * ms <= electionMs;
}

function doubts(
  state: ClusterState,
  watched: readonly Watched[],
  measured: readonly Watched[],
): Gap[] {
  const changing = [...fasterThanTold(state), ...slowerThanTold(state)];
  const isChanging = ({ name }: Watched): boolean => changing.some((each) => each.name === name);
  return [
    ...gapFor(
      watched.filter(isChanging),
      'outdated-round-trips',
      (names) =>
        `the round trips of ${names}: the way to the leader no longer fits etcd's average of the last minutes. Run again in 5 min`,
    ),
    ...gapFor(
      watched.filter(({ readsStalled }) => readsStalled >= mostReadsStalled),
      'waiting-reads',
      (names) =>
        `whether packets get lost, which etcd's few probes can miss: reads through ${names} waited for seconds`,
    ),
    ...gapFor(
      watched.filter((each) => !measured.includes(each) && !isChanging(each)),
      'round-trips',
      (names) => `the round trips of ${names}, which etcd measures every 30 s`,
    ),
  ];
}
