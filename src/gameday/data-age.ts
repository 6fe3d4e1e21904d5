import { alertRules, query, type Recorded, recordingRules } from '../alerts/prometheus.ts';
import { type Delay, delaysOf, rulesBehind } from '../alerts/promql.ts';
import { promDurationMs } from '../alerts/read-rules.ts';
import { rulesFor } from './conditions.ts';
import type { Condition } from './plan.ts';

/** A selector that looks this much further back than another is a baseline, as in `x > y offset 1d`. */
const baselineSeconds = 300;

/**
 * How old the oldest series behind a query, or behind the last evaluation of an alert, is by the clock of Prometheus.
 * Infinite if nothing is scraped for it; 0 if it is not known.
 */
export async function dataAgeMs({
  prometheus,
  query: promql = '',
  alert,
}: Condition): Promise<number> {
  if (prometheus === undefined) return 0;
  const all = alert === undefined ? undefined : await rulesFor(alert, prometheus);
  const rules = all?.filter(({ name }) => name === alert) ?? [];
  if (rules.some(({ isUnevaluated }) => isUnevaluated)) return Infinity;
  const exprs = [promql, ...rules.map(({ expr = '' }) => expr)];
  const recorded = await recordingRules(prometheus, exprs).catch(() => []);
  const [askedAt] = await valuesOf(prometheus, 'time()');
  if (askedAt === undefined) return 0;
  const times = await Promise.all(
    exprs.map((expr, index) =>
      sampleTimes(prometheus, expr, recorded, rules[index - 1]?.evaluatedAt ?? askedAt),
    ),
  );
  const seconds = [...times.flat(), ...rules.flatMap(({ evaluatedAt }) => evaluatedAt ?? [])];
  const [now] = await valuesOf(prometheus, 'time()');
  return now === undefined ? 0 : 1000 * (now - Math.min(now, ...seconds));
}

/** When the samples were taken that an expression saw at a time. A recorded series is as old as what its rule saw. */
async function sampleTimes(
  prometheus: string,
  expr: string,
  recorded: readonly Recorded[],
  evaluatedAt: number,
): Promise<number[]> {
  const reads = withoutBaselines(readsOf(expr, evaluatedAt), recorded);
  const ofSelectors = reads.map(async ({ selector, at }) => {
    if (/^ALERTS\b/.test(selector)) return alertTimes(prometheus, selector, at);
    const own = await valuesOf(prometheus, `min(timestamp(${selector}))`, at);
    const rules = rulesBehind(selector, recorded);
    if (rules.some(({ isUnevaluated }) => isUnevaluated)) return [-Infinity];
    const others = recorded.filter((rule) => !rules.includes(rule));
    const sources = rules.map((rule) =>
      sampleTimes(prometheus, rule.expr, others, Math.min(...own, lastRun(rule, at))),
    );
    const ended = own.length + sources.length === 0 ? await endedAt(prometheus, selector, at) : [];
    return [...own, ...ended, ...(await Promise.all(sources)).flat()];
  });
  const times = (await Promise.all(ofSelectors)).flat();
  if (times.length > 0 || reads.length === 0) return times;
  // A counter of failures may never have existed on a healthy cluster, so every target counts.
  return [await scrapedAt(prometheus, '', Math.min(...reads.map(({ at }) => at)))];
}

interface Read {
  readonly selector: string;
  readonly at: number;
}

/** The newest time at which an expression reads each selector. */
function readsOf(expr: string, evaluatedAt: number): Read[] {
  const all = delaysOf(expr).map(({ selector, delays }) => ({
    selector,
    at: delays.reduce(delayed, evaluatedAt),
  }));
  const bySelector = new Map(
    all.toSorted((a, b) => a.at - b.at).map((read) => [read.selector, read]),
  );
  return [...bySelector.values()];
}

function withoutBaselines(reads: readonly Read[], recorded: readonly Recorded[]): Read[] {
  const newest = Math.max(...reads.map((read) => reachOf(read, recorded)));
  return reads.filter((read) => newest - reachOf(read, recorded) < baselineSeconds);
}

/** The newest time that a read can reflect: the offset of a baseline is often in its recording rule. */
function reachOf({ selector, at }: Read, recorded: readonly Recorded[]): number {
  const rules = rulesBehind(selector, recorded);
  const others = recorded.filter((rule) => !rules.includes(rule));
  const reads = rules.flatMap(({ expr }) => readsOf(expr, at));
  return reads.length === 0 ? at : Math.max(...reads.map((read) => reachOf(read, others)));
}

/** A subquery runs at multiples of its step, by default once a minute. */
function delayed(at: number, delay: Delay): number {
  const text = 'offset' in delay ? delay.offset : delay.step || '1m';
  const seconds = /^(?:\d+(?:ms|[smhdwy]))+$/.test(text)
    ? promDurationMs(text) / 1000
    : Number(text);
  if (!(seconds > 0)) return at;
  return at - ('offset' in delay ? seconds : at % seconds);
}

/** The last evaluation up to a time. A rule may record nothing, so its series cannot tell. */
const lastRun = ({ evaluatedAt, interval }: Recorded, at: number): number =>
  evaluatedAt === undefined || interval === 0
    ? Math.min(at, evaluatedAt ?? at)
    : evaluatedAt - interval * Math.max(0, Math.ceil((evaluatedAt - at) / interval));

/** `ALERTS` may stand for hundreds of rules, so the scrapes before the oldest evaluation count, not the series of each. */
async function alertTimes(prometheus: string, selector: string, at: number): Promise<number[]> {
  const rules = (await alertRules(prometheus).catch(() => undefined)) ?? [];
  const recorded = rules.map(({ name, labels = {}, evaluatedAt = at }) => {
    const fixed = Object.entries(labels).filter(([, value]) => !value.includes('{{'));
    return {
      record: 'ALERTS',
      expr: '',
      labels: { ...Object.fromEntries(fixed), alertname: name },
      evaluatedAt,
    };
  });
  const oldest = Math.min(
    at,
    ...rulesBehind(selector, recorded).map(({ evaluatedAt }) => evaluatedAt),
  );
  return [oldest, await scrapedAt(prometheus, '', oldest)];
}

/** A range such as `[5m]` still has series that have ended. Only a scrape of their jobs shows that they are not just unreachable. */
async function endedAt(prometheus: string, selector: string, at: number): Promise<number[]> {
  const ofJobs = ` and on (job) last_over_time(${selector}[1h])`;
  const had = await valuesOf(prometheus, `count(last_over_time(up[1h])${ofJobs})`, at);
  return had.length === 0 ? [] : [await scrapedAt(prometheus, ofJobs, at)];
}

/** Since when every target that is up has been scraped. */
const scrapedAt = async (prometheus: string, ofJobs: string, at: number): Promise<number> =>
  Math.max(...(await valuesOf(prometheus, `min(timestamp(up) and up == 1${ofJobs})`, at)));

/** Reading the condition says why Prometheus does not answer. */
const valuesOf = (prometheus: string, promql: string, at?: number): Promise<readonly number[]> =>
  query(prometheus, promql, at).then(
    ({ values }) => values,
    () => [],
  );
