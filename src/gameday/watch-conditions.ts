import { lookEveryMs, readSince } from './ask.ts';
import type { StageContext } from './context.ts';
import type { Day } from './day.ts';
import { asksPrometheus, type Condition, conditionTitle } from './plan.ts';
import type { Reading } from './reading.ts';

/** Stops the day as soon as a stop condition does not hold. Without data nobody would notice harm. */
export async function watchStopConditions(context: StageContext, end: AbortSignal): Promise<void> {
  const { plan, stop, clock } = context;
  const watch = async (condition: Condition): Promise<void> => {
    for await (const { state, value } of readings(context, condition, clock.nowMs(), end))
      if (state !== 'holds') stop.abort(`Stop condition: ${conditionTitle(condition)} (${value})`);
  };
  await Promise.all(plan.stopConditions.map(watch));
}

/** Records in the day when the hypothesis does not hold. Returns the worst reading of each condition. */
export function watchHypothesis(
  context: StageContext,
  fromMs: number,
  end: AbortSignal,
): Promise<Reading[]> {
  const { plan, day, clock } = context;
  const watch = async (condition: Condition, index: number): Promise<Reading> => {
    let worst: Reading = { state: 'holds', value: '' };
    let latest: Reading = worst;
    const record = (reading: Reading): void => {
      const shown = day.hypothesis[index];
      if (shown) day.hypothesis[index] = withReading(shown, reading, clock.nowMs());
      if (isWorse(reading, worst)) worst = reading;
      latest = reading;
    };
    for await (const reading of readings(context, condition, fromMs, end)) record(reading);
    // A slow scrape is stored late, so the next one may replace its sample before anybody asks.
    if (asksPrometheus(condition) && worst.state !== 'broken')
      record(await readSince(context, condition, fromMs));
    if (latest.over) record(await readSince(context, condition));
    return worst;
  };
  return Promise.all(plan.hypothesis.map(watch));
}

/** A reading, and when drill asked for it and got it. */
export type Look = Reading & { readonly askedMs: number; readonly answeredMs: number };

/** Reads a condition every second, and once more after `end`. Each reading covers the time since the one before. */
export async function* readings(
  context: StageContext,
  condition: Condition,
  fromMs: number,
  end: AbortSignal,
): AsyncGenerator<Look> {
  const { clock } = context;
  for (let sinceMs = fromMs, isLast = false; !isLast;) {
    isLast = end.aborted;
    const askedMs = clock.nowMs();
    const reading = await readSince(context, condition, sinceMs);
    yield { ...reading, askedMs, answeredMs: clock.nowMs() };
    sinceMs = askedMs;
    await clock.sleep(lookEveryMs, end);
  }
}

function isWorse(reading: Reading, than: Reading): boolean {
  if (reading.state === 'broken') return (reading.pausedMs ?? 0) >= (than.pausedMs ?? 0);
  return reading.state === 'no data' && than.state === 'holds';
}

type Shown = Day['hypothesis'][number];
type Spans = Shown['broken'];

/** Adds what a condition of the hypothesis says at `t`. Exported for its test. */
export function withReading(shown: Shown, { state, value, over }: Reading, t: number): Shown {
  return {
    ...shown,
    state,
    value,
    broken: over ? withSpan(shown.broken, over) : switched(shown.broken, state === 'broken', t),
    missing: switched(shown.missing, state === 'no data', t),
  };
}

/** Opens a span at `t`, or closes the last one. */
function switched(spans: Spans, isOpen: boolean, t: number): Spans {
  const last = spans.at(-1);
  if (last === undefined || last.toMs !== undefined)
    return isOpen ? [...spans, { fromMs: t }] : spans;
  return isOpen ? spans : [...spans.slice(0, -1), { ...last, toMs: t }];
}

/** An earlier reading may have seen the beginning of the same break. */
function withSpan(spans: Spans, { fromMs, toMs }: NonNullable<Reading['over']>): Spans {
  const last = spans.at(-1);
  if (last === undefined || (last.toMs ?? Infinity) < fromMs) return [...spans, { fromMs, toMs }];
  return [...spans.slice(0, -1), { fromMs: Math.min(fromMs, last.fromMs), toMs }];
}
