import { hasAlarm, isVoter } from './members.ts';
import type { ClusterState, MemberState } from './state.ts';

/** The voters that have the same data as a majority of all voters. */
export function mostAgreeing({
  members,
  listed,
}: Pick<ClusterState, 'members' | 'listed'>): MemberState[] {
  const voters = listed.filter(isVoter).length;
  // One that hides a part of its data must not help either side to a majority.
  const isDisputed = members.some(({ data }) => data.value?.lacks !== undefined);
  const known = members
    .filter(isVoter)
    .filter(({ data }) => data.value && !(isDisputed && data.value.hidesUsersOrLeases));
  return known.filter((one) => known.filter((other) => !differ(one, other)).length > voters / 2);
}

export const differ = ({ data }: MemberState, { id }: MemberState): boolean =>
  data.value?.differsFrom.includes(id) === true;

export const differs = ({ data }: MemberState): boolean => Boolean(data.value?.differsFrom.length);

/** Whether etcd or drill has found that the members have different data. */
export const hasOtherData = (state: ClusterState): boolean =>
  hasAlarm(state, 'CORRUPT') || state.members.some(differs);
