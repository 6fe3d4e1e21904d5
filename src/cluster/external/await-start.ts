import { formatDuration } from '../../lib/duration.ts';
import { sleep } from '../../lib/wait.ts';
import type { Member } from '../member.ts';
import type { ClusterStart } from '../started/cluster-start.ts';
import type { QuorumGuard } from './quorum-guard.ts';

const withinMs = 120_000;
const usualMs = 10_000;
const everyMs = 50;

type Restarted = Pick<Member, 'name' | 'state' | 'admin'>;

/** Restarts of members. Loading a large database takes longer than drills allow for a recovery. */
export interface Starts {
  /** Records that drill, systemd or Docker has started a member again. */
  add(member: Restarted): void;
  /** Waits until they answer clients. A member that exits or stays silent is left to the checks. */
  answered(): Promise<void>;
}

export function trackStarts(
  voters: () => readonly Pick<Member, 'state'>[],
  quorum: Pick<QuorumGuard, 'isCut'>,
  { nowMs, write, signal }: Pick<ClusterStart, 'nowMs' | 'write' | 'signal'>,
): Starts {
  const silentSince = new Map<Restarted, number>();
  // etcd serves clients only once it has joined a quorum. Waiting for a member that is cut off would prolong the cut.
  const canAnswer = ({ name, state }: Restarted): boolean =>
    state === 'running' &&
    !quorum.isCut(name) &&
    voters().filter((voter) => voter.state === 'running').length > voters().length / 2;
  const awaitAnswer = async (member: Restarted): Promise<void> => {
    const askedMs = nowMs();
    const silentMs = (): number => nowMs() - (silentSince.get(member) ?? -Infinity);
    while (canAnswer(member) && !signal.aborted && silentMs() < withinMs) {
      if (await member.admin.status(1000).catch(() => undefined)) {
        const tookMs = silentMs();
        if (!silentSince.delete(member) || nowMs() - askedMs <= usualMs) return;
        const message = `${member.name} answered clients ${formatDuration(tookMs)} after its start. Allow for that when you restart members.`;
        write({ type: 'warning', t: nowMs(), message });
        return;
      }
      await sleep(everyMs, signal);
    }
  };
  return {
    add: (member) => void silentSince.set(member, nowMs()),
    answered: async () => void (await Promise.all([...silentSince.keys()].map(awaitAnswer))),
  };
}
