import { matcherText } from '../alerts/matcher.ts';
import { alertRules, query, type Recorded, recordingRules } from '../alerts/prometheus.ts';
import { type Delay, delaysOf, matchersOf, metricOf, selectorsOf } from '../alerts/promql.ts';
import { promSeconds } from '../alerts/read-rules.ts';
import { rulesBehind } from '../alerts/recording-rule.ts';
import { asRecorded, isAlerts, rulesFor } from './alert-rules.ts';
import type { Condition } from './plan.ts';
import { queryOffsets } from './query-offsets.ts';

/** A selector that looks this much further back than another is a baseline, as in `x > y offset 1d`. */
const baselineSeconds = 300;

/** `offset` is the `query_offset` of its group, in seconds. */
type Rule = Recorded & { readonly offset: number };

/** An evaluation: when it ran, and the time that it asked about. */
interface Moment {
  readonly ranAt: number;
  readonly at: number;
}

interface Read extends Moment {
  readonly selector: string;
}

/** What an infinite age means. */
export const nothingScraped = 'Prometheus scrapes nothing for it, or has not evaluated its rule';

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
  const asked = alert === undefined ? promql : `ALERTS{alertname=${JSON.stringify(alert)}}`;
  const rules = await rulesOf(prometheus, [asked], alert);
  const [askedAt] = await valuesOf(prometheus, 'time()');
  if (askedAt === undefined) return 0;
  const moment = { ranAt: askedAt, at: askedAt };
  const own = alert === undefined ? [] : rulesBehind(asked, rules);
  const times = await Promise.all([
    sampleTimes(prometheus, promql, rules, moment),
    ...own.map(async (rule) => {
      if (rule.isUnevaluated) return [-Infinity];
      const run = lastRun(rule, moment);
      return [run.at, ...(await sampleTimes(prometheus, rule.expr, rules, run))];
    }),
  ]);
  const [now] = await valuesOf(prometheus, 'time()');
  return now === undefined ? 0 : 1000 * (now - Math.min(now, ...times.flat()));
}

/** The rules behind expressions. An alert rule counts as one that records `ALERTS`. */
async function rulesOf(prometheus: string, asked: string[], alert?: string): Promise<Rule[]> {
  const selectors = asked.flatMap(selectorsOf).filter(isAlerts);
  const all = await (alert === undefined
    ? selectors[0] && alertRules(prometheus).catch(() => undefined)
    : rulesFor(alert, prometheus));
  const known = (all || []).map(asRecorded);
  const alerts = [...new Set(selectors.flatMap((selector) => rulesBehind(selector, known)))];
  const exprs = [...asked, ...alerts.map(({ expr }) => expr)];
  const rules = [...alerts, ...(await recordingRules(prometheus, exprs).catch(() => []))];
  // A rule may read other alerts.
  const more = rules
    .flatMap(({ expr }) => selectorsOf(expr))
    .filter((selector) => isAlerts(selector) && !asked.includes(selector));
  if (more.length > 0) return rulesOf(prometheus, [...asked, ...more]);
  const offsetOf = await queryOffsets(
    prometheus,
    rules.map(({ group }) => group),
  );
  return rules.map((rule) => ({ ...rule, offset: offsetOf(rule.group) }));
}

/** When the samples were taken that an expression saw. A recorded series is as old as what its rule saw. */
async function sampleTimes(
  prometheus: string,
  expr: string,
  recorded: readonly Rule[],
  moment: Moment,
  isCompared = false,
): Promise<number[]> {
  const reads = withoutBaselines(readsOf(expr, moment), recorded);
  const needsTwo = isCompared || comparesSamples.test(expr);
  const ofSelectors = reads.map(async (read) => {
    const { selector } = read;
    if (isAlerts(selector)) {
      // It may stand for hundreds of rules, so the scrapes of their jobs count, not the series of each.
      const scraped = scrapedReads(read, recorded);
      const oldest = oldestOf(scraped);
      if (oldest === -Infinity) return [oldest];
      const last = await jobsScrapedAt(prometheus, scraped);
      if (last === -Infinity || !recorded.some((rule) => comparesSamples.test(rule.expr)))
        return [oldest, last];
      // Any of its counters may have begun with the last scrape.
      const earlier = scraped.map((each) => ({ ...each, at: justBefore(last) }));
      return [oldest, await jobsScrapedAt(prometheus, earlier)];
    }
    const rules = rulesBehind(selector, recorded);
    const at = rules.length === 0 ? await storedUntil(prometheus, [read]) : read.at;
    const own = await valuesOf(prometheus, `min(timestamp(${selector}))`, at);
    if (rules.some(({ isUnevaluated }) => isUnevaluated)) return [-Infinity];
    const others = recorded.filter((rule) => !rules.includes(rule));
    const sources = rules.map((rule) => {
      const run = lastRun(rule, read);
      const seen = { ...run, at: Math.min(...own, run.at) };
      return sampleTimes(prometheus, rule.expr, others, seen, needsTwo);
    });
    const young = needsTwo ? await beforeFirstSample(prometheus, { ...read, at }) : [];
    const targets =
      rules.length > 0 ? [] : await targetsScrapedAt(prometheus, { ...read, at }, own.length > 0);
    return [...own, ...young, ...targets, ...(await Promise.all(sources)).flat()];
  });
  const times = (await Promise.all(ofSelectors)).flat();
  return times.length > 0 || reads.length === 0 ? times : [-Infinity];
}

const comparesSamples = /\b(?:i?rate|increase|i?delta|deriv|predict_linear|changes|resets)\s*\(/;

/** A counter of errors begins with the first error, and `rate` sees it only from its second sample on. */
async function beforeFirstSample(prometheus: string, read: Read): Promise<number[]> {
  const { selector, at } = read;
  const single = `min(timestamp(${selector}) and count_over_time(${selector}[10m]) == 1)`;
  const [first] = await valuesOf(prometheus, single, at);
  return first === undefined
    ? []
    : [await jobsScrapedAt(prometheus, [{ ...read, at: justBefore(first) }])];
}

const justBefore = (seconds: number): number => seconds - 0.001;

/** A read, with those of its rules in place of one of a recorded series. */
function scrapedReads(read: Read, recorded: readonly Rule[]): Read[] {
  const rules = rulesBehind(read.selector, recorded);
  if (rules.length === 0) return [read];
  const others = recorded.filter((rule) => !rules.includes(rule));
  return rules.flatMap((rule) => {
    if (rule.isUnevaluated) return { ...read, at: -Infinity };
    const run = lastRun(rule, read);
    const reads = withoutBaselines(readsOf(rule.expr, run), others);
    return reads.length === 0
      ? { ...read, ...run }
      : reads.flatMap((each) => scrapedReads(each, others));
  });
}

const oldestOf = (reads: readonly Read[]): number => Math.min(...reads.map(({ at }) => at));

/** The newest time at which an expression reads each selector. */
function readsOf(expr: string, { ranAt, at }: Moment): Read[] {
  const all = delaysOf(expr).map(({ selector, delays }) => ({
    selector,
    ranAt,
    at: delays.reduce(delayed, at),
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
function reachOf(read: Read, recorded: readonly Recorded[]): number {
  const rules = rulesBehind(read.selector, recorded);
  const others = recorded.filter((rule) => !rules.includes(rule));
  const reads = rules.flatMap(({ expr }) => readsOf(expr, read));
  return reads.length === 0 ? read.at : Math.max(...reads.map((each) => reachOf(each, others)));
}

/** A subquery runs at multiples of its step, by default once a minute. */
function delayed(at: number, delay: Delay): number {
  const seconds = promSeconds('offset' in delay ? delay.offset : delay.step || '1m');
  if (!(seconds > 0)) return at;
  return at - ('offset' in delay ? seconds : at % seconds);
}

/** The last evaluation whose result a reader saw. A rule may record nothing, so its series cannot tell. */
function lastRun({ evaluatedAt, interval, offset }: Rule, reader: Moment): Moment {
  const latest = Math.min(reader.ranAt, reader.at + offset);
  const ranAt =
    evaluatedAt === undefined || interval === 0
      ? Math.min(latest, evaluatedAt ?? latest)
      : evaluatedAt - interval * Math.max(0, Math.ceil((evaluatedAt - latest) / interval));
  return { ranAt, at: ranAt - offset };
}

const jobsScrapedAt = async (prometheus: string, reads: readonly Read[]): Promise<number> =>
  scrapedAt(prometheus, ofJobsIn(reads), await storedUntil(prometheus, reads));

/** A sample has the time at which its scrape began, but a rule that ran before the scrape ended did not see it. */
async function storedUntil(prometheus: string, reads: readonly Read[]): Promise<number> {
  const [at, ranAt] = [oldestOf(reads), Math.min(...reads.map((read) => read.ranAt))];
  const began = 'timestamp(scrape_duration_seconds)';
  const running = `min(${began} and ${began} + scrape_duration_seconds > ${ranAt}${ofJobsIn(reads)})`;
  return Math.min(at, ...(await valuesOf(prometheus, running, at)).map(justBefore));
}

/** Any target may have the series of a selector that names no job, or a job that is federated or pushed. */
function ofJobsIn(reads: readonly Read[]): string {
  const jobs = reads.map(({ selector }) => jobOf(selector));
  const targets = [...new Set(jobs)].map((job) => `up{${job}} or (up unless on () up{${job}})`);
  return jobs.includes('') ? '' : ` and (${targets.join(' or ')})`;
}

const jobOf = (selector: string): string =>
  matchersOf(selector)
    .filter(({ label }) => label === 'job')
    .map(matcherText)
    .join(',');

/** When the targets were scraped that may have a series at their next scrape. A job that is pushed has no targets. */
async function targetsScrapedAt(
  prometheus: string,
  read: Read,
  hasSeries: boolean,
): Promise<number[]> {
  const { selector, at } = read;
  const [job, metric] = [jobOf(selector), metricOf(selector)];
  if (hasSeries) {
    const like = metric ? `{__name__=${JSON.stringify(metric)}}` : selector;
    const peers = job ? ` and up{${job}}` : ` and on (job) ${like}`;
    return [await scrapedAt(prometheus, peers, at)].filter(Number.isFinite);
  }
  // A range such as `[5m]` still has series that have ended. Only a scrape of their jobs shows that they are not just unreachable.
  const ofJobs = ` and on (job) last_over_time(${selector}[1h])`;
  const had = await valuesOf(prometheus, `count(last_over_time(up[1h])${ofJobs})`, at);
  // A counter of failures may never have existed on a healthy cluster.
  const any = [await scrapedAt(prometheus, ofJobsIn([read]), at)].filter(Number.isFinite);
  return had.length === 0 ? any : [...any, await scrapedAt(prometheus, ofJobs, at)];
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
