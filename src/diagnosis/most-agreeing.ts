import { type Agreement, agreementOf } from './data/agreement.ts';
import { hasAlarm, isVoter } from './members.ts';
import type { ClusterState, MemberState } from './state.ts';

type Roll = Pick<ClusterState, 'members' | 'listed'>;

/** Whose data is right, of the members whose data was compared. */
export function agreementIn({ members, listed }: Roll): Agreement<MemberState> {
  // One that hides a part of its data must not help either side to a majority.
  const isDisputed = members.some(({ data }) => data.value?.lacks !== undefined);
  return agreementOf(
    members.filter(({ data }) => data.value),
    {
      voters: listed.filter(isVoter).length,
      differ,
      votes: (member) => isVoter(member) && !(isDisputed && member.data.value?.hidesUsersOrLeases),
    },
  );
}

/** The voters that have the same data as a majority of all voters. */
export const mostAgreeing = (state: Roll): readonly MemberState[] => agreementIn(state).majority;

export const differ = ({ data }: MemberState, { id }: MemberState): boolean =>
  data.value?.differsFrom.includes(id) === true;

export const differs = ({ data }: MemberState): boolean => Boolean(data.value?.differsFrom.length);

/** Whether etcd or drill has found that the members have different data. */
export const hasOtherData = (state: ClusterState): boolean =>
  hasAlarm(state, 'CORRUPT') || state.members.some(differs);
