import { mean } from 'simple-statistics';
import { z } from 'zod';
import { electionsOf } from '../facts/elections.ts';
import { formatDuration } from '../lib/duration.ts';
import { eventsOf, type RecordedRun } from '../record/journal/recorded-run.ts';
import type { Measurement, Violation } from '../record/verdict.ts';
import { defineCheck, durationOption, type Findings, measurement } from './assertion.ts';
import { type CutWindow, cutWindows } from './evidence/cut-windows.ts';
import { electionBound } from './evidence/election-bound.ts';
import { judgeElections, type ElectionFinding } from './evidence/elections.ts';
import { withLastLed } from './evidence/election-start.ts';
import { leaderlessSpans, type LeaderlessSpan } from './evidence/leaderless.ts';
import { tooLate } from './evidence/stalls.ts';

const options = z.strictObject({ within: durationOption.optional() });

/**
 * What must happen follows from each cut, not from the drill:
 * - the leader lost its quorum and another member has one: a new leader within the limit;
 * - the leader kept its quorum, or only clients were cut off: no election during the cut;
 * - with pre-vote, a leader with a quorum also stays when the isolated members return;
 * - no member has a quorum: no election during the cut, and one within the limit after it (plus the
 *   length of the cut, if connections were left to TCP's backoff).
 * Apart from these cuts, the cluster is never without a leader for longer than the limit. If
 * faults overlap, each moment is judged by what was cut and down then.
 *
 * The limit is `within`, by default 4 × election timeout + 2 × heartbeat (see `electionBound`). Elections
 * are those in the members' logs, confirmed by what most members report. Members that a fault takes down
 * count as isolated.
 */
export const elects = defineCheck(
  'elects',
  'A new leader is elected in time, and only when needed',
  judge,
  options,
);

function judge(run: RecordedRun, { within }: z.output<typeof options>): Findings {
  const found = cutWindows(run, { withStops: true });
  const counts = { cuts: found.length, elections: eventsOf(run, 'elected').length };
  const boundMs = within ?? electionBound(run);
  if (boundMs === undefined)
    return { gaps: ['The election and heartbeat timeouts of this run are unknown'], counts };
  // Beside faults, steps mostly prepare or repair, so only those count that can be judged.
  const hasFaults = found.some(({ isStep }) => !isStep);
  const cuts = withLastLed(run, found)
    .map((cut) => (isCutAgain(run, cut, found, boundMs) ? { ...cut, continues: true } : cut))
    .filter((cut) => !hasFaults || !cut.isStep || canBeJudged(run, cut, boundMs));
  const { proven: leaderless, unknown } = leaderlessSpans(run, cuts, boundMs);
  if (cuts.length === 0 && leaderless.length === 0 && unknown.length === 0)
    return { skipped: 'No fault isolated or stopped a member', counts };
  const proven = cuts.filter(({ doubts }) => doubts.length === 0);
  const findings = proven.map((cut) => judgeElections(run, cut, boundMs));
  const broken = findings.flatMap((finding) => finding.broken);
  return {
    // A missing election explains the time without a leader: report only the first.
    violations: broken.length > 0 ? broken : leaderless.map((span) => noLeader(span, boundMs)),
    gaps: [
      ...cuts.flatMap(({ doubts }) => doubts),
      ...findings.flatMap(({ gaps }) => gaps),
      ...unknown.map((span) => noAnswer(span, boundMs)),
    ],
    counts,
    measurements: measure(findings),
    held: summarize(proven, findings),
  };
}

function canBeJudged(run: RecordedRun, cut: CutWindow, boundMs: number): boolean {
  if (cut.doubts.length > 0) return false;
  const { broken, gaps } = judgeElections(run, cut, boundMs);
  return broken.length > 0 || gaps.length === 0;
}

/** No member had a quorum, and the next cut began before an election was due. What follows is judged with that one. */
const isCutAgain = (
  run: RecordedRun,
  { effect, endsMs, revertedMs }: CutWindow,
  cuts: readonly CutWindow[],
  boundMs: number,
): boolean =>
  effect.leadership.kind === 'impossible' &&
  cuts.some(
    ({ cut, injectingMs }) =>
      cut.scope !== 'client' &&
      injectingMs > endsMs &&
      injectingMs < revertedMs + boundMs &&
      !electionsOf(run).some(({ t }) => t >= endsMs && t < injectingMs),
  );

function noLeader({ fromMs, lastedMs }: LeaderlessSpan, boundMs: number): Violation {
  const message = `No leader for ${formatDuration(lastedMs)} (limit ${formatDuration(boundMs)}) from ${formatDuration(fromMs)} on, although drill had not cut off or stopped a majority`;
  return tooLate(message, { sinceMs: fromMs, tookMs: lastedMs, limitMs: boundMs });
}

const noAnswer = ({ fromMs, lastedMs }: LeaderlessSpan, boundMs: number): string =>
  `No leader seen for ${formatDuration(lastedMs)} (limit ${formatDuration(boundMs)}) from ${formatDuration(fromMs)} on, but too few members answered to be sure`;

function measure(findings: readonly ElectionFinding[]): Measurement[] {
  const longest = (name: string, label: string, time: 'electionMs' | 'seenMs') => {
    const known = findings.flatMap(({ [time]: ms, limitMs }) =>
      ms === undefined ? [] : [{ ms, limitMs }],
    );
    const [slowest] = known.toSorted((one, other) => other.ms - one.ms);
    if (slowest === undefined) return [];
    // Only the election itself has a limit.
    const limitMs = time === 'electionMs' ? slowest.limitMs : undefined;
    const figure = measurement(name, label, slowest.ms, 'ms', limitMs);
    return [known.length === 1 ? figure : { ...figure, mean: mean(known.map(({ ms }) => ms)) }];
  };
  return [
    ...longest('election.time', 'Time to elect', 'electionMs'),
    ...longest('election.seen', 'Time until most members report the new leader', 'seenMs'),
  ];
}

/** The slowest election speaks for all. */
function summarize(cuts: readonly CutWindow[], findings: readonly ElectionFinding[]): string {
  const [slowest] = findings.toSorted(
    (one, other) => (other.electionMs ?? -1) - (one.electionMs ?? -1),
  );
  if (slowest === undefined) return 'No election needed';
  if (findings.length === 1) return slowest.held;
  const isAlike = findings.every(({ held }) => held === slowest.held);
  const which = slowest.electionMs !== undefined ? 'slowest' : isAlike ? 'all' : 'first';
  const what = cuts.some(({ continues }) => continues) ? 'phases' : 'faults';
  return `${slowest.held} (${which} of ${findings.length} ${what})`;
}
