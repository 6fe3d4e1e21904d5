import { metricOf, nodes, parse, selectorsOf } from '../alerts/promql.ts';
import { judgeQuery, type Reading } from './conditions.ts';
import { baselineSeconds } from './data-age.ts';
import { united } from './judge-day.ts';
import type { Condition } from './plan.ts';
import type { StageContext } from './run-stages.ts';
import type { Span } from './scrape-gap.ts';

/** drill reads a condition every second, and twice if it has no data. */
const readsWithinMs = 3000;
/** A break shows gaps of a single scrape, which the usual steps may miss in a long stage. */
export const fineSteps = 3600;

/**
 * Makes a broken reading doubtful if gaps in the scrapes may explain each time at which it was broken. Skipped scrapes
 * make counters look frozen, and failed scrapes make series disappear.
 */
export async function unlessBlind<Read extends Reading>(
  condition: Condition,
  reading: Read,
  brokenMs: readonly number[],
  context: StageContext,
): Promise<Read> {
  const { plan, day, clock, rangeMs, lagMs, lingersMs, offsetsMs, scrapeGap } = context;
  if (reading.state !== 'broken' || !condition.prometheus || ignoresGaps(condition)) return reading;
  // Shorter offsets are part of the lag.
  const baselinesMs = (await offsetsMs(condition)).filter(
    (ms) => ms >= 1000 * baselineSeconds && isRecent(ms),
  );
  const shiftsMs = [0, ...baselinesMs];
  const reachMs = (await rangeMs(condition)) + (await lagMs(condition)) + readsWithinMs;
  const lingerMs = await lingersMs(condition);
  const {
    broken = [],
    doubtful = [],
    missing = [],
  } = day.hypothesis[plan.hypothesis.indexOf(condition)] ?? {};
  const lapses = united([...broken, ...doubtful, ...missing]);
  const lapseAt = (ms: number) =>
    lapses.find(({ fromMs, toMs = Infinity }) => fromMs <= ms && ms <= toMs);
  /** The earliest time of a gap that explains a break. It lingers only if the condition has not held since. */
  const earliestMs = (ms: number): number =>
    Math.max(lapseAt(ms)?.fromMs ?? ms, ms - lingerMs) - reachMs;
  // A long gap shows only from its beginning, because series tell which targets count.
  const firstMs = Math.min(...brokenMs);
  const sinceMs = earliestMs(lapseAt(firstMs)?.fromMs ?? firstMs) - Math.max(...shiftsMs);
  const askedMs = clock.nowMs();
  const gap = await scrapeGap(condition, askedMs - sinceMs, true, fineSteps);
  if (gap === undefined) return reading;
  const { unreached = [], untried = [] } = gap;
  const causes = (await looksBack(condition, context)) ? [...unreached, ...untried] : unreached;
  // A baseline reads each gap a second time, later by its offset. The latest cause is named.
  const spans = shiftsMs
    .flatMap((ms) => shifted(causes, askedMs + ms))
    .toSorted((one, other) => other.toMs - one.toMs);
  const causeAt = (ms: number): Span | undefined => {
    const [afterMs, endMs] = [earliestMs(ms), lapseAt(ms)?.toMs ?? Infinity];
    return spans.find(
      ({ fromMs, toMs, leadMs = 0 }) =>
        afterMs <= toMs && fromMs <= Math.min(ms + leadMs + readsWithinMs, endMs),
    );
  };
  const text = causeAt(Math.max(...brokenMs))?.text ?? gap.text;
  return brokenMs.every(causeAt)
    ? { ...reading, state: 'no data', isDoubtful: true, value: `${reading.value}; ${text}` }
    : reading;
}

export const shifted = (spans: readonly Span[], byMs: number): Span[] =>
  spans.map((span) => ({ ...span, fromMs: span.fromMs + byMs, toMs: span.toMs + byMs }));

/** Gaps count for offsets of up to an hour: a question about a day or a week is too coarse to date them. */
export const isRecent = (offsetMs: number): boolean => offsetMs <= 3_600_000;

/** Whether the value of a condition changes merely because its samples get old. */
export const looksBack = async (
  condition: Condition,
  { rangeMs, comparesTimes }: Pick<StageContext, 'rangeMs' | 'comparesTimes'>,
): Promise<boolean> => (await rangeMs(condition)) > 0 || (await comparesTimes(condition));

/** Whether missing samples cannot break a condition: it limits counted events or the highest sample, or the lowest one. */
function ignoresGaps({ query, is }: Condition): boolean {
  // By convention, a recorded series has a colon. A gap may reset it, as with `or vector(0)`.
  if (!query || !is || selectorsOf(query).some((selector) => metricOf(selector).includes(':')))
    return false;
  const textsOf = (...kinds: string[]): string[] =>
    nodes(parse(query)).flatMap(({ name, from, to }) =>
      kinds.includes(name) ? query.slice(from, to) : [],
    );
  const steps = textsOf('FunctionIdentifier', 'BinaryExpr', 'UnaryExpr', 'SubqueryExpr');
  const holdsAt = (value: number) =>
    judgeQuery({ values: [value], warnings: [] }, is).state === 'holds';
  const picks = (extreme: string): boolean =>
    [...steps, ...textsOf('AggregateOp')].every((step) =>
      [extreme, `${extreme}_over_time`].includes(step),
    );
  const countsEvents = /^(?:rate|increase|changes|resets)$/.test(steps.join());
  const [allowsLow, allowsHigh] = [holdsAt(-Infinity), holdsAt(Infinity)];
  if (allowsHigh) return !allowsLow && picks('min');
  return (countsEvents && holdsAt(0)) || (allowsLow && picks('max'));
}

/** The same for the expression of an alert, such as `increase(x[1m]) > 0`. */
export function needsSamples(expr: string): boolean {
  const [, query, limit] = /^(.+) >=? ([\d.e+]+)$/s.exec(expr) ?? [];
  return query !== undefined && ignoresGaps({ query, is: `<= ${limit}` });
}
