import { setTimeout as pause } from 'node:timers/promises';
import type { Member } from '../cluster/member.ts';
import type { MemberInfo } from '../etcd/admin-answers.ts';
import { compareUnhashed } from '../etcd/compare-unhashed.ts';
import { agreeWithinMs } from '../facts/load-end.ts';
import { messageOf } from '../lib/errors.ts';
import type { JournalEvent } from '../record/journal/events.ts';
import { hashExternal } from './hash-external.ts';

type Voter = Pick<Member, 'name' | 'admin' | 'client' | 'health'>;

const betweenRoundsMs = 200;

const tooLarge =
  'Your keys were not compared between the members: hashing that much would delay writes. Run `etcdctl endpoint hashkv --cluster --rev N` at a quiet time.';

/**
 * Records a `final-state` observation of each voting member: revision, hash, term, leader, health, and its
 * lists of members, alarms, leases and users. Reads them again until all members are healthy and agree, for at most 5 s:
 * etcd removes expired leases twice a second, which changes members at slightly different times.
 * Learners are left out: they refuse to hash.
 */
export async function observeFinalState(
  cluster: { voters(): readonly Voter[]; readonly isShared?: boolean },
  nowMs: () => number,
  write: (event: JournalEvent) => void,
): Promise<void> {
  const voters = cluster.voters();
  const giveUpMs = nowMs() + agreeWithinMs;
  const read = cluster.isShared ? sharedState : finalState;
  let states = await Promise.all(voters.map(read));
  while (!agree(states) && nowMs() < giveUpMs) {
    await pause(betweenRoundsMs);
    states = await Promise.all(voters.map(read));
  }
  const hashes = cluster.isShared ? await hashExternal(voters) : [];
  if (hashes.some(({ onlyOwnKeys }) => onlyOwnKeys))
    write({ type: 'warning', t: nowMs(), message: tooLarge });
  // Members that disagree already, or do not answer, would only delay the result.
  const lacking =
    cluster.isShared && agree(states)
      ? await compareUnhashed(voters.map(({ admin }) => admin))
      : [];
  const unhashed = lacking.map((own) => (own ? own[0] && { lacks: own[0] } : { notListed: true }));
  for (const [index, { name: member }] of voters.entries()) {
    const data = {
      ...states[index]?.compared,
      ...states[index]?.other,
      ...hashes[index],
      ...unhashed[index],
    };
    write({ type: 'observation', t: nowMs(), name: 'final-state', member, data });
  }
}

type Facts = Readonly<Record<string, string | number | boolean | string[]>>;

/** What must be the same on all members, and the rest. */
interface FinalState {
  readonly compared?: Facts;
  readonly other: Facts;
}

function agree(states: readonly FinalState[]): boolean {
  // On a busy machine, a healthy member may be late once.
  if (states.some(({ compared, other }) => !compared || other['healthy'] === false)) return false;
  return new Set(states.map(({ compared }) => JSON.stringify(compared))).size <= 1;
}

async function finalState({ admin, health }: Voter): Promise<FinalState> {
  try {
    const { revision, raftTerm: term, leader = '' } = await admin.status();
    const [{ hash, compactRevision }, members, alarms, leases, users, { healthy }] =
      await Promise.all([
        // etcd may repeat the hash of a compaction at this revision, but that is as recent as the final write.
        admin.hashKv(revision),
        admin.memberList({ linearizable: false }),
        admin.alarms(),
        admin.leases(),
        admin.users(),
        health(),
      ]);
    const lists = {
      members: members.map(describeMember).toSorted(),
      alarms: alarms.map(({ alarm, memberId }) => `${alarm} of ${memberId}`).toSorted(),
      leases: leases.toSorted(),
      users: users.toSorted(),
    };
    return {
      compared: { revision, hash, compactRevision, ...lists },
      other: { hashRevision: revision, term, leader, healthy },
    };
  } catch (error) {
    return { other: { error: messageOf(error) } };
  }
}

/** Of a shared cluster, whose data changes all the time: `hashExternal` compares it. */
async function sharedState({ admin, health }: Voter): Promise<FinalState> {
  try {
    const { revision, raftTerm: term, leader = '' } = await admin.status();
    const [members, alarms, { healthy }] = await Promise.all([
      admin.memberList({ linearizable: false }),
      admin.alarms(),
      health(),
    ]);
    return {
      compared: {
        members: members.map(describeMember).toSorted(),
        alarms: alarms.map(({ alarm, memberId }) => `${alarm} of ${memberId}`).toSorted(),
      },
      other: { revision, term, leader, healthy },
    };
  } catch (error) {
    return { other: { error: messageOf(error) } };
  }
}

function describeMember({ id, name, peerUrls, clientUrls, isLearner }: MemberInfo): string {
  const urls = [...peerUrls.toSorted(), ...clientUrls.toSorted()];
  return [name, id, ...urls, ...(isLearner ? ['learner'] : [])].join(' ');
}
