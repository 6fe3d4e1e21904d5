import { durationMs, durationText } from '../lib/duration.ts';
import { messageOf } from '../lib/errors.ts';
import { duration } from '../lib/format.ts';
import { unlessAborted } from '../lib/wait.ts';
import { lookEveryMs, readSince } from './ask.ts';
import type { StageContext } from './context.ts';
import type { StageFinding } from './judge-stage.ts';
import {
  asksPrometheus,
  type Condition,
  conditionTitle,
  type Plan,
  type PrometheusCondition,
  silence,
  type Stage,
} from './plan.ts';
import type { Lag } from './reading.ts';

/** drill waits no longer than this for a range or a pending alert, unless `settle` says so. */
export const longestWaitMs = 900_000;

/** Whether the effects of a stage must be known before the day goes on. In a pause, people may break something. */
export function settles({ stages }: Pick<Plan, 'stages'>, stage: Stage): boolean {
  const next = stages[stages.indexOf(stage) + 1];
  const reason = stage.settle ?? stage.drill ?? stage.fault ?? next?.expectAlert;
  return reason !== undefined || next === undefined;
}

/** Waits until the conditions show the effects of a stage that has ended. Returns what stays unknown. */
export async function settle(context: StageContext, stage: Stage): Promise<StageFinding[]> {
  const { plan, stop, clock } = context;
  if (stage.settle !== undefined) {
    await wait(context, durationMs(stage.settle));
    return stillPending(await pendingOf(context, plan.hypothesis));
  }
  let needed: Settling;
  try {
    const ask = () => settlingOf(plan, stage, context.lagOf);
    // One answer can get lost.
    needed = await unlessAborted(ask().catch(ask), stop.signal);
  } catch (error) {
    if (stop.signal.aborted) return [];
    const text = `How long the stage needs to settle is unknown: ${messageOf(error)}. Set \`settle\`.`;
    return [{ code: 'no-answer', state: 'inconclusive', text }];
  }
  await wait(context, needed.waitMs);
  const untilMs = clock.nowMs() + longestWaitMs;
  while (clock.nowMs() < untilMs && (await awaitPending(context, plan.hypothesis, untilMs)))
    // A rule that reads an alert learns at its own next evaluation that the alert fires.
    await wait(context, needed.delayMs);
  const unsettled: StageFinding[] = needed.problem
    ? [{ code: 'unsettled', state: 'inconclusive', text: needed.problem }]
    : [];
  return [...unsettled, ...stillPending(await pendingOf(context, plan.hypothesis))];
}

interface Settling {
  readonly waitMs: number;
  /** The part of it that is no range. */
  readonly delayMs: number;
  /** Set if a condition needs longer than drill waits by itself. */
  readonly problem: string | undefined;
}

/** How long a stage without `settle` needs. */
export async function settlingOf(
  { hypothesis, stopConditions, stages }: Pick<Plan, 'hypothesis' | 'stopConditions' | 'stages'>,
  stage: Stage,
  lagOf: (condition: PrometheusCondition) => Promise<Lag>,
): Promise<Settling> {
  // An alert that adds up over a range would count this stage toward the next one.
  const expected = stages[stages.indexOf(stage) + 1]?.expectAlert;
  const conditions = [...hypothesis, ...stopConditions, ...(expected ? [silence(expected)] : [])];
  const lags = await Promise.all(
    conditions.filter(asksPrometheus).map(async (condition) => {
      const { delayMs, rangeMs } = await lagOf(condition);
      // `rate(x[1m]) > 0` holds for a minute after `x` has stopped. Stop conditions only guard the present.
      const neededMs = delayMs + (stopConditions.includes(condition) ? 0 : rangeMs);
      return { condition, delayMs, neededMs };
    }),
  );
  const delayMs = Math.min(longestWaitMs, Math.max(0, ...lags.map((lag) => lag.delayMs)));
  const fitting = lags.map(({ neededMs }) => neededMs).filter((ms) => ms <= longestWaitMs);
  const slow = lags.find(({ neededMs }) => neededMs > longestWaitMs);
  return {
    waitMs: Math.max(delayMs, ...fitting),
    delayMs,
    problem:
      slow &&
      `The condition "${conditionTitle(slow.condition)}" needs ${duration(slow.neededMs)} to settle. Set \`settle: ${durationText(slow.neededMs)}\` in the stage, or less if that is enough.`,
  };
}

async function wait({ stop, clock, print }: StageContext, ms: number): Promise<void> {
  if (ms === 0 || stop.signal.aborted) return;
  print(`  settling for ${duration(ms)}`);
  await clock.sleep(ms, stop.signal);
}

/** Waits until no alert behind these conditions is pending, or until `untilMs`. False if none was. */
export async function awaitPending(
  context: StageContext,
  conditions: readonly Condition[],
  untilMs: number,
): Promise<boolean> {
  const { stop, clock, print } = context;
  const first = await pendingOf(context, conditions);
  if (first === undefined) return false;
  print(`  waiting for a pending alert: ${conditionTitle(first)}`);
  do await clock.sleep(lookEveryMs, stop.signal);
  while (clock.nowMs() < untilMs && (await pendingOf(context, conditions)));
  return true;
}

/** The first condition behind which an alert is pending; none once the day is stopped. */
export async function pendingOf(
  context: StageContext,
  conditions: readonly Condition[],
): Promise<Condition | undefined> {
  for (const condition of conditions.filter(asksPrometheus))
    if (!context.stop.signal.aborted && (await readSince(context, condition)).isPending)
      return condition;
  return undefined;
}

function stillPending(condition: Condition | undefined): StageFinding[] {
  if (condition === undefined) return [];
  const text = `An alert is still pending: ${conditionTitle(condition)}.`;
  return [{ code: 'pending', state: 'inconclusive', text }];
}
