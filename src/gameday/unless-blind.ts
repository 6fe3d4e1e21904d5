import { nodes, parse } from '../alerts/promql.ts';
import { judgeQuery, type Reading } from './conditions.ts';
import type { Condition } from './plan.ts';
import type { StageContext } from './run-stages.ts';

/** drill reads a condition every second, and twice if it has no data. */
const readsWithinMs = 3000;

/** A time in which a condition was broken; without an end if it still is. */
interface Break {
  readonly fromMs: number;
  readonly toMs?: number | undefined;
}

/**
 * Turns a broken reading into missing data if gaps in the scrapes may explain all its `breaks`. While Prometheus does
 * not look, counters seem to stand still. While it reaches no target, their series are also gone.
 */
export async function unlessBlind<Read extends Reading>(
  condition: Condition,
  reading: Read,
  breaks: readonly Break[],
  context: StageContext,
): Promise<Read> {
  const { clock, rangeMs, dataAgeMs, scrapeGap } = context;
  if (reading.state !== 'broken' || !condition.prometheus || limitsEvents(condition))
    return reading;
  // Rules and offsets make a value older than the question.
  const ageMs = await dataAgeMs(condition);
  const reachMs = (await rangeMs(condition)) + (Number.isFinite(ageMs) ? ageMs : 0) + readsWithinMs;
  const askedMs = clock.nowMs();
  const firstMs = Math.min(...breaks.map(({ fromMs }) => fromMs));
  const gap = await scrapeGap(condition, askedMs - firstMs + reachMs, true);
  if (gap === undefined) return reading;
  const meetsGap = ({ fromMs, toMs = Infinity }: Break) =>
    gap.unreached?.some(
      (time) =>
        askedMs + time.toMs >= fromMs - reachMs && askedMs + time.fromMs <= toMs + readsWithinMs,
    );
  const isExplained =
    breaks.every(meetsGap) || (gap.kind === 'blind' && (await looksBack(condition, context)));
  return isExplained
    ? { ...reading, state: 'no data', value: `${reading.value}, but ${gap.text}` }
    : reading;
}

/** Whether the value of a condition changes merely because its samples get old. */
export const looksBack = async (
  condition: Condition,
  { rangeMs, comparesTimes }: Pick<StageContext, 'rangeMs' | 'comparesTimes'>,
): Promise<boolean> => (await rangeMs(condition)) > 0 || (await comparesTimes(condition));

/** Whether a condition is an upper limit on counted events. Missing samples cannot break it. */
function limitsEvents({ query, is }: Condition): boolean {
  if (query === undefined || is === undefined) return false;
  const names = nodes(parse(query)).flatMap(({ name, from, to }) =>
    ['FunctionIdentifier', 'BinaryExpr', 'UnaryExpr', 'SubqueryExpr'].includes(name)
      ? query.slice(from, to)
      : [],
  );
  return (
    names.length === 1 &&
    names.every((name) => ['rate', 'increase', 'changes', 'resets'].includes(name)) &&
    judgeQuery({ values: [0], warnings: [] }, is).state === 'holds'
  );
}
