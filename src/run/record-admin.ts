import type { Cluster } from '../cluster/cluster.ts';
import type { Member } from '../cluster/member.ts';
import { EtcdError } from '../etcd/error.ts';

/**
 * Records what a scenario does with `member.admin`. The election of a member that was asked to lead is not needless,
 * and a member that was removed does not crash.
 */
export function recordAdmin(
  cluster: Pick<Cluster, 'members' | 'onMembership' | 'expel'>,
  nowMs: () => number,
  onTransfer: (heir: Member, beganMs: number) => void,
): void {
  const followed = new Set<Member>();
  const follow = (): void => {
    for (const member of cluster.members.filter((each) => !followed.has(each))) {
      followed.add(member);
      const { moveLeader, memberRemove, memberList } = { ...member.admin };
      member.admin.moveLeader = async (to, deadlineMs) => {
        // A member that does not answer is not elected either.
        let heir = await memberWith(to, cluster.members).catch(() => undefined);
        const beganMs = nowMs();
        try {
          await moveLeader(to, deadlineMs);
        } catch (error) {
          if (wasRefused(error)) heir = undefined;
          throw error;
        } finally {
          if (heir) onTransfer(heir, beganMs);
        }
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

/** After any other error, such as a timeout, the transfer may have begun. */
const wasRefused = (error: unknown): boolean =>
  error instanceof EtcdError &&
  (error.kind === 'never-sent' ||
    /not leader|bad leader transferee|permission denied/.test(error.details));

const memberWith = (id: string, members: readonly Member[]): Promise<Member> =>
  Promise.any(
    members.map(async (member) => {
      if ((await member.admin.status()).memberId === id) return member;
      throw new Error(`${member.name} is not ${id}`);
    }),
  );
