import { query, recordingRules } from '../alerts/prometheus.ts';
import { partsOf, type RecordingRule } from '../alerts/promql.ts';
import { rulesFor } from './conditions.ts';
import type { Condition } from './plan.ts';

type Recorded = Pick<RecordingRule, 'record' | 'expr'>;

/**
 * How old the oldest series behind a query, or behind the last evaluation of an alert, is by the clock of Prometheus.
 * Infinite for an alert that cannot see anything; 0 if it is not known.
 */
export async function dataAgeMs({ prometheus, query: promql, alert }: Condition): Promise<number> {
  if (prometheus === undefined) return 0;
  const all = alert === undefined ? undefined : await rulesFor(alert, prometheus);
  const rules = all?.filter(({ name }) => name === alert) ?? [];
  if (rules.some(({ isUnevaluated }) => isUnevaluated)) return Infinity;
  const recorded = await recordingRules(prometheus).catch(() => []);
  const times = await Promise.all([
    sampleTimes(prometheus, promql ?? '', recorded),
    ...rules.map(({ expr = '', evaluatedAt }) =>
      sampleTimes(prometheus, expr, recorded, evaluatedAt),
    ),
  ]);
  const [now] = await valuesOf(prometheus, 'time()');
  const ageMs = (seconds: readonly number[]): number =>
    now === undefined ? 0 : 1000 * (now - Math.min(now, ...seconds));
  const selectors = rules.flatMap(({ expr = '' }) => selectorsOf(expr));
  // A query without samples has no data, but an alert is silent.
  if (times.flat().length > 0 || selectors.length === 0) return ageMs(times.flat());
  return Math.max(
    ageMs(rules.flatMap(({ evaluatedAt }) => evaluatedAt ?? [])),
    await scrapeAgeMs(prometheus, selectors).catch(() => 0),
  );
}

/** When the samples were taken that an expression saw at a time. A recorded series is as old as what its rule saw. */
async function sampleTimes(
  prometheus: string,
  expr: string,
  recorded: readonly Recorded[],
  at?: number,
): Promise<number[]> {
  const times = selectorsOf(expr).map(async (selector) => {
    const own = await valuesOf(prometheus, `min(timestamp(${selector}))`, at);
    const [metric] = selector.split('{');
    const others = recorded.filter(({ record }) => record !== metric);
    const sources = recorded
      .filter(({ record }) => record === metric)
      .map((rule) => sampleTimes(prometheus, rule.expr, others, own[0] ?? at));
    return [...own, ...(await Promise.all(sources)).flat()];
  });
  return (await Promise.all(times)).flat();
}

const selectorsOf = (expr: string): string[] =>
  partsOf(expr).flatMap((part) => (part.kind === 'selector' ? part.expr : []));

/** Reading the condition says why Prometheus does not answer. */
const valuesOf = (prometheus: string, promql: string, at?: number): Promise<readonly number[]> =>
  query(prometheus, promql, at).then(
    ({ values }) => values,
    () => [],
  );

/** A counter of failures may not exist on a healthy cluster, so ask the jobs that had these series lately, or else any job. */
async function scrapeAgeMs(prometheus: string, selectors: readonly string[]): Promise<number> {
  const lately = selectors.map((each) => `last_over_time(${each}[1h])`).join(' or ');
  const own = `up and on (job) (${lately})`;
  const targets = (await query(prometheus, own)).values.length > 0 ? own : 'up';
  const { values } = await query(prometheus, `time() - max(timestamp(up) and (${targets}) == 1)`);
  return 1000 * Math.min(...values);
}
