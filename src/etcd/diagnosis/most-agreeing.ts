import type { ClusterState, MemberState } from './state.ts';

/** The voters that have the same data as a majority of all voters. */
export function mostAgreeing({
  members,
  listed,
}: Pick<ClusterState, 'members' | 'listed'>): MemberState[] {
  const voters = (listed ?? members).filter(({ isLearner }) => !isLearner).length;
  const known = members.filter(({ differsFrom, isLearner }) => differsFrom && !isLearner);
  return known.filter(
    ({ differsFrom = [] }) =>
      known.filter(({ id = '' }) => !differsFrom.includes(id)).length > voters / 2,
  );
}

/** Whether etcd or drill has found that the members have different data. */
export const hasOtherData = ({ alarms, members }: ClusterState): boolean =>
  alarms.some(({ alarm }) => alarm === 'CORRUPT') ||
  members.some(({ differsFrom = [] }) => differsFrom.length > 0);
