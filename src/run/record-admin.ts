import type { Cluster } from '../cluster/cluster.ts';
import type { Member } from '../cluster/member.ts';

/**
 * Records what a scenario does with `member.admin`. The election of a member that was asked to lead is not needless,
 * and a member that was removed does not crash.
 */
export function recordAdmin(
  cluster: Pick<Cluster, 'members' | 'onMembership' | 'expel'>,
  onTransfer: (heir: Member) => void,
): void {
  const followed = new Set<Member>();
  const follow = (): void => {
    for (const member of cluster.members.filter((each) => !followed.has(each))) {
      followed.add(member);
      const { moveLeader, memberRemove, memberList } = { ...member.admin };
      member.admin.moveLeader = async (to, deadlineMs) => {
        // A member that does not answer is not elected either.
        await memberWith(to, cluster.members).then(onTransfer, () => undefined);
        await moveLeader(to, deadlineMs);
      };
      member.admin.memberRemove = async (id) => {
        const listed = (await memberList({ linearizable: false })).find((each) => each.id === id);
        const known = cluster.members.find(({ peerUrl }) => listed?.peerUrls.includes(peerUrl));
        await (known ? cluster.expel(known) : memberRemove(id));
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
