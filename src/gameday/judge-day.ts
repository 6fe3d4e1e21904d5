import { exitCode } from '../lib/errors.ts';
import { sentenceCase } from '../lib/format.ts';
import type { Reading } from './conditions.ts';
import { byGap, type Day } from './day.ts';
import type { ScrapeGap } from './scrape-gap.ts';

type Stage = Day['stages'][number];
export type StageEnd = Pick<
  Stage,
  | 'state'
  | 'result'
  | 'report'
  | 'injectedMs'
  | 'actedMs'
  | 'onsetMs'
  | 'againMs'
  | 'causesMs'
  | 'faultMs'
>;

/** How long the cluster may take to recover after a stage. */
export const recoversWithinMs = 60_000;

/**
 * How a stage ended, by the exit code of its command; null after a signal. A backup that cannot be taken or is damaged is a
 * failure, but a drill or rehearsal that cannot run says nothing about the cluster.
 */
export function stageState(
  code: number | null,
  isStopped: boolean,
  isAboutBackup = false,
): Stage['state'] {
  switch (code) {
    case exitCode.held:
      return 'passed';
    case exitCode.notRemoved:
      return 'cleanup-failed';
    case exitCode.inconclusive:
      return 'inconclusive';
    case exitCode.couldNotRun:
      return isAboutBackup ? 'failed' : 'inconclusive';
    case exitCode.interrupted:
    case null:
      return isStopped ? 'stopped' : 'inconclusive';
    default:
      return 'failed';
  }
}

/** A stage after which the hypothesis does not hold again has failed; without data nobody can tell. */
export function withRecovery(
  end: StageEnd,
  last: Reading & { readonly title: string; readonly isStopCondition?: boolean },
  withinMs: number,
): StageEnd {
  const within = `within ${withinMs / 1000} s`;
  const { state, title, value } = last;
  const what = last.isStopCondition ? 'a stop condition is met' : 'the hypothesis holds again';
  const [worst, why]: [Stage['state'], string] =
    state === 'broken'
      ? ['failed', `The hypothesis did not hold again ${within}`]
      : ['inconclusive', `Whether ${what} was not known ${within}`];
  return worsened(end, worst, `${why}: ${title} (${value}).`);
}

/** The hypothesis must also hold during a stage. */
export function withLapse(
  end: StageEnd,
  { state, title, value, isDoubtful }: Reading & { readonly title: string },
): StageEnd {
  const [worst, what]: [Stage['state'], string] =
    state === 'broken'
      ? ['failed', 'did not hold']
      : ['inconclusive', isDoubtful ? `did not hold, ${byGap}` : 'had no data'];
  const isTold = !isDoubtful && end.result?.includes(`: ${title} (`) && end.state === worst;
  return isTold ? end : worsened(end, worst, `The hypothesis ${what}: ${title} (${value}).`);
}

function worsened(end: StageEnd, worst: Stage['state'], text: string): StageEnd {
  const isWorse = end.state === 'passed' || (end.state === 'inconclusive' && worst === 'failed');
  return {
    ...end,
    state: isWorse ? worst : end.state,
    result: `${end.result ?? ''} ${text}`.trim(),
  };
}

/** An expected alert proves nothing if Prometheus had not yet seen the fault of an earlier stage. */
export const withUnseenFault = (end: StageEnd, { value }: Reading): StageEnd =>
  end.state === 'passed'
    ? worsened(end, 'inconclusive', `It may belong to an earlier fault: ${value}.`)
    : end;

export const withStop = (end: StageEnd): StageEnd =>
  end.state === 'passed'
    ? worsened(end, 'stopped', 'The day was stopped before its effects were known.')
    : end;

export type Gap = ScrapeGap & { readonly title: string; readonly isStopCondition: boolean };

/** Names a gap in the scrapes. Faults take single members down on purpose, so not every gap makes a stage inconclusive. */
export function withGap(end: StageEnd, { kind, text, title, isStopCondition }: Gap): StageEnd {
  const isBlind = kind === 'ongoing' || (['job', 'blind'].includes(kind) && !isStopCondition);
  return {
    ...end,
    state: isBlind && end.state === 'passed' ? 'inconclusive' : end.state,
    result:
      `${end.result ?? ''} ${isBlind ? 'Data is missing' : 'Data may be incomplete'} for ${title}: ${text}.`.trim(),
  };
}

/** Adds what a part of the hypothesis says at `t`. */
export function withReading(
  shown: Day['hypothesis'][number],
  { state, value, over }: Reading,
  t: number,
): Day['hypothesis'][number] {
  const spans = (all: typeof shown.broken, isOpen: boolean): typeof shown.broken => {
    const last = all.at(-1);
    const wasOpen = last !== undefined && last.toMs === undefined;
    if (isOpen === wasOpen) return all;
    return isOpen
      ? [...all, { fromMs: t }]
      : [...all.slice(0, -1), { ...last, fromMs: last?.fromMs ?? t, toMs: t }];
  };
  // An earlier look may have seen the same time.
  const [last] = shown.broken
    .slice(-1)
    .filter(({ toMs = Infinity }) => toMs >= (over?.fromMs ?? 0));
  return {
    ...shown,
    state,
    value,
    broken: over
      ? [
          ...shown.broken.filter((span) => span !== last),
          { fromMs: Math.min(over.fromMs, last?.fromMs ?? Infinity), toMs: over.toMs },
        ]
      : spans(shown.broken, state === 'broken'),
    missing: spans(shown.missing, state === 'no data'),
    ...(shown.doubtful && { doubtful: spans(shown.doubtful, false) }),
  };
}

type Spans = Day['hypothesis'][number]['missing'];

/** Spans that touch or overlap, as one. */
export function united<Span extends Spans[number]>(spans: readonly Span[]): Span[] {
  const all: Span[] = [];
  for (const span of spans.toSorted((one, other) => one.fromMs - other.fromMs)) {
    const last = all.at(-1);
    const lastEndMs = last?.toMs ?? Infinity;
    if (last === undefined || lastEndMs < span.fromMs) all.push(span);
    else if (lastEndMs < (span.toMs ?? Infinity))
      all.splice(-1, 1, { ...span, fromMs: last.fromMs });
  }
  return all;
}

/** Why a stop condition ends the day; undefined if it holds. Without data nobody would notice harm. */
export const stopReason = (title: string, { state, value }: Reading): string | undefined =>
  state === 'holds' ? undefined : `Stop condition: ${title} (${value})`;

export const leftBy = ({ title }: Stage): string =>
  `${title}: something could not be reverted or removed`;

/** How the day ended. What nobody knows is never a pass. */
export function judgeDay(
  { stages, hypothesis }: Pick<Day, 'stages' | 'hypothesis'>,
  stoppedBy: string | undefined,
): Pick<Day, 'state' | 'reason' | 'stoppedBy'> {
  const left = stages.filter(({ state }) => state === 'cleanup-failed').map(leftBy);
  const failures = [
    ...left,
    ...stages.flatMap(({ title, state }) => (state === 'failed' ? [`${title} failed`] : [])),
    ...hypothesis.flatMap(({ title, broken }) =>
      broken.length === 0 ? [] : [`the hypothesis did not hold: ${title}`],
    ),
  ];
  if (stoppedBy !== undefined) {
    const reason = sentenceCase([...new Set([...failures, stoppedBy])].join('; '));
    return { state: failures.length > 0 ? 'failed' : 'stopped', reason, stoppedBy };
  }
  const unknown = [
    ...stages.flatMap(({ title, state }) => {
      if (['passed', 'failed', 'skipped', 'cleanup-failed'].includes(state)) return [];
      return [state === 'inconclusive' ? `${title} was inconclusive` : `${title} did not end`];
    }),
    ...hypothesis.flatMap(({ title, value, doubtful = [], missing }) => [
      ...(doubtful.length === 0 ? [] : [`the hypothesis did not hold, ${byGap}: ${title}`]),
      ...missing
        .slice(0, 1)
        .map(({ fromMs, toMs }) =>
          fromMs === 0 && toMs === undefined
            ? `the hypothesis had no data: ${title} (${value})`
            : `the hypothesis had no data for a while: ${title}`,
        ),
    ]),
  ];
  const reasons = [...failures, ...unknown];
  if (reasons.length === 0) return { state: 'passed' };
  return {
    state: failures.length > 0 ? 'failed' : 'inconclusive',
    reason: sentenceCase(reasons.join('; ')),
  };
}

/** A day that leaves its own cluster behind has failed, like one whose stage leaves something. */
export function withLeftCluster(
  { state, reason }: Pick<Day, 'state' | 'reason'>,
  left: string,
): Pick<Day, 'state' | 'reason' | 'left'> {
  return {
    state: state === 'stopped' || state === 'not-started' ? state : 'failed',
    reason: reason === undefined ? left : `${reason.replace(/\.$/, '')}. ${left}`,
    left,
  };
}

/** The exit code of a day, for `gameday run` and for `merge`. */
export function codeOfDay({ state, stages, left }: Pick<Day, 'state' | 'stages' | 'left'>): number {
  if (left !== undefined || stages.some((stage) => stage.state === 'cleanup-failed'))
    return exitCode.notRemoved;
  if (state === 'passed') return exitCode.held;
  if (state === 'inconclusive' || state === 'running') return exitCode.inconclusive;
  return state === 'not-started' ? exitCode.couldNotRun : exitCode.violated;
}
