import { rejoinsWithinMs } from '../../facts/downtimes.ts';
import { longestElectionMs } from '../../etcd/timeouts.ts';
import { eventsOf, type RecordedRun } from '../../record/journal/recorded-run.ts';
import type { Violation } from '../../record/verdict.ts';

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

/** Whether pre-vote is on: as the run's spec says, else by the default of the oldest version. */
export function hasPreVote(run: RecordedRun): boolean {
  const [started] = eventsOf(run, 'run.started');
  const asked = started?.spec['preVote'];
  return typeof asked === 'boolean'
    ? asked
    : !/(?:^|, )3\.[34]\./.test(started?.versions.etcd ?? '');
}

/** How long the effects of a lost leader may last. */
export const settlesWithinMs = (run: RecordedRun): number =>
  Math.max(rejoinsWithinMs, electionBound(run) ?? 0);
