import { longestElectionMs } from '../../etcd/timeouts.ts';
import { electionsOf } from '../../facts/elections.ts';
import { faultsOf } from '../../facts/faults.ts';
import type { Verdict, Violation } from '../../record/verdict.ts';
import { eventsOf, type RecordedRun } from '../../record/journal/recorded-run.ts';
import type { CutWindow } from './cut-windows.ts';

/**
 * How long an election may take, in milliseconds: 2 election timeouts per round of campaigns, and 2
 * heartbeats. Undefined if the timeouts are unknown.
 *
 * A follower campaigns after 1 to 2 election timeouts without a heartbeat. One split vote is allowed, which
 * costs another round; three without pre-vote (the default below 3.5), because each candidate then raises
 * the term and delays the other ones. One heartbeat may have left just before the fault, and one covers the
 * votes.
 */
export function electionBound(run: RecordedRun): number | undefined {
  const [started] = eventsOf(run, 'run.started');
  const electionMs = started?.spec['electionMs'];
  const heartbeatMs = started?.spec['heartbeatMs'];
  if (typeof electionMs !== 'number' || typeof heartbeatMs !== 'number') return undefined;
  return longestElectionMs({ electionMs, heartbeatMs }, hasPreVote(run) ? 2 : 4);
}

/**
 * A violation for an election that etcd should not have held. Followers replace a leader that is silent for an election
 * timeout, so after a stall of that length, less two heartbeats, the run cannot tell.
 */
export function needless(run: RecordedRun, message: string, t: number): Violation {
  const { electionMs, heartbeatMs } = eventsOf(run, 'run.started')[0]?.spec ?? {};
  if (typeof electionMs !== 'number' || typeof heartbeatMs !== 'number') return { message };
  const forMs = electionMs - 2 * heartbeatMs;
  return { message, unlessStalled: { fromMs: t - 3 * electionMs, toMs: t, forMs } };
}

/** Whether drill could not read the timeouts of an external cluster. */
export const assumesTimeouts = (run: RecordedRun): boolean =>
  eventsOf(run, 'run.started')[0]?.spec['assumed'] !== undefined;

/** Limits grow with the timeouts. If those are assumed, a check is inconclusive if it only waited too long around faults and elections. */
export function excuseAssumed(run: RecordedRun, verdict: Verdict): Verdict {
  if (verdict.status !== 'violated' || !assumesTimeouts(run)) return verdict;
  const { violations, ...rest } = verdict;
  const waited = ({ unlessStalled: span }: Violation): boolean =>
    span !== undefined &&
    (electionsOf(run).some(({ t }) => span.fromMs <= t && t <= span.toMs) ||
      faultsOf(run).some(
        ({ injectingMs, endsMs }) => injectingMs <= span.toMs && span.fromMs <= endsMs,
      ));
  return violations.every(waited)
    ? { ...rest, status: 'inconclusive', summary: verdict.summary + butAssumed }
    : verdict;
}

export const butAssumed = ', but drill only assumed the timeouts of etcd';

/** Whether pre-vote is on: as the run's spec says, else by the default of the oldest version. */
export function hasPreVote(run: RecordedRun): boolean {
  const [started] = eventsOf(run, 'run.started');
  const asked = started?.spec['preVote'];
  return typeof asked === 'boolean'
    ? asked
    : !/(?:^|, )3\.[34]\./.test(started?.versions.etcd ?? '');
}

/** A cut until its revert, and how much longer links may stay dead: TCP's backoff doubles with every retry. */
export function apartFromBackoff(cut: CutWindow): { cut: CutWindow; backoffMs: number } {
  const { naturalRevert, injectedMs, revertedMs, backoffMs = 0 } = cut;
  return naturalRevert
    ? { cut, backoffMs: revertedMs - injectedMs }
    : { cut: { ...cut, revertedMs: revertedMs - backoffMs }, backoffMs };
}
