import { mean } from 'simple-statistics';
import { z } from 'zod';
import { electionsOf, wasAskedFor } from '../facts/elections.ts';
import { type Fault, faultsOf, mayAct } from '../facts/faults.ts';
import { formatDuration } from '../lib/duration.ts';
import { listed } from '../lib/listed.ts';
import type { Cut } from '../record/journal/events.ts';
import { eventsOf, type RecordedRun } from '../record/journal/recorded-run.ts';
import type { Measurement, Violation } from '../record/verdict.ts';
import { defineCheck, durationOption, type Findings, measurement } from './assertion.ts';
import { effectAt } from '../facts/cluster.ts';
import { type CutWindow, cutWindows } from './evidence/cut-windows.ts';
import { assumesTimeouts, butAssumed, electionBound } from './evidence/election-bound.ts';
import { judgeElections, type ElectionFinding } from './evidence/elections.ts';
import { withLastLed } from './evidence/election-start.ts';
import { betweenPhases, missedElections } from './evidence/election-time.ts';
import { leaderlessSpans, type LeaderlessSpan } from './evidence/leaderless.ts';
import { noMajority } from './evidence/lossy.ts';
import { tooLate } from './evidence/stalls.ts';
import { joined, quorumStopped, wasLed } from './evidence/without-quorum.ts';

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
 * count as isolated. An election that cannot be timed is inconclusive if clients waited for longer than the limit.
 * Under a flapping cut or a stalled disk, only the first election is checked.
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
  const untimed = faultsOf(run).filter(
    ({ cause, flaps }) => cause === 'disk-stall' || isCut(flaps),
  );
  // Beside faults, steps mostly prepare or repair, so only those count that can be judged.
  const hasFaults = untimed.length > 0 || found.some(({ isStep }) => !isStep);
  const cuts = withLastLed(run, found)
    .map((cut) => (isCutAgain(run, cut, found, boundMs) ? { ...cut, continues: true } : cut))
    .filter((cut) => !hasFaults || !cut.isStep || canBeJudged(run, cut, boundMs));
  const { proven: leaderless, unknown } = leaderlessSpans(run, cuts, boundMs);
  const judgedSpans = leaderless.map((span) => noLeader(run, span, cuts, boundMs));
  const replaced = untimed.map((fault) => judgeReplacement(run, fault, cuts, boundMs));
  const lossy = faultsOf(run).filter(
    (fault) => fault.lossy && electionsOf(run).some(({ t }) => mayAct(fault, t, t)),
  );
  const unchecked = listed(
    [...untimed.filter((_, index) => !replaced[index]), ...lossy].map(({ title }) => `"${title}"`),
  );
  const proven = cuts.filter(({ doubts }) => doubts.length === 0);
  const ofCuts = proven.map((cut) => unlessLossy(run, cuts, judgeElections(run, cut, boundMs)));
  const findings = [
    ...ofCuts,
    ...betweenPhases(run, proven, ofCuts, boundMs),
    ...replaced.filter((finding) => finding !== undefined),
  ];
  const broken = findings.flatMap((finding) => finding.broken);
  // A missing election explains the time without a leader: report only the first.
  const wrong =
    broken.length > 0 ? broken : judgedSpans.flatMap(({ violation }) => violation ?? []);
  const isGuess = within === undefined && assumesTimeouts(run);
  const timed = wrong
    .filter((each) => typeof each !== 'string')
    .filter((each) => isGuess && each.unlessStalled);
  return {
    violations: wrong.filter((each) => !timed.some((one) => one === each)),
    gaps: [
      ...timed.map(({ message }) => message + butAssumed),
      ...cuts.flatMap(({ doubts }) => doubts),
      ...cuts
        .flatMap(({ hidden = [] }) => hidden)
        .map(
          (title) =>
            `"${title}" cannot be checked, because the effect of another fault or step was unknown then`,
        ),
      ...findings.flatMap(({ gaps }) => gaps),
      ...(findings.length > 0 ? missedElections(run, findings, boundMs) : []),
      ...judgedSpans.map(({ gap }) => gap),
      ...unknown.map((span) => noAnswer(span, boundMs)),
    ],
    counts,
    measurements: measure(findings),
    skipped:
      findings.length === 0 &&
      (unchecked
        ? `Elections cannot be checked during ${unchecked}`
        : 'No fault cut off a member or kept it down, and no step killed or paused one'),
    held: `${summarize(proven, findings)}${unchecked && `. Not checked: ${unchecked}`}`,
  };
}

const isCut = (cut: Cut | undefined): boolean =>
  cut !== undefined && cut.links.length > 0 && cut.scope !== 'client';

/** For a fault that hinders the leader at unknown moments. Undefined if no election was due. */
function judgeReplacement(
  run: RecordedRun,
  { title, leader, targets, flaps, injectingMs, injectedMs, endsMs }: Fault,
  cuts: readonly CutWindow[],
  limitMs: number,
): ElectionFinding | undefined {
  const isHit = flaps
    ? effectAt(run, injectingMs, flaps).leadership.kind === 'moves'
    : targets.includes(leader ?? '');
  const first = electionsOf(run).find(({ t }) => t >= injectingMs && t < endsMs);
  const elected = first && wasAskedFor(run, first) ? undefined : first;
  if (!isHit) return undefined;
  if (elected === undefined && !flaps) {
    const wasTransferred = first !== undefined;
    if (wasTransferred) return undefined;
    const stalledMs = endsMs - injectedMs;
    const lacksMajority = noMajority(run, { fromMs: injectedMs, toMs: endsMs, limitMs }, cuts);
    // A leader whose log is on another disk goes on.
    if (stalledMs <= limitMs || lacksMajority || wasLed(run, injectedMs, endsMs)) return undefined;
    const gap = `No write and no new leader in ${formatDuration(stalledMs)} (limit ${formatDuration(limitMs)}) during "${title}"`;
    return { broken: [], gaps: [gap], held: '' };
  }
  if (elected === undefined) {
    const gap = `No election during "${title}", but its cuts may have been too short. Inject the partition in a loop instead`;
    return { broken: [], gaps: [gap], held: '' };
  }
  const electionMs = elected.t - injectingMs;
  const [took, limit] = [formatDuration(electionMs), `(limit ${formatDuration(limitMs)})`];
  const held = `New leader in at most ${took} ${limit}: ${elected.member}, term ${elected.term}`;
  if (electionMs <= limitMs)
    return { broken: [], gaps: [], held, electionMs, limitMs, about: 'at most' };
  const gap = `New leader ${took} after "${title}" began ${limit}, but it is unknown from when ${leader} could not lead`;
  return { broken: [], gaps: [gap], held: '' };
}

function canBeJudged(run: RecordedRun, cut: CutWindow, boundMs: number): boolean {
  if (cut.doubts.length > 0) return false;
  const { broken, gaps } = judgeElections(run, cut, boundMs);
  return broken.length > 0 || gaps.length === 0;
}

/** No member had a quorum, and the next cut or stop began before an election was due. What follows is judged with that one. */
const isCutAgain = (
  run: RecordedRun,
  { effect, endsMs, revertedMs }: CutWindow,
  cuts: readonly CutWindow[],
  boundMs: number,
): boolean =>
  effect.leadership.kind === 'impossible' &&
  [
    ...cuts.flatMap(({ cut, injectingMs }) => (cut.scope === 'client' ? [] : injectingMs)),
    ...joined(quorumStopped(run)).map(({ startMs }) => startMs),
  ].some(
    (againMs) =>
      againMs > endsMs &&
      againMs < revertedMs + boundMs &&
      !electionsOf(run).some(({ t }) => t >= endsMs && t < againMs),
  );

function noLeader(
  run: RecordedRun,
  { fromMs, lastedMs }: LeaderlessSpan,
  cuts: readonly CutWindow[],
  boundMs: number,
): { violation?: Violation; gap?: string } {
  const none = `No leader for ${formatDuration(lastedMs)} (limit ${formatDuration(boundMs)}) from ${formatDuration(fromMs)} on`;
  const during = faultsOf(run).filter(
    ({ cut, isLasting, injectingMs, endsMs }) =>
      !cut && isLasting && injectingMs <= fromMs && fromMs < endsMs,
  );
  const titles = listed(during.map(({ title }) => `"${title}"`));
  const doubt = noMajority(run, { fromMs, toMs: fromMs + lastedMs, limitMs: boundMs }, cuts);
  if (doubt) return { gap: `${none}, but ${doubt}` };
  const when = titles ? `during ${titles}` : 'although drill had not cut off or stopped a majority';
  const times = { sinceMs: fromMs, tookMs: lastedMs, limitMs: boundMs };
  return { violation: tooLate(`${none}, ${when}`, times) };
}

/** A late election is inconclusive if a fault with an uncertain effect may have cost the remaining members their majority. */
function unlessLossy(
  run: RecordedRun,
  cuts: readonly CutWindow[],
  finding: ElectionFinding,
): ElectionFinding {
  const doubts = new Map<Violation | string, string>(
    finding.broken.flatMap((late) => {
      if (typeof late === 'string' || late.unlessStalled === undefined) return [];
      const { fromMs, toMs, forMs } = late.unlessStalled;
      const doubt = noMajority(run, { fromMs, toMs, limitMs: toMs - fromMs - forMs }, cuts);
      return doubt ? [[late, `${late.message}, but ${doubt}`] as const] : [];
    }),
  );
  if (doubts.size === 0) return finding;
  return {
    held: '',
    ...(finding.electedMs !== undefined && { electedMs: finding.electedMs }),
    broken: finding.broken.filter((each) => !doubts.has(each)),
    gaps: [...finding.gaps, ...doubts.values()],
  };
}

const noAnswer = ({ fromMs, lastedMs }: LeaderlessSpan, boundMs: number): string =>
  `No leader seen for ${formatDuration(lastedMs)} (limit ${formatDuration(boundMs)}) from ${formatDuration(fromMs)} on, but too few members answered to be sure`;

function measure(findings: readonly ElectionFinding[]): Measurement[] {
  const longest = (name: string, label: string, time: 'electionMs' | 'seenMs') => {
    const known = findings.flatMap(({ [time]: ms, limitMs, about }) =>
      ms === undefined ? [] : [{ ms, limitMs, about }],
    );
    const [slowest] = known.toSorted((one, other) => other.ms - one.ms);
    if (slowest === undefined) return [];
    // Only the election itself has a limit.
    const limitMs = time === 'electionMs' ? slowest.limitMs : undefined;
    const told = slowest.about ? `${label}, ${slowest.about}` : label;
    const figure = measurement(name, told, slowest.ms, 'ms', limitMs);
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
