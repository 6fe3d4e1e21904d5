import { query, recordingRules } from '../alerts/prometheus.ts';
import { partsOf, type RecordingRule } from '../alerts/promql.ts';
import { rulesFor } from './conditions.ts';
import type { Condition } from './plan.ts';

export type Recorded = Pick<RecordingRule, 'record' | 'expr'>;

/**
 * How old the oldest series behind a query, or behind the last evaluation of an alert, is by the clock of Prometheus.
 * Infinite if nothing is scraped for it; 0 if it is not known.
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
  const seconds = [...times.flat(), ...rules.flatMap(({ evaluatedAt }) => evaluatedAt ?? [])];
  // A counter of failures may never have existed on a healthy cluster, so any scrape counts.
  if (times.flat().length === 0 && rules.some(({ expr = '' }) => selectorsOf(expr).length > 0))
    seconds.push(await scrapedAt(prometheus, ''));
  const [now] = await valuesOf(prometheus, 'time()');
  return now === undefined ? 0 : 1000 * (now - Math.min(now, ...seconds));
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
    const ended = own.length + sources.length === 0 ? await endedAt(prometheus, selector, at) : [];
    return [...own, ...ended, ...(await Promise.all(sources)).flat()];
  });
  return (await Promise.all(times)).flat();
}

/** A range such as `[5m]` still has series that have ended. Only a scrape of their jobs shows that they are not just unreachable. */
async function endedAt(prometheus: string, selector: string, at?: number): Promise<number[]> {
  const ofJobs = ` and on (job) last_over_time(${selector}[1h])`;
  const had = await valuesOf(prometheus, `count(last_over_time(up[1h])${ofJobs})`, at);
  return had.length === 0 ? [] : [await scrapedAt(prometheus, ofJobs, at)];
}

/** The time of the last successful scrape. */
const scrapedAt = async (prometheus: string, ofJobs: string, at?: number): Promise<number> =>
  Math.max(...(await valuesOf(prometheus, `max(timestamp(up) and up == 1${ofJobs})`, at)));

export const selectorsOf = (expr: string): string[] =>
  partsOf(expr).flatMap((part) => (part.kind === 'selector' ? part.expr : []));

/** Reading the condition says why Prometheus does not answer. */
const valuesOf = (prometheus: string, promql: string, at?: number): Promise<readonly number[]> =>
  query(prometheus, promql, at).then(
    ({ values }) => values,
    () => [],
  );
