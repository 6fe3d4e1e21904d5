import { z } from 'zod';
import { faultsOf } from '../facts/faults.ts';
import { idleMs } from '../facts/idle.ts';
import { stepsOf, stepsWithId, type Step } from '../facts/steps.ts';
import {
  gapsOver,
  lengthOf,
  type TimeSpan,
  type WriteGap,
  writeGaps,
} from '../facts/write-gaps.ts';
import { formatDuration, type Duration } from '../lib/duration.ts';
import type { RecordedRun } from '../record/journal/recorded-run.ts';
import { amount } from '../lib/format.ts';
import {
  type Assertion,
  defineCheck,
  durationOption,
  type Findings,
  measurement,
} from './assertion.ts';
import { depositions, nextStrikeMs } from './evidence/depositions.ts';
import { settlesWithinMs } from './evidence/phase-leader.ts';
import { unlessRare } from './evidence/rare-writes.ts';
import { neverResumed } from './evidence/recovery.ts';
import { unseenFaults, unseenStops } from './evidence/while-idle.ts';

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
    gapsOver(gap, boundMs).map((span) => ({
      step,
      span,
      doubt: otherCause(run, step, span, boundMs),
    })),
  );
  const tell = (step: Step, span: TimeSpan): string =>
    `No write acknowledged for ${formatDuration(lengthOf(span))} (limit ${formatDuration(boundMs)}) during "${step.name}"`;
  const stopped = looked.flatMap(({ step, gap: { longest, longestMs, outage } }) => {
    if (outage === undefined || (longestMs > boundMs && longest?.startMs === outage.startMs))
      return [];
    // The limit is not for the outage of a later fault or stop, which might have ended if the run had gone on.
    const mayBePlanned = outage.isCutShort && nextStrikeMs(run, step.endMs) < outage.endMs;
    return neverResumed(run, `"${step.name}" began`, outage, mayBePlanned ? Infinity : boundMs);
  });
  const longestMs = Math.max(0, ...gaps.map((gap) => gap.longestMs));
  const acknowledged = gaps.reduce((sum, gap) => sum + gap.acknowledged, 0);
  const idle = steps.reduce((sum, step) => sum + idleMs(run, step), 0);
  const apart = idle > 0 ? `. Not checked: ${formatDuration(idle)} in which the load was idle` : '';
  return unlessRare(run, gaps, boundMs, {
    violations: [
      ...stopped.flatMap(({ violations }) => violations),
      ...over
        .filter(({ doubt }) => !doubt)
        .map(({ step, span }) => ({
          message: tell(step, span),
          moments: [{ t: step.startMs, text: step.name }],
          unlessStalled: {
            fromMs: span.startMs,
            toMs: span.endMs,
            forMs: lengthOf(span) - boundMs,
          },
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
function otherCause(run: RecordedRun, step: Step, gap: TimeSpan, boundMs: number): string | false {
  // Clients may still wait for the answers of the old leader.
  if (
    gap.startMs === step.startMs &&
    lostLeader(run, Math.max(step.startMs, gap.endMs - boundMs), step) &&
    depositions(run, gap.startMs, gap.endMs).length === 0
  )
    return 'the leader was lost just before it';
  return (
    nextStrikeMs(run, step.endMs) <= gap.startMs + boundMs &&
    depositions(run, step.startMs, step.endMs).length === 0 &&
    'a fault or stop followed it at once'
  );
}

/** Writes that were under way when the leader was lost may still be acknowledged for this long. */
const underWayMs = 100;

/** Whether the leader was lost before a step, so recently that writes may not have resumed at `t`. */
const lostLeader = (run: RecordedRun, t: number, { startMs }: Step): boolean =>
  depositions(run, t - settlesWithinMs(run), startMs).some(({ takesQuorum }) => !takesQuorum);

/**
 * The gap that the last action of a step causes may begin just after its end. The time before the step does not count if
 * an earlier fault, or the loss of the quorum or the leader, explains it.
 */
function withEffects(run: RecordedRun, step: Step) {
  const { startMs, endMs } = step;
  const effectsMs = depositions(run, startMs, endMs).map((each) => each.startMs + underWayMs);
  const earlierEnds = [
    ...depositions(run, 0, startMs).flatMap((each) => (each.takesQuorum ? each.endMs : [])),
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
