import { formatDuration } from '../../lib/duration.ts';
import { sleep } from '../../lib/wait.ts';
import type { Member } from '../member.ts';
import type { Attachment } from './attach-cluster.ts';

const withinMs = 120_000;
const usualMs = 10_000;
const everyMs = 50;

/**
 * Waits until a restarted member answers clients. Loading a large database takes longer than drills allow for a recovery.
 * A member that exits or stays silent is left to the checks.
 */
export async function awaitStart(
  member: Pick<Member, 'name' | 'state' | 'admin'>,
  voters: readonly Pick<Member, 'state'>[],
  { nowMs, write, signal }: Pick<Attachment, 'nowMs' | 'write' | 'signal'>,
): Promise<void> {
  const startedMs = nowMs();
  // etcd serves clients only once it has joined a quorum.
  const canAnswer = (): boolean =>
    member.state === 'running' &&
    voters.filter(({ state }) => state === 'running').length > voters.length / 2;
  while (canAnswer() && !signal.aborted && nowMs() - startedMs < withinMs) {
    if (await member.admin.status(1000).catch(() => undefined)) {
      const tookMs = nowMs() - startedMs;
      const message = `${member.name} answered clients ${formatDuration(tookMs)} after its start. Allow for that when you restart members.`;
      if (tookMs > usualMs) write({ type: 'warning', t: nowMs(), message });
      return;
    }
    await sleep(everyMs, signal);
  }
}
