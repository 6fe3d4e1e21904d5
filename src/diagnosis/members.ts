import { count } from '../lib/format.ts';
import type { ClusterState, Listed, MemberState, Status } from './state.ts';

type Members = Pick<ClusterState, 'members'>;

export type Answering = MemberState & Status;

/** The members that told their status, each with it. */
export const answering = ({ members }: Members): Answering[] =>
  members.flatMap((member) => (member.status.value ? { ...member, ...member.status.value } : []));

export const silent = ({ members }: Members): MemberState[] =>
  members.filter(({ status }) => status.value === undefined);

export const isLeader = ({ status }: MemberState): boolean => status.value?.isLeader === true;

export const isVoter = ({ isLearner }: { readonly isLearner: boolean }): boolean => !isLearner;

/** Also those that have never started: they count for the quorum. */
export const voterCount = ({ listed }: ClusterState): number => listed.filter(isVoter).length;

/** Its entry in the member list, where members may share a name. */
export const listedAs = (
  { listed }: Pick<ClusterState, 'listed'>,
  { id }: Pick<MemberState, 'id'>,
): Listed | undefined => listed.find((each) => each.id === id);

/** By its own clock. */
export const startOf = ({ metrics, machine }: MemberState): number | undefined =>
  metrics.value?.startedAtMs ?? machine.value?.startedAtMs;

/** Members answer at slightly different times, and a busy cluster writes thousands of entries in a second. */
const mostBehind = 10_000;

export function whyUnhealthy(state: Members, member: MemberState): string | undefined {
  const { value: status, unseen } = member.status;
  if (status === undefined) return unseen;
  if (!status.hasLeader) return 'no leader';
  if (status.error !== undefined) return status.error;
  const behind = Math.max(...answering(state).map((each) => each.raftIndex)) - status.raftIndex;
  // A voter that lags cannot replace one that fails. A learner may take its time.
  const lags = !member.isLearner && behind > mostBehind;
  return lags ? `it lacks the last ${count(behind)} log entries` : undefined;
}

export const healthy = (state: Members): Answering[] =>
  answering(state).filter((member) => whyUnhealthy(state, member) === undefined);

/** What other members have of one that does not answer: its address may lead only them to it. */
export function linkTo(
  { members }: Members,
  { id }: Pick<MemberState, 'id'>,
): 'heard' | 'connected' | undefined {
  const all = members.flatMap(({ traffic }) => traffic.value ?? []);
  if (all.some(({ hears }) => hears.includes(id))) return 'heard';
  return all.some(({ connected }) => connected.includes(id)) ? 'connected' : undefined;
}

export const hasAlarm = ({ alarms }: ClusterState, name: 'NOSPACE' | 'CORRUPT'): boolean =>
  alarms.some(({ alarm }) => alarm === name);

/** The members that answer, and whose host or container could not be read although the user named machines. */
export const unreadMachines = (state: ClusterState): MemberState[] =>
  answering(state).filter(({ machine }) => state.namesMachines && machine.value === undefined);
