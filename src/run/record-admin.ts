import type { Cluster } from '../cluster/cluster.ts';
import type { Member } from '../cluster/member.ts';
import { patientMs } from '../etcd/admin.ts';
import { EtcdError } from '../etcd/error.ts';
import type { Recorder } from './recorder.ts';
import { messageOf } from '../lib/errors.ts';
import type { Stage } from './stage.ts';

/**
 * Records what a scenario does with `member.admin`. The election of a member that was asked to lead is not needless,
 * one that was added or promoted counts for the quorum, one that was removed does not crash,
 * and one that is defragmented does not answer.
 */
export function recordAdmin(
  cluster: Pick<Cluster, 'members' | 'onMembership' | 'expel' | 'promote'> & {
    readonly isShared?: boolean;
  },
  { nowMs, write }: Pick<Recorder, 'nowMs' | 'write'>,
  observe: Stage['observe'],
): void {
  const followed = new Set<Member>();
  const knownAt = (peerUrls: readonly string[] = []): Member | undefined =>
    cluster.members.find(({ peerUrl }) => peerUrls.includes(peerUrl));
  const follow = (): void => {
    for (const member of cluster.members.filter((each) => !followed.has(each))) {
      followed.add(member);
      const { moveLeader, memberAdd, memberPromote, memberRemove, memberList, defragment } = {
        ...member.admin,
      };
      const knownAs = async (id: string): Promise<Member | undefined> =>
        knownAt(
          (await memberList({ linearizable: false })).find((each) => each.id === id)?.peerUrls,
        );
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
          if (heir) observe('transfer', { beganMs }, heir);
        }
      };
      member.admin.defragment = async (deadlineMs) => {
        const before = await sizeOf(member, 'beforeBytes');
        const startedMs = nowMs();
        await defragment(deadlineMs).catch((error: unknown) => {
          const failed = { startedMs, durationMs: nowMs() - startedMs, error: messageOf(error) };
          observe('defragmented', { ...failed, isTimeout: isTimeout(error) }, member);
          throw error;
        });
        const times = { startedMs, durationMs: nowMs() - startedMs };
        const after = await sizeOf(member, 'afterBytes');
        observe('defragmented', { ...times, ...before, ...after }, member);
      };
      member.admin.memberAdd = async (request) => {
        const added = await memberAdd(request);
        const name = knownAt(request.peerUrls)?.name ?? added.id;
        write({
          type: 'membership',
          t: nowMs(),
          member: name,
          standing: added.isLearner ? 'learner' : 'voter',
        });
        return added;
      };
      member.admin.memberPromote = async (id) => {
        const known = await knownAs(id);
        // An external cluster refuses this, which must happen before etcd changes anything.
        if (known && cluster.isShared) return void (await cluster.promote(known));
        await memberPromote(id);
        if (known) await cluster.promote(known);
        else write({ type: 'membership', t: nowMs(), member: id, standing: 'voter' });
      };
      member.admin.memberRemove = async (id) => {
        const known = await knownAs(id);
        if (known) return await cluster.expel(known);
        await memberRemove(id);
        write({ type: 'membership', t: nowMs(), member: id, standing: 'out' });
      };
    }
  };
  follow();
  cluster.onMembership(follow);
}

/** Empty if it is unknown. A frozen member is not asked, so that the defragmentation waits for it instead. */
async function sizeOf({ admin, state }: Member, name: string): Promise<Record<string, number>> {
  const status = state === 'running' && (await admin.status(patientMs).catch(() => undefined));
  return status ? { [name]: status.dbSizeBytes } : {};
}

const deadlineExceeded = 4;

const isTimeout = (error: unknown): boolean =>
  error instanceof EtcdError && (error.kind === 'deadline' || error.code === deadlineExceeded);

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
