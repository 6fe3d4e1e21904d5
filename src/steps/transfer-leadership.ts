import { withElection } from '../cluster/cluster.ts';
import type { Member } from '../cluster/member.ts';
import { type ExitCode, exitCode } from '../lib/errors.ts';
import { eventually } from '../lib/wait.ts';
import type { Stage } from '../run/stage.ts';

/** Raft silently abandons a transfer after one election timeout, so it has to be requested again. */
const transferWithinMs = 2500;
const leadsWithinMs = 10_000;

export interface LeadershipTransfer {
  /** Any other leader than this one will do. */
  readonly from?: Member;
  /** Exit code if the transfer fails. Inconclusive by default, and on an external cluster: its user may lack the permission. */
  readonly code?: ExitCode;
}

/**
 * Transfers leadership to `heir` with MoveLeader and waits until a majority reports the new
 * leader. Resolves with the number of MoveLeader requests: 0 if an election came first.
 */
export async function transferLeadership(
  cluster: Pick<Stage['cluster'], 'view' | 'member' | 'extraElectionMs'> & {
    readonly isShared?: boolean;
  },
  heir: Member,
  { from, code: ownCode = exitCode.inconclusive }: LeadershipTransfer = {},
): Promise<{ readonly asked: number }> {
  let asked = 0;
  const code = cluster.isShared ? exitCode.inconclusive : ownCode;
  const wait = {
    subject: `${heir.name} to become leader`,
    withinMs: withElection(cluster, leadsWithinMs),
    code,
  };
  return eventually(wait, async () => {
    const { leader } = cluster.view();
    if (leader === null) return undefined;
    if (from === undefined ? leader === heir.name : leader !== from.name) return { asked };
    const { memberId, leader: named } = await heir.admin.status();
    // The new leader knows first; the other members report it a moment later.
    if (named === memberId) return undefined;
    asked += 1;
    await cluster.member(leader).admin.moveLeader(memberId, transferWithinMs);
    return undefined;
  });
}
