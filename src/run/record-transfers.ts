import type { Cluster } from '../cluster/cluster.ts';
import type { Member } from '../cluster/member.ts';

/** Calls `onTransfer` before anybody asks a member to lead, because its election is then not needless. */
export function recordTransfers(
  cluster: Pick<Cluster, 'members' | 'onMembership'>,
  onTransfer: (heir: Member) => void,
): void {
  const followed = new Set<Member>();
  const follow = (): void => {
    for (const member of cluster.members.filter((each) => !followed.has(each))) {
      followed.add(member);
      const { moveLeader } = { ...member.admin };
      member.admin.moveLeader = async (to, deadlineMs) => {
        // A member that does not answer is not elected either.
        await memberWith(to, cluster.members).then(onTransfer, () => undefined);
        await moveLeader(to, deadlineMs);
      };
    }
  };
  follow();
  cluster.onMembership(follow);
}

const memberWith = (id: string, members: readonly Member[]): Promise<Member> =>
  Promise.any(
    members.map(async (member) => {
      if ((await member.admin.status()).memberId === id) return member;
      throw new Error(`${member.name} is not ${id}`);
    }),
  );
