import type { Recorded } from '../alerts/prometheus.ts';
import { type Delay, delaysOf, selectorsOf } from '../alerts/promql.ts';
import { promSeconds } from '../alerts/read-rules.ts';
import { rulesBehind } from '../alerts/recording-rule.ts';
import { duration } from '../lib/format.ts';
import { allRules, asRecorded, isAlerts, recordedBehind, rulesFor } from './alert-rules.ts';
import type { Condition } from './plan.ts';
import { queryOffsets } from './query-offsets.ts';
import {
  justBefore,
  ofJobs,
  ofSelector,
  sightedBefore,
  type Sightings,
  type TimesAt,
  valuesOf,
} from './scrape-times.ts';

/** A selector that looks this much further back than another is a baseline, as in `x > y offset 1d`. */
export const baselineSeconds = 300;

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

interface Source {
  readonly prometheus: string;
  readonly askedAt: number;
  readonly sightings: Sightings | undefined;
}

/** What an infinite age means. */
export const nothingScraped = 'Prometheus scrapes nothing for it, or has not evaluated its rule';

/** Why data of this age says nothing about the present. */
export function tooOld(ageMs: number): string {
  if (Number.isNaN(ageMs)) return 'Prometheus does not answer';
  if (ageMs === Infinity) return nothingScraped;
  return `the newest sample of a series is ${duration(ageMs)} old, as the condition reads it`;
}

/**
 * How old the oldest series behind a query, or behind the last evaluation of an alert, is by the clock of Prometheus.
 * Infinite if nothing is scraped for it; NaN if Prometheus does not answer. With `sightings`, a rule counts as having
 * seen only the samples that earlier calls saw before it ran.
 */
export async function dataAgeMs(
  { prometheus, query: promql = '', alert }: Condition,
  sightings?: Sightings,
): Promise<number> {
  if (prometheus === undefined) return 0;
  const asked = askedOf(promql, alert);
  const rules = await rulesOf(prometheus, [asked], alert).catch(() => undefined);
  const [askedAt] = await valuesOf(prometheus, 'time()');
  if (askedAt === undefined || rules === undefined) return NaN;
  const moment = { ranAt: askedAt, at: askedAt };
  const source = { prometheus, askedAt, sightings };
  const own = alert === undefined ? [] : rulesBehind(asked, rules);
  const times = await Promise.all([
    sampleTimes(source, promql, rules, moment),
    ...own.map(async (rule) => {
      if (rule.isUnevaluated) return [-Infinity];
      const run = lastRun(rule, moment);
      return [run.at, ...(await sampleTimes(source, rule.expr, rules, run))];
    }),
  ]);
  const [now = NaN] = await valuesOf(prometheus, 'time()');
  return 1000 * (now - Math.min(now, ...times.flat()));
}

export const askedOf = (promql: string, alert: string | undefined): string =>
  alert === undefined ? promql : `ALERTS{alertname=${JSON.stringify(alert)}}`;

/** The rules behind expressions. An alert rule counts as one that records `ALERTS`. */
export async function rulesOf(
  prometheus: string,
  asked: string[],
  alert?: string,
): Promise<Rule[]> {
  const selectors = asked.flatMap(selectorsOf).filter(isAlerts);
  const all = await (alert === undefined
    ? selectors[0] && allRules(prometheus)
    : rulesFor(alert, prometheus));
  const known = (all || []).map(asRecorded);
  const alerts = [...new Set(selectors.flatMap((selector) => rulesBehind(selector, known)))];
  const exprs = [...asked, ...alerts.map(({ expr }) => expr)];
  const rules = [...alerts, ...(await recordedBehind(prometheus, exprs))];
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
  source: Source,
  expr: string,
  recorded: readonly Rule[],
  moment: Moment,
  isCompared = false,
): Promise<number[]> {
  const { prometheus } = source;
  const reads = withoutBaselines(readsOf(expr, moment), recorded);
  const needsTwo = isCompared || comparesSamples.test(expr);
  const ofSelectors = reads.map(async (read) => {
    const { selector } = read;
    if (isAlerts(selector)) return await alertTimes(source, read, recorded);
    const rules = rulesBehind(selector, recorded);
    if (rules.length === 0)
      return await scrapeTimes(source, read, ofSelector(prometheus, selector, needsTwo), needsTwo);
    if (rules.some(({ isUnevaluated }) => isUnevaluated)) return [-Infinity];
    const own = await valuesOf(prometheus, `min(timestamp(${selector}))`, read.at);
    const others = recorded.filter((rule) => !rules.includes(rule));
    const sources = rules.map((rule) => {
      const last = lastRun(rule, read);
      const run = needsTwo ? lastRun(rule, { ...last, ranAt: justBefore(last.ranAt) }) : last;
      const seen = { ...run, at: Math.min(...own, run.at) };
      return sampleTimes(source, rule.expr, others, seen, needsTwo);
    });
    return [...own, ...(await Promise.all(sources)).flat()];
  });
  const times = (await Promise.all(ofSelectors)).flat();
  if (times.length === 0 && reads.length > 0) return [-Infinity];
  // An offset may reach back to before the first scrape.
  return [...times, ...reads.map(({ at }) => at)];
}

const comparesSamples = /\b(?:i?rate|increase|i?delta|deriv|predict_linear|changes|resets)\s*\(/;

/** `ALERTS` may stand for hundreds of rules, so the scrapes of their jobs count, not the series of each. */
async function alertTimes(source: Source, read: Read, recorded: readonly Rule[]) {
  const scraped = scrapedReads(read, recorded);
  const [at, ranAt] = [scraped.map((each) => each.at), scraped.map((each) => each.ranAt)];
  const oldest = { ...read, at: Math.min(...at), ranAt: Math.min(...ranAt) };
  if (oldest.at === -Infinity) return [oldest.at];
  const needsTwo = recorded.some(({ expr }) => comparesSamples.test(expr));
  const selectors = scraped.map(({ selector }) => selector);
  const jobs = ofJobs(source.prometheus, selectors, needsTwo);
  return [oldest.at, ...(await scrapeTimes(source, oldest, jobs, needsTwo))];
}

async function scrapeTimes(
  { prometheus, askedAt, sightings }: Source,
  { selector, at, ranAt }: Read,
  timesAt: TimesAt,
  needsTwo: boolean,
): Promise<number[]> {
  const times = await timesAt(at);
  if (sightings === undefined || ranAt >= askedAt) return times;
  const series = `${selector} ${needsTwo}`;
  const sightedAt = await sightedBefore(ranAt, { prometheus, sightings }, series, timesAt);
  return times.length === 0 ? [] : [...times, sightedAt];
}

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

/** The times at which an expression reads its selectors. */
function readsOf(expr: string, { ranAt, at }: Moment): Read[] {
  const all = delaysOf(expr).map(({ selector, delays }) => ({
    selector,
    ranAt,
    at: delays.reduce(delayed, at),
  }));
  return [...new Map(all.map((read) => [`${read.at} ${read.selector}`, read])).values()];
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

/** A subquery runs at multiples of its step, by default once a minute. `rate` of it needs two steps. */
function delayed(at: number, delay: Delay): number {
  const seconds = promSeconds('offset' in delay ? delay.offset : delay.step || '1m');
  if (!(seconds > 0)) return at;
  if ('offset' in delay) return at - seconds;
  return at - (at % seconds) - (comparesSamples.test(`${delay.readBy}(`) ? seconds : 0);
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
