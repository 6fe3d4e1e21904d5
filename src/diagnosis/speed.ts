import { nameList } from '../lib/listed.ts';
import { isSwitchedOn } from '../etcd/is-switched-on.ts';
import { etcdctl } from './commands.ts';
import { median } from './median.ts';
import { answering, isLeader, whyUnhealthy } from './members.ts';
import { outageMs } from './outages.ts';
import type { Gap, Problem } from './rule.ts';
import { runningSetting } from './settings.ts';
import type { Activity, ClusterState, MemberState } from './state.ts';

/** A member, with what it did. */
export interface Watched extends Activity {
  readonly name: string;
  readonly member: MemberState;
  /** It hangs or is cut off, so it has less to do than the others. */
  readonly standsStill: boolean;
}

/** The members that drill watched, without those that `causes` explain: a cause is told once. */
export const watchedIn = (state: ClusterState, causes: readonly Problem[] = []): Watched[] =>
  state.members.flatMap((member) => {
    const { name, activity } = member;
    if (activity.value === undefined || causes.some((each) => each.member === name)) return [];
    return {
      ...activity.value,
      name,
      member,
      standsStill: standstillOf(state, member) !== undefined,
    };
  });

/** The gap for the members that `causes` explain. */
export function explained(causes: readonly Problem[]): Gap[] {
  const names = [...new Set(causes.flatMap(({ member }) => member ?? []))];
  const what = `${nameList(names.map((name) => ({ name })))} (slow for another reason)`;
  return names.length === 0 ? [] : [{ code: 'explained', what }];
}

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
      if (others.length === 0) return [];
      return { ...member, value: valueOf(member), usual: median(others.map(valueOf)) };
    })
    .filter(({ value, usual }) => value >= Math.max(atLeast, times * usual))
    .toSorted((a, b) => b.value - a.value);
}

/** The first problem of each member, unless a later one is worse. A problem of no single member stands for all. */
export function onePerMember(problems: readonly Problem[]): Problem[] {
  const worstFirst = problems.toSorted((a, b) => a.severity.localeCompare(b.severity));
  return worstFirst.filter((problem, index) =>
    worstFirst.slice(0, index).every(({ member }) => member && member !== problem.member),
  );
}

type Cause = Pick<Problem, 'code' | 'why' | 'remedy'>;

/** A member that delays only its own clients. No write waits for a learner. */
export const slowForClients = ({ name, member }: Watched, cause: Cause): Problem => ({
  ...cause,
  severity: member.isLearner ? 'warning' : 'failure',
  member: name,
});

/** A slow follower costs little, but a slow leader delays every write. */
export function slowMember(state: ClusterState, slow: Watched, cause: Cause): Problem {
  const successor = isLeader(slow.member) ? successorOf(state, slow) : undefined;
  if (successor === undefined) return { ...slowForClients(slow, cause), commands: [] };
  return {
    ...slowForClients(slow, cause),
    why: `${cause.why}. It is the leader, so every write waits`,
    remedy: `${cause.remedy}. Until then, move the leadership`,
    commands: [etcdctl(state, ['move-leader', successor.id], [slow.member])],
  };
}

/** The quickest and nearest other voter. While etcd waits for one that cannot take over, the leader refuses all writes. */
function successorOf(state: ClusterState, leader: Watched): MemberState | undefined {
  const msOf = ({ syncs, answers, roundTripsMs }: Watched): number =>
    syncs.p50Ms + answers.p50Ms + median(Object.values(roundTripsMs));
  return watchedIn(state)
    .filter(
      ({ name, member, standsStill }) => name !== leader.name && !member.isLearner && !standsStill,
    )
    .filter(({ member }) => whyUnhealthy(state, member) === undefined)
    .toSorted((a, b) => Number(isDoubtful(a)) - Number(isDoubtful(b)) || msOf(a) - msOf(b))[0]
    ?.member;
}

/** One that writes nothing may be cut off, and medians hide stalls. */
const isDoubtful = ({ syncs, throttled = 0, stalled, longestSyncMs, longestCommitMs }: Activity) =>
  syncs.count === 0 ||
  Math.max(throttled, stalled) >= 0.1 ||
  Math.max(longestSyncMs, longestCommitMs) >= 1000;

const manySyncs = 100;
const syncingMs = ({ syncs }: Activity): number => syncs.count * syncs.p50Ms;

/** Set if a member ended hardly any sync while the others wrote: one that hangs is in no statistics yet. */
export function standstillOf({ members }: ClusterState, member: MemberState): string | undefined {
  const activity = member.activity.value;
  if (!activity || isSwitchedOn(runningSetting(member, 'unsafe-no-fsync'))) return undefined;
  const { seconds, syncs, applied } = activity;
  const others = members.flatMap((other) => (other.id !== member.id && other.activity.value) || []);
  // A member that hangs executes nothing. One that catches up needs few syncs, and none with a hidden `unsafe-no-fsync`.
  const share = syncs.count === 0 ? 0.5 : 0.9;
  if (applied > share * median(others.map((each) => each.applied))) return undefined;
  const usual = Math.round(
    median(others.map((each) => (each.syncs.count * seconds) / each.seconds)),
  );
  // One that is only slow syncs all the time, or as long as the others: it writes the same in fewer syncs.
  const leastMs =
    syncs.count < manySyncs ? (1000 * seconds) / 2 : median(others.map(syncingMs)) / 2;
  if (usual < manySyncs || syncs.count * 10 >= usual || syncingMs(activity) > leastMs)
    return undefined;
  return `it wrote to its disk ${syncs.count} times in ${Math.round(seconds)} s, other members ${usual} times`;
}

/** By how many log entries a member is behind the leader, if that is more than those of the last seconds. */
export function entriesBehind(state: ClusterState, { status }: MemberState): number | undefined {
  const leader = answering(state).find(isLeader);
  if (leader === undefined || status.value === undefined) return undefined;
  const behind = leader.raftIndex - status.value.raftIndex;
  const activity = leader.activity.value;
  const ofLastSeconds = activity
    ? (activity.applied * outageMs) / (1000 * activity.seconds)
    : 10_000;
  return behind > Math.max(20, ofLastSeconds) ? behind : undefined;
}

export const percent = (share: number): string => `${Math.round(100 * share)}%`;
