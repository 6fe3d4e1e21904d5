import { aborted } from '../lib/wait.ts';
import type { StageContext } from './context.ts';
import { asksPrometheus, type Condition, conditionTitle } from './plan.ts';
import type { Blindness, Reading } from './reading.ts';

export const lookEveryMs = 1000;

/** Reads a condition since `fromMs`. Asks again before it says that there is no data, because one answer can get lost. */
export async function readSince(
  { plan, stop, clock, read }: StageContext,
  condition: Condition,
  fromMs = clock.nowMs(),
): Promise<Reading> {
  const reading = await read(condition, { fromMs, toMs: clock.nowMs() });
  if (reading.state !== 'no data') return reading;
  const againMs = clock.nowMs();
  await clock.sleep(lookEveryMs, stop.signal);
  // A stall of this machine leaves a pause of writes unexplained for good, which is no reason to stop.
  const forgetsStall = !asksPrometheus(condition) && plan.stopConditions.includes(condition);
  return read(condition, { fromMs: forgetsStall ? againMs : fromMs, toMs: clock.nowMs() });
}

/** The first condition that is broken now, or else has no data. */
export async function firstUnmet(
  context: StageContext,
  conditions: readonly Condition[],
): Promise<(Reading & { readonly title: string }) | undefined> {
  const readings = await Promise.all(
    conditions.map(async (condition) => ({
      title: conditionTitle(condition),
      ...(await readSince(context, condition)),
    })),
  );
  return (
    readings.find(({ state }) => state === 'broken') ??
    readings.find(({ state }) => state === 'no data')
  );
}

/** Why a condition may have missed something since `fromMs`. A day that is stopped does not wait for the answer. */
export async function blindSince(
  { stop, clock, wasBlind }: StageContext,
  condition: Condition,
  fromMs: number,
): Promise<Blindness | undefined> {
  if (!asksPrometheus(condition) || stop.signal.aborted) return undefined;
  const ask = () => wasBlind(condition, { fromMs, toMs: clock.nowMs() });
  const askTwice = async () => {
    const blindness = await ask();
    return blindness?.code === 'no-answer' ? ask() : blindness;
  };
  return Promise.race([askTwice(), aborted(stop.signal).then(() => undefined)]);
}
