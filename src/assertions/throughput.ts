import { z } from 'zod';
import { idleMs } from '../facts/idle.ts';
import { stepsWithId } from '../facts/steps.ts';
import { type TimeSpan, writeGaps } from '../facts/write-gaps.ts';
import { formatDuration } from '../lib/duration.ts';
import { isWrite } from '../record/history/operation.ts';
import { eventsOf, observed, type RecordedRun } from '../record/journal/recorded-run.ts';
import { defineCheck, type Findings, measurement } from './assertion.ts';
import { mostOfOthers } from './evidence/stalls.ts';

/** In a shorter step, one slow write changes the rate too much. */
const leastSeconds = 0.5;
/** A rate-limited load measures slightly below its limit, because a step cuts off requests at both ends. */
const keepsUp = 0.95;

const options = z.strictObject({
  /** Acknowledged writes per second. */
  atLeast: z.number(),
  /** Id of the step that is measured. */
  during: z.string(),
  /** Keys that each write changes, all of which count. */
  puts: z.number().optional(),
});

/**
 * The cluster acknowledges enough writes per second in every step with the id `during`. Too few are inconclusive if other
 * programs kept the processors busy, or if the load does not send enough or was idle.
 */
export const throughput = defineCheck(
  'throughput',
  'The cluster keeps up with the load',
  judge,
  options,
);

function judge(
  run: RecordedRun,
  { atLeast, during, puts = 1 }: z.output<typeof options>,
): Findings {
  const most = puts * (eventsOf(run, 'load.started')[0]?.writesPerSecond ?? Infinity);
  const steps = stepsWithId(run, during).filter(({ startMs, endMs }) => endMs > startMs);
  const gaps = writeGaps(run, steps);
  const paces = steps.map((step, index) => {
    const { attempted = 0 } = gaps[index] ?? {};
    const acknowledged = puts * (gaps[index]?.acknowledged ?? 0);
    const seconds = (step.endMs - step.startMs) / 1000;
    return { ...step, acknowledged, attempted, seconds, value: Math.round(acknowledged / seconds) };
  });
  const [slowest] = paces.toSorted((one, other) => one.value - other.value);
  if (slowest === undefined)
    return { gaps: [`The run has no step with the id "${during}"`], held: '' };
  const told = (value: number): string => `${value} writes per second (required: ${atLeast})`;
  const done = paces.filter(({ attempted, outcome }) => attempted > 0 && outcome === 'done');
  const slow = done.filter(({ value }) => value < atLeast);
  if (
    slow.length > 0 &&
    (most < atLeast || puts * answeredIn(run, slowest) >= most * keepsUp * slowest.seconds)
  ) {
    const some =
      slowest.value < most * keepsUp && most >= atLeast ? ', of which some change nothing' : '';
    const why = `the load sends at most ${most}${some}. Raise \`load.ratePerSecond\``;
    return { gaps: [`Only ${told(slowest.value)}, but ${why}`] };
  }
  const busy = observed(run, 'idle-load').at(-1)?.busy ?? 0;
  const excuseOf = (pace: (typeof paces)[number]): string | undefined => {
    const { name, value, seconds, acknowledged } = pace;
    if (seconds < leastSeconds) return `"${name}" lasted only ${formatDuration(1000 * seconds)}`;
    if (acknowledged >= atLeast * (seconds - idleMs(run, pace) / 1000))
      return `the load was idle in "${name}"`;
    // Other programs slow a cluster down, but do not stop it.
    if (value === 0 || busy < mostOfOthers) return undefined;
    return `other programs kept the processors ${Math.round(100 * busy)}% busy`;
  };
  return {
    violations: slow
      .filter((pace) => !excuseOf(pace))
      .map(({ value, seconds, acknowledged, startMs, endMs }) => ({
        message: `Only ${told(value)}`,
        unlessStalled: {
          fromMs: startMs,
          toMs: endMs,
          forMs: 1000 * (seconds - acknowledged / atLeast),
        },
      })),
    gaps: [
      ...slow.filter(excuseOf).map((pace) => `Only ${told(pace.value)}, but ${excuseOf(pace)}`),
      ...paces.flatMap(({ name, attempted, outcome }) => [
        ...(attempted > 0 ? [] : ['No write was tried']),
        outcome !== 'done' && `The run ended during "${name}"`,
      ]),
    ],
    counts: { writes: paces.reduce((sum, { acknowledged }) => sum + acknowledged, 0) },
    measurements: [measurement('throughput', 'Throughput', slowest.value, 'per-second')],
    held: told(slowest.value),
  };
}

/** Counts answered writes, including those that changed nothing, such as transactions whose condition was false. */
function answeredIn(run: RecordedRun, { startMs, endMs }: TimeSpan): number {
  let answered = 0;
  for (const { request, outcome, returnedMs } of run.history.operations())
    if (isWrite(request) && outcome.status === 'ok' && startMs <= returnedMs && returnedMs < endMs)
      answered += 1;
  return answered;
}
