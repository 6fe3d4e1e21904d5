import { relieve } from './commands.ts';
import { nameList } from '../../lib/listed.ts';
import { isSwitchedOn } from '../is-switched-on.ts';
import { settingOf } from './retention.ts';
import { judged, type Judgement, type Problem } from './rule.ts';
import type { Activity, ClusterState, MemberState } from './state.ts';

/** Passed only if every member was compared. `whyLeft` is the reason for one that drill has watched. */
export function judgedTogether(
  { members }: ClusterState,
  watched: readonly Watched[],
  problems: readonly Problem[],
  passed: string,
  whyLeft = 'slow for another reason',
): Judgement {
  const left = members.filter(({ name }) => watched.every((other) => other.name !== name));
  if (problems.length > 0 || left.length === 0) return judged(problems, passed);
  const byReason = Map.groupBy(left, ({ id, activity, hasRestarted }) => {
    if (id === undefined) return 'no answer';
    if (activity) return whyLeft;
    return hasRestarted ? 'restarted' : 'no metrics at the start or the end of the watch';
  });
  return { unseen: [...byReason].map(([why, some]) => `${nameList(some)}: ${why}`).join('; ') };
}

export interface Watched {
  readonly name: string;
  readonly activity: Activity;
  /** It hangs or is cut off, so it has less to do than the others. */
  readonly standsStill: boolean;
}

/** The members that drill watched, without those that `explained` names: a cause is told once. */
export const watchedIn = (state: ClusterState, ...explained: readonly Judgement[]): Watched[] => {
  const told = explained.flatMap((each) =>
    'problems' in each ? each.problems.map(({ member }) => member) : [],
  );
  return state.members.flatMap((member) => {
    const { name, activity } = member;
    return activity === undefined || told.includes(name)
      ? []
      : { name, activity, standsStill: standstillOf(state, member) !== undefined };
  });
};

/** A member and what half of its peers do at most. */
export interface Outlier extends Watched {
  readonly value: number;
  readonly usual: number;
}

/**
 * Members whose value is at least `atLeast`, and `times` that of the others: a busy machine slows all of them. None if
 * there are no others. Members that hang are not used for comparison.
 */
export function outliers(
  watched: readonly Watched[],
  valueOf: (member: Watched) => number,
  { atLeast, times }: { readonly atLeast: number; readonly times: number },
): Outlier[] {
  return watched
    .flatMap((member) => {
      const others = watched.filter((other) => other !== member && !other.standsStill);
      return others.length === 0
        ? []
        : { ...member, value: valueOf(member), usual: median(others.map(valueOf)) };
    })
    .filter(({ value, usual }) => value >= Math.max(atLeast, times * usual))
    .toSorted((a, b) => b.value - a.value);
}

/** A slow member, and how to take the load of the leadership off it. A data disk delays only the member's own clients. */
export function slowMember(
  state: ClusterState,
  name: string,
  {
    why,
    remedy,
    delaysRaft = true,
  }: Pick<Problem, 'why' | 'remedy'> & { readonly delaysRaft?: boolean },
): Problem {
  const commands = delaysRaft ? relieve(state, name, successorOf(state, name)) : [];
  const isLeader = commands.length > 0;
  const isLearner = state.members.some((each) => each.name === name && each.isLearner);
  return {
    // No write waits for a learner.
    severity: isLearner ? 'warning' : 'failure',
    member: name,
    why: isLeader ? `${why}. It is the leader, so every write waits` : why,
    remedy: isLeader ? `${remedy}. Until then, move the leadership` : remedy,
    commands,
  };
}

/** The quickest and nearest other voter. While etcd waits for one that cannot take over, the leader refuses all writes. */
function successorOf(state: ClusterState, name: string): string | undefined {
  const able = state.members.flatMap((member) => {
    const { name: other, activity, isLearner } = member;
    const isHealthy = (member.unhealthy ?? standstillOf(state, member)) === undefined;
    return activity && !isLearner && isHealthy && other !== name
      ? {
          other,
          isDoubtful: Number(isDoubtful(activity)),
          ms:
            activity.syncs.p50Ms +
            activity.answers.p50Ms +
            median(Object.values(activity.roundTripsMs)),
        }
      : [];
  });
  return able.toSorted((a, b) => a.isDoubtful - b.isDoubtful || a.ms - b.ms)[0]?.other;
}

/** One that writes nothing may be cut off, and medians hide stalls. */
function isDoubtful({
  syncs,
  throttled = 0,
  stalled = 0,
  longestSyncMs = 0,
  longestCommitMs = 0,
}: Activity): boolean {
  return (
    syncs.count === 0 ||
    Math.max(throttled, stalled) >= 0.1 ||
    Math.max(longestSyncMs, longestCommitMs) >= 1000
  );
}

const manySyncs = 100;
const syncingMs = ({ syncs }: Activity): number => syncs.count * syncs.p50Ms;

/** Set if a member ended hardly any sync while the others wrote: one that hangs is in no statistics yet. */
export function standstillOf(
  { members }: Pick<ClusterState, 'members'>,
  member: MemberState,
): string | undefined {
  const { name, activity } = member;
  if (activity === undefined || isSwitchedOn(settingOf(member, 'unsafe-no-fsync')))
    return undefined;
  const { seconds, syncs, applied = 0 } = activity;
  const others = members.flatMap((other) =>
    other.activity && other.name !== name ? other.activity : [],
  );
  // A member that hangs executes nothing. One that catches up needs few syncs, and none with a hidden `unsafe-no-fsync`.
  const share = syncs.count === 0 ? 0.5 : 0.9;
  if (applied > share * median(others.map((each) => each.applied ?? 0))) return undefined;
  const usual = Math.round(
    median(others.map((each) => (each.syncs.count * seconds) / each.seconds)),
  );
  // One that is only slow syncs all the time, or as long as the others: it writes the same in fewer syncs.
  const leastMs =
    syncs.count < manySyncs ? (1000 * seconds) / 2 : median(others.map(syncingMs)) / 2;
  const isSlow = syncingMs(activity) > leastMs;
  return usual < manySyncs || syncs.count * 10 >= usual || isSlow
    ? undefined
    : `it wrote to its disk ${syncs.count} times in ${Math.round(seconds)} s, other members ${usual} times`;
}

/** By how many log entries a member is behind the leader, if that is more than those of the last seconds. */
export function entriesBehind({ members }: ClusterState, name: string): number | undefined {
  const { raftIndex: newest = 0, activity } = members.find(({ isLeader }) => isLeader) ?? {};
  const behind = newest - (members.find((each) => each.name === name)?.raftIndex ?? newest);
  const ofLastSeconds =
    activity?.applied === undefined
      ? 10_000
      : (activity.applied * outageMs) / (1000 * activity.seconds);
  return behind > Math.max(20, ofLastSeconds) ? behind : undefined;
}

/** Longer than a few lost packets or an election explain. */
export const outageMs = 5000;

/** The longest time in which it answered nothing. A member that starts may take its time. */
export const silentMsOf = ({
  silentMs = 0,
  hungMs = 0,
  hasRestarted,
}: Partial<MemberState>): number => (hasRestarted ? hungMs : silentMs);

export const wasSilent = (member: MemberState): boolean => silentMsOf(member) >= outageMs;

export function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  return sorted[Math.floor((sorted.length - 1) / 2)] ?? 0;
}

export interface Link {
  /** The names of two members. */
  readonly ends: readonly string[];
  readonly ms: number;
}

/** Half of the usual interval between heartbeats is left for everything else. */
export const longTripMs = 40;

/**
 * Followers whose round trips are outdated. etcd smooths them over minutes, but no read can be faster than the present way
 * to the leader and back. With the handshakes of TCP and TLS, a probe of etcd takes that way up to four times.
 */
export function fasterThanTold({ members }: ClusterState): MemberState[] {
  const leader = members.find(({ isLeader }) => isLeader)?.id ?? '';
  return members.filter(
    ({ activity }) =>
      (activity?.roundTripsMs[leader] ?? 0) >=
      Math.max(longTripMs, 6 * (activity?.quorumReadMs ?? Infinity)),
  );
}

/** Followers that need much longer for the way to the leader than their round trips, disks and processors explain. */
export function slowerThanTold({ members }: ClusterState): MemberState[] {
  const leader = members.find(({ isLeader }) => isLeader);
  return members.filter(({ activity }) => {
    if (activity === undefined) return false;
    const wayMs = (activity.quorumReadMs ?? 0) - (leader?.activity?.quorumReadMs ?? Infinity);
    const toldMs = activity.roundTripsMs[leader?.id ?? ''] ?? Infinity;
    const ownMs = Math.max(10 * activity.syncs.p50Ms, activity.answers.p99Ms);
    return wayMs >= Math.max(longTripMs, 2 * toldMs, ownMs);
  });
}

/** Round trips between members, without outdated ones. */
export function linksIn(state: ClusterState): Link[] {
  const outdated = fasterThanTold(state);
  const started = state.members.flatMap(({ name, hasRestarted }) => (hasRestarted ? name : []));
  const links = linksOf(state.members.filter((member) => !outdated.includes(member)));
  // Probes wait for a member that starts. That explains no link of a member whose other links are long, too.
  const isFar = (name: string): boolean => {
    const others = links.filter(
      ({ ends }) => ends.includes(name) && !ends.some((end) => started.includes(end)),
    );
    return others.length > 0 && others.every(({ ms }) => ms >= longTripMs);
  };
  // They also wait for one that hangs, but its usual reads do not.
  const readsSlowly = ({ activity }: MemberState) => (activity?.quorumReadMs ?? 0) >= longTripMs;
  // If even the leader reads slowly, the members may only be busy.
  const isBusy = state.members.some((each) => each.isLeader && readsSlowly(each));
  const hasHung = (ends: readonly string[]): boolean => {
    const both = state.members.filter(({ name }) => ends.includes(name));
    const hung = both.filter(wasSilent);
    return hung.length > 0 && !(isBusy ? hung : both).some(readsSlowly);
  };
  return links.filter(
    ({ ends, ms }) =>
      ms < longTripMs ||
      (!hasHung(ends) && (!ends.some((end) => started.includes(end)) || ends.some(isFar))),
  );
}

/** If the two ends of a link disagree, one of them was only busy. */
const linksOf = (members: readonly MemberState[]): Link[] =>
  members.flatMap((one, index) =>
    members.slice(index + 1).flatMap((other) => {
      const told = [
        one.activity?.roundTripsMs[other.id ?? ''],
        other.activity?.roundTripsMs[one.id ?? ''],
      ].filter((ms) => ms !== undefined);
      return told.length === 0 ? [] : { ends: [one.name, other.name], ms: Math.min(...told) };
    }),
  );

export function unwatched({ members, firstWatch }: ClusterState): Judgement {
  const withMetrics = members.filter(
    ({ compactedAtMs, blindMs }) => (compactedAtMs ?? blindMs) !== undefined,
  );
  const why = withMetrics.some(({ hasRestarted }) => hasRestarted)
    ? 'because restarts interrupted the watch. Run again'
    : firstWatch && withMetrics.length > 0
      ? 'because the member list changed during the watch. Run again'
      : 'which needs metrics on their client ports and no `--quick`';
  return { unseen: `what the members do, ${why}` };
}

/** If the members changed, drill watched again, and keeps no counts of the first watch. */
export const sinceChange = ({ firstWatch }: ClusterState): string =>
  firstWatch
    ? ' in the second watch; the first is not counted, because the member list changed'
    : '';

/** For a rule that has no member left to look at. */
export const noneLeft = (state: ClusterState): Judgement =>
  watchedIn(state).length === 0 ? unwatched(state) : judgedTogether(state, [], [], '');

export function withoutFlags({ members }: ClusterState): string {
  const unread = members.filter(({ settings }) => settings === undefined);
  return unread.length < members.length || unread.some(({ hasUnreadMachine }) => hasUnreadMachine)
    ? `the settings of ${nameList(unread)}, which drill could not read`
    : 'the settings of the members, which need `--on` with hosts or containers';
}

/** With `--listen-client-http-urls`, as in k3s and RKE2, they serve only gRPC. */
export const hiddenQuota =
  'the quota of the database, because the client ports serve no metrics: `--on` with hosts or containers reads it';
/** etcd 3.3 serves metrics, but not this one. */
export const hiddenLinks =
  'the connections between members, because the client ports do not serve `etcd_network_active_peers`: since etcd 3.4, the metrics port of each member has it';
