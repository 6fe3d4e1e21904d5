import type { EtcdTarget } from '../etcd/client.ts';
import { durationMs } from '../lib/duration.ts';
import { DrillError, messageOf } from '../lib/errors.ts';
import { duration } from '../lib/format.ts';
import { startDayProbes } from './day-probes.ts';
import { faultyMs } from './estimates.ts';
import type { Heartbeat } from './heartbeat.ts';
import {
  asksPrometheus,
  type Condition,
  conditionTitle,
  type ExpectedAlert,
  type Plan,
  silence,
  type Stage,
  stageTitle,
} from './plan.ts';
import type { Precondition } from './precondition.ts';
import { lagOf } from './prometheus/lag.ts';
import { sourcesOf } from './prometheus/sources.ts';
import { wasBlind } from './prometheus/was-blind.ts';
import { readCondition } from './read-condition.ts';
import { noData, type Reading } from './reading.ts';
import { settles, settlingOf } from './settle.ts';

/** Whether the conditions and expected alerts are ready. A cluster that the day starts has no heartbeat and no series yet. */
export function checkConditions(plan: Plan, heartbeat?: Heartbeat): Promise<Precondition[]> {
  const conditions = [...plan.hypothesis, ...plan.stopConditions]
    .filter(({ probe }) => probe === undefined)
    .filter((condition) => heartbeat !== undefined || asksPrometheus(condition))
    .map(async (condition): Promise<Precondition> => {
      const reading = await readNow(condition, heartbeat);
      const pending = reading.isPending ? ' (an alert is pending: the day waits for it)' : '';
      return {
        what: `Now: ${conditionTitle(condition)}${pending}`,
        problem: problemOf(reading, 'the game day would not start'),
      };
    });
  const alerts = plan.stages.flatMap((stage) =>
    stage.expectAlert ? checkAlert(stage.expectAlert, stage, heartbeat) : [],
  );
  return Promise.all([...conditions, ...alerts]);
}

/** Whether the probes that the conditions name succeed. */
export async function checkProbes(
  plan: Plan,
  targets: readonly EtcdTarget[],
): Promise<Precondition[]> {
  const what = 'Now: every probe succeeds';
  try {
    const never = new AbortController().signal;
    await using probes = await startDayProbes(plan, targets, () => performance.now(), never);
    return probes ? [{ what }] : [];
  } catch (error) {
    if (!(error instanceof DrillError)) throw error;
    return [{ what, at: ['application'], problem: error.message }];
  }
}

async function readNow(condition: Condition, heartbeat: Heartbeat | undefined): Promise<Reading> {
  const now = { fromMs: performance.now(), toMs: performance.now() };
  const reading = await readCondition(condition, now, heartbeat ?? { pausesSince: () => [] });
  if (reading.state !== 'holds' || !heartbeat || !asksPrometheus(condition)) return reading;
  const blindness = await wasBlind(condition, now);
  return blindness ? noData(blindness.text) : reading;
}

function problemOf({ state, value }: Reading, consequence: string): string | undefined {
  if (state === 'broken') return `It is not met (${value}), so ${consequence}.`;
  if (state === 'holds') return undefined;
  return `There is no data: ${value}. Correct the address, the query or the name, or start what writes the series.`;
}

async function checkAlert(
  expected: ExpectedAlert,
  stage: Stage,
  heartbeat: Heartbeat | undefined,
): Promise<Precondition> {
  const reading = await readNow(silence(expected), heartbeat);
  const state = reading.isPending ? 'broken' : reading.state;
  return {
    what: `Now: ${conditionTitle(silence(expected))}`,
    problem:
      problemOf({ ...reading, state }, 'its stage would be inconclusive') ??
      (await whyTooSlow(expected, await faultyMs(stage)).catch(messageOf)),
  };
}

/** A stage also takes time to revert its fault, and to wait for a scrape. */
const aroundMs = 60_000;

/** Set if each rule of an expected alert waits as long as the stage does, or much longer than it lasts. */
async function whyTooSlow(expected: ExpectedAlert, stageMs = Infinity) {
  const { rules } = await sourcesOf(silence(expected));
  const own = rules.filter(({ name }) => name === expected.name);
  if (own.length === 0) return undefined;
  const leastMs = 1000 * Math.min(...own.map(({ waitsSeconds }) => waitsSeconds));
  const waits = `Its rule waits ${duration(leastMs)} (\`for\`)`;
  if (leastMs >= durationMs(expected.within))
    return `${waits}, so it cannot fire within ${expected.within}. Raise \`within\`.`;
  return leastMs > stageMs + aroundMs
    ? `${waits}, which is much longer than the fault or pause of its stage. Raise \`for\` of the stage.`
    : undefined;
}

/** How long each stage would wait for Prometheus. */
export async function checkSettling(plan: Plan): Promise<Precondition[]> {
  const checks: Precondition[] = [];
  for (const [index, stage] of plan.stages.entries()) {
    if (stage.settle !== undefined || !settles(plan, stage)) continue;
    // The check of the condition reports a Prometheus that does not answer.
    const needed = await settlingOf(plan, stage, lagOf).catch(() => undefined);
    if (needed === undefined || (needed.waitMs === 0 && !needed.problem)) continue;
    const what = `${stageTitle(stage)} settles for ${duration(needed.waitMs)}`;
    checks.push({ what, at: ['stages', index], problem: needed.problem });
  }
  return checks;
}
