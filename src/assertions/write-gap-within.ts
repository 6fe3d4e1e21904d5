import { z } from 'zod';
import { deadline } from '../facts/deadline.ts';
import { depositions, nextStrikeMs } from '../facts/depositions.ts';
import { faultsOf } from '../facts/faults.ts';
import { idleMs } from '../facts/idle.ts';
import { lengthOf, type Span } from '../facts/span.ts';
import { type Step, stepsOf, stepsWithId } from '../facts/steps.ts';
import { type WriteGap, writeGaps } from '../facts/write-gaps.ts';
import { type Duration, formatDuration } from '../lib/duration.ts';
import { amount } from '../lib/format.ts';
import type { RecordedRun } from '../record/journal/recorded-run.ts';
import {
  type Assertion,
  defineCheck,
  durationOption,
  type Findings,
  measurement,
} from './assertion.ts';
import { tooLate } from './time/late.ts';
import { neverResumed } from './time/never-resumed.ts';
import { settlesWithinMs } from './time/timeouts.ts';
import { unlessLoadIsWeak } from './time/weak-load.ts';
import { unseenFaults, unseenStops } from './time/while-idle.ts';

const options = z.strictObject({ within: durationOption, during: z.string() });

/**
 * For planned operations: during each step with the id `during`, at most `within` passes between two
 * acknowledged writes. Writes that stop after the last step and never resume fail the check, too. Inconclusive if there
 * is no such step, or if no write was tried in one.
 */
export function writeGapWithin(within: Duration, step: { readonly during: string }): Assertion {
  const { during } = { ...step }; // a scenario file runs without a type check, and may lack it
  return gapWithin({ within, during });
}

export const gapWithin = defineCheck(
  'write-gap-within',
  'Writes continue during planned operations',
  judge,
  options,
);

function judge(run: RecordedRun, { within: boundMs, during }: z.output<typeof options>): Findings {
  const steps = stepsWithId(run, during);
  const gaps = writeGaps(
    run,
    steps.map((step) => withEffects(run, step)),
  );
  const looked = steps.flatMap((step, index) => {
    const gap = gaps[index];
    return gap === undefined ? [] : [{ step, gap }];
  });
  const over = looked.flatMap(({ step, gap }) =>
    gap.pauses
      .filter((pause) => lengthOf(pause) > boundMs)
      .map((span) => ({
        step,
        span,
        doubt: otherCause(run, step, span, boundMs),
      })),
  );
  const tell = (step: Step, span: Span): string =>
    `No write acknowledged for ${formatDuration(lengthOf(span))} (limit ${formatDuration(boundMs)}) during "${step.name}"`;
  const stopped = looked.flatMap(({ step, gap: { longest, longestMs, outage } }) => {
    if (outage === undefined || (longestMs > boundMs && longest?.startMs === outage.startMs))
      return [];
    // The limit is not for the outage of a later fault or stop, which might have ended if the run had gone on.
    const mayBePlanned = outage.isCutShort && nextStrikeMs(run, step.endMs) < outage.endMs;
    const timed = deadline(run, outage, mayBePlanned ? Infinity : boundMs, () => 'yes');
    return neverResumed(run, `"${step.name}" began`, outage, timed);
  });
  const longestMs = Math.max(0, ...gaps.map((gap) => gap.longestMs));
  const acknowledged = gaps.reduce((sum, gap) => sum + gap.acknowledged, 0);
  const idle = steps.reduce((sum, step) => sum + idleMs(run, step), 0);
  const apart = idle > 0 ? `. Not checked: ${formatDuration(idle)} in which the load was idle` : '';
  return unlessLoadIsWeak(run, gaps, boundMs, {
    violations: [
      ...stopped.flatMap(({ violations }) => violations),
      ...over
        .filter(({ doubt }) => !doubt)
        .map(({ step, span }) => ({
          ...tooLate(tell(step, span), span, boundMs),
          moments: [{ t: step.startMs, text: step.name }],
        })),
    ],
    gaps:
      steps.length === 0
        ? [`The run has no step with the id "${during}"`]
        : [
            ...stopped.flatMap(({ gaps: unknown }) => unknown),
            ...over.map(({ step, span, doubt }) => doubt && `${tell(step, span)}, but ${doubt}`),
            ...steps.flatMap((step) => [...unseenStops(run, step), ...unseenFaults(run, step)]),
            ...looked.flatMap(({ step, gap }) => unseen(step, gap, boundMs)),
            ...outagesAfter(run, steps, boundMs),
          ],
    counts: { steps: steps.length, writes: acknowledged },
    measurements: looked.map(({ step, gap }, index) =>
      measurement(
        `write-gap.${index + 1}`,
        `Longest write gap: ${step.name}`,
        gap.longestMs,
        'ms',
        boundMs,
      ),
    ),
    held: `Writes paused for at most ${formatDuration(longestMs)} (limit ${formatDuration(boundMs)}) in ${amount(steps.length, 'step')}${apart}`,
  });
}

/** Longer than an election, which may happen at any time. */
const outageMs = 3000;

/** The limit is not for the pause between two steps, but an outage in it may be a late effect of the first. */
function outagesAfter(run: RecordedRun, steps: readonly Step[], boundMs: number): string[] {
  const pauses = steps.flatMap(({ name, endMs: startMs }) => {
    const endMs = stepsOf(run).find((next) => next.startMs >= startMs)?.startMs ?? startMs;
    const isStruck =
      nextStrikeMs(run, startMs) < endMs ||
      faultsOf(run).some(({ injectingMs, overMs }) => injectingMs < endMs && startMs < overMs);
    const isShort = endMs - startMs <= outageMs;
    return isStruck || isShort
      ? []
      : { name, startMs, endMs, earliestMs: startMs, mayBeIdle: true };
  });
  if (pauses.length === 0) return [];
  const gaps = writeGaps(run, pauses);
  return pauses.flatMap(({ name, endMs }, index) => {
    const { longest } = gaps[index] ?? {};
    const tookMs = longest ? Math.min(endMs, longest.endMs) - longest.startMs : 0;
    return tookMs > Math.max(boundMs, outageMs)
      ? `No write acknowledged for ${formatDuration(tookMs)} in the pause after "${name}"`
      : [];
  });
}

/** What may explain a gap at the edge of a step, other than the step. */
function otherCause(run: RecordedRun, step: Step, gap: Span, boundMs: number): string | false {
  // Clients may still wait for the answers of the old leader.
  if (
    gap.startMs === step.startMs &&
    lostLeader(run, Math.max(step.startMs, gap.endMs - boundMs), step) &&
    depositions(run, gap).length === 0
  )
    return 'the leader was lost just before it';
  return (
    nextStrikeMs(run, step.endMs) <= gap.startMs + boundMs &&
    depositions(run, step).length === 0 &&
    'a fault or stop followed it at once'
  );
}

/** Writes that were under way when the leader was lost may still be acknowledged for this long. */
const underWayMs = 100;

/** Whether the leader was lost before a step, so recently that writes may not have resumed at `t`. */
const lostLeader = (run: RecordedRun, t: number, { startMs }: Step): boolean =>
  depositions(run, { startMs: t - settlesWithinMs(run), endMs: startMs }).some(
    ({ takesQuorum }) => !takesQuorum,
  );

/**
 * The gap that the last action of a step causes may begin just after its end. The time before the step does not count if
 * an earlier fault, or the loss of the quorum or the leader, explains it.
 */
function withEffects(run: RecordedRun, step: Step) {
  const { startMs, endMs } = step;
  const effectsMs = depositions(run, step).map((each) => each.startMs + underWayMs);
  const earlierEnds = [
    ...depositions(run, { startMs: 0, endMs: startMs }).flatMap((each) =>
      each.takesQuorum ? each.endMs : [],
    ),
    ...faultsOf(run).flatMap((fault) => (fault.isLasting ? fault.endsMs : [])),
    ...(lostLeader(run, startMs, step) ? [startMs] : []),
  ];
  const earliestMs = Math.max(0, ...earlierEnds.filter((t) => t <= startMs));
  return { startMs, endMs: Math.max(endMs, ...effectsMs), earliestMs };
}

/** Without write attempts, a gap cannot be seen. */
function unseen({ name, startMs, endMs }: Step, gap: WriteGap, boundMs: number): string[] {
  if (gap.attempted > 0 || (gap.longest !== undefined && endMs - startMs < boundMs)) return [];
  return [`No write was tried during "${name}" (${formatDuration(endMs - startMs)})`];
}
