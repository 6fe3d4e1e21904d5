import { isScalar } from '../alerts/is-scalar.ts';
import { duration } from '../lib/format.ts';
import type { LookBack, Reading } from './conditions.ts';
import { stopReason, united, withReading } from './judge-day.ts';
import { type Condition, conditionTitle } from './plan.ts';
import { gapMemory } from './remember-gaps.ts';
import type { StageContext } from './run-stages.ts';

export const lookEveryMs = 1000;
/** After more time without an answer, drill asks about the past. */
export const looksBackAfterMs = 3000;
/** The usual interval of Prometheus. Between two answers that are this far apart, an alert may come and go. */
export const blindAfterMs = 15_000;
/** On a busy machine, drill may see the end of a break this late. */
const endsWithinMs = 10_000;

/** Records when the hypothesis does not hold, and returns the worst reading of each such condition. */
export async function watchHypothesis(
  context: StageContext,
  signal: AbortSignal,
  sinceMs: number,
): Promise<Wrong[]> {
  const { plan, day, clock } = context;
  const lapses = plan.hypothesis.map(async (condition, index) => {
    let worst: Reading | undefined;
    const earlier = day.hypothesis[index]?.broken.length ?? 0;
    const gaps = gapMemory(condition, context);
    const record: OnReading = (reading, { atMs = clock.nowMs(), endedMs } = {}) => {
      const shown = day.hypothesis[index];
      if (shown)
        day.hypothesis[index] =
          endedMs === undefined
            ? withReading(shown, reading, atMs)
            : {
                ...shown,
                broken: [...shown.broken, { fromMs: endedMs - lookEveryMs, toMs: endedMs }],
              };
      gaps.note(reading, endedMs ?? atMs);
      const isShorter = (reading.pausedMs ?? 0) < (worst?.pausedMs ?? 0);
      if (reading.state === 'broken' ? !isShorter : reading.state === 'no data' && !worst)
        worst = reading;
    };
    await follow(condition, context, signal, sinceMs, record);
    // The last look also covers a pause of writes that has just ended.
    if (worst && condition.check) record(await context.read(condition, clock.nowMs()));
    if (!worst) return [];
    const shown = day.hypothesis[index];
    const own = shown?.broken.slice(earlier) ?? [];
    const brokenMs = own.flatMap(({ fromMs, toMs = clock.nowMs() }) =>
      timesIn(fromMs, toMs - endsWithinMs),
    );
    const sure = await gaps.judge(worst, own.length > 0 ? brokenMs : [sinceMs]);
    if (shown && sure !== worst) {
      const doubtful = united([...(shown.doubtful ?? []), ...own]);
      day.hypothesis[index] = { ...shown, broken: shown.broken.slice(0, earlier), doubtful };
    }
    return [{ ...sure, title: conditionTitle(condition) }];
  });
  return (await Promise.all(lapses)).flat();
}

/** The start and the end of a span, and about every second between them; at most 1,000 steps. */
function timesIn(fromMs: number, toMs: number): number[] {
  const steps = Math.min(1000, Math.ceil((toMs - fromMs) / lookEveryMs));
  if (steps <= 0) return [fromMs];
  return Array.from({ length: steps + 1 }, (_, step) => fromMs + ((toMs - fromMs) * step) / steps);
}

export async function watchStopConditions(
  context: StageContext,
  signal: AbortSignal,
): Promise<void> {
  const { plan, stop, clock } = context;
  const watched = plan.stopConditions.map((condition) =>
    follow(condition, context, signal, clock.nowMs(), (reading) => {
      const reason = stopReason(conditionTitle(condition), reading);
      if (reason !== undefined) stop.abort(reason);
    }),
  );
  await Promise.all(watched);
}

/** By default, a reading holds from now on. With `endedMs`, it is a short break in the past. */
type OnReading = (
  reading: Reading,
  when?: { readonly atMs?: number; readonly endedMs?: number },
) => void;

/**
 * Reads a condition every second, by itself, so that none waits for a slow one. The last look covers the rest. Where
 * there was no data, a second look covers all of the time again; for a stop condition, only the present matters.
 */
async function follow(
  condition: Condition,
  context: StageContext,
  signal: AbortSignal,
  firstMs: number,
  onReading: OnReading,
): Promise<void> {
  const { plan, clock } = context;
  let sinceMs = firstMs;
  let answeredMs = clock.nowMs();
  /** The look back takes time, too, which the next one covers. */
  let coveredMs = answeredMs;
  let looksAgain =
    condition.query !== undefined && plan.hypothesis.includes(condition) && !isPinned(condition);
  for (let isLast = false; !isLast;) {
    isLast = signal.aborted;
    const t = clock.nowMs();
    let fromMs = sinceMs;
    const ask = async (): Promise<Reading> => {
      const reading = await context.read(condition, fromMs);
      if (!plan.hypothesis.includes(condition)) fromMs = clock.nowMs();
      return reading;
    };
    const reading = await readTwice(ask, context);
    const [blindMs, backMs] = [clock.nowMs() - answeredMs, clock.nowMs() - coveredMs];
    coveredMs = clock.nowMs();
    const past =
      condition.prometheus && reading.state !== 'broken'
        ? await missed(condition, blindMs, backMs, context)
        : [];
    looksAgain &&= [...past, reading].every(({ state }) => state !== 'broken');
    for (const each of past) onReading(each, { atMs: answeredMs });
    onReading(reading);
    const found = isLast && looksAgain ? await hidden(condition, firstMs, context) : undefined;
    if (found) onReading(found.reading, found);
    answeredMs = clock.nowMs();
    sinceMs = t;
    if (!isLast) await clock.sleep(lookEveryMs, signal);
  }
}

/** In a look back, `@ start()` and `@ end()` would stay at the present while the rest of the query moves. */
const isPinned = ({ query = '' }: Condition): boolean => /@\s*(?:start|end)\s*\(/i.test(query);

/** What went wrong between two answers. A reading is only about the present. */
async function missed(
  condition: Condition,
  blindMs: number,
  backMs: number,
  context: StageContext,
): Promise<Reading[]> {
  if (backMs <= looksBackAfterMs) return [];
  const unknown = {
    state: 'no data',
    value: `there was no answer for ${duration(blindMs)}`,
  } as const;
  if (blindMs >= blindAfterMs || isPinned(condition)) return [unknown];
  const wrong = await firstWrong(overTime(condition, backMs), context);
  if (wrong === undefined) return [];
  const value = condition.alert ? 'firing' : wrong.value;
  return [wrong.state === 'broken' ? { state: 'broken', value } : unknown];
}

/** A scrape that times out is stored at its end, so the next one may replace its sample before anybody asks. */
async function hidden(
  condition: Condition,
  firstMs: number,
  { clock, read }: StageContext,
): Promise<{ reading: Reading; endedMs: number } | undefined> {
  const brokenSince = async (sinceMs: number) => {
    const backMs = clock.nowMs() - sinceMs;
    const past = backMs < lookEveryMs ? [] : overTime(condition, backMs);
    const readings = await Promise.all(past.map((each) => read(each, clock.nowMs())));
    return readings.find(({ state }) => state === 'broken');
  };
  let [brokenMs, endedMs] = [firstMs, clock.nowMs()];
  const reading = await brokenSince(firstMs);
  if (reading === undefined) return undefined;
  // Shorter looks tell when it ended.
  while (endedMs - brokenMs > lookEveryMs) {
    const middleMs = Math.round((brokenMs + endedMs) / 2);
    if (await brokenSince(middleMs)) brokenMs = middleMs;
    else endedMs = middleMs;
  }
  return { reading, endedMs };
}

/** Conditions that are broken if this one was at some moment of the last `backMs`. */
export function overTime({ alert, ...present }: Condition, backMs: number): LookBack[] {
  const condition = { ...present, isLookBack: true } as const;
  const seconds = Math.floor(backMs / 1000);
  const { query = '' } = condition;
  // Subqueries take only series.
  const series = `${isScalar(query) ? 'vector' : ''}(${query}\n)`;
  if (alert === undefined)
    return ['min', 'max'].map((extreme) => ({
      ...condition,
      query: `${extreme}_over_time(${series}[${seconds}s:1s])`,
    }));
  const firing = `ALERTS{alertname=${JSON.stringify(alert)},alertstate="firing"}`;
  return [
    { ...condition, query: `max_over_time(${firing}[${seconds}s]) or vector(0)`, is: '== 0' },
  ];
}

/** Asks again before it says that there is no data, because one answer can get lost. */
export async function readTwice(
  ask: () => Promise<Reading>,
  { clock, stop }: StageContext,
): Promise<Reading> {
  const reading = await ask();
  if (reading.state !== 'no data') return reading;
  await clock.sleep(lookEveryMs, stop.signal);
  return ask();
}

export type Wrong = Reading & { readonly title: string };

/** The first condition that is broken, or else has no data. `review` may change a reading. */
export async function firstWrong(
  conditions: readonly Condition[],
  context: StageContext,
  review = async (_: Condition, reading: Reading): Promise<Reading> => reading,
): Promise<Wrong | undefined> {
  const ask = (condition: Condition) => context.read(condition, context.clock.nowMs());
  const readings = await Promise.all(
    conditions.map(async (condition) => ({
      title: conditionTitle(condition),
      ...(await review(condition, await readTwice(() => ask(condition), context))),
    })),
  );
  return (
    readings.find(({ state }) => state === 'broken') ??
    readings.find(({ state }) => state === 'no data')
  );
}
