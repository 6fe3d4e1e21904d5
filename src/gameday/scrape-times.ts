import { matcherText } from '../alerts/matcher.ts';
import { query } from '../alerts/prometheus.ts';
import { matchersOf, metricOf } from '../alerts/promql.ts';

/** Tells when the samples were taken that a query for the time `at` sees. Times are seconds on the clock of Prometheus. */
export type TimesAt = (at: number) => Promise<number[]>;

/** Prometheus answers with a sample for this long. */
const lookbackSeconds = 300;

export const justBefore = (seconds: number): number => seconds - 0.001;

/** The series of a selector, and the targets that may have one at their next scrape. A job that is pushed has no targets. */
export const ofSelector =
  (prometheus: string, selector: string, needsTwo: boolean): TimesAt =>
  async (at) => {
    const scrapedAt = (which: string) => targetsScrapedAt(prometheus, which, at);
    const own = await valuesOf(prometheus, `min(timestamp(${selector}))`, at);
    const [job, metric] = [jobOf(selector), metricOf(selector)];
    const like = metric ? `{__name__=${JSON.stringify(metric)}}` : selector;
    const peers = await scrapedAt(job ? ` and up{${job}}` : ` and on (job) ${like}`);
    if (own.length > 0) {
      const times = [...own, peers].filter(Number.isFinite);
      return needsTwo ? await before(times, ofSelector(prometheus, selector, false)) : times;
    }
    if (await areAllDown(prometheus, selector, at)) return [-Infinity];
    // A counter of failures may never have existed on a healthy cluster.
    const any = [peers > 0 ? peers : await scrapedAt(ofJobsIn([selector]))].filter(Number.isFinite);
    // A range such as `[5m]` still has series that have ended. Only a scrape of their jobs shows that they are not just unreachable.
    const theirs = ` and on (job) last_over_time(${selector}[1h])`;
    const had = await valuesOf(prometheus, `count(last_over_time(up[1h])${theirs})`, at);
    return had.length === 0 ? any : [...any, await scrapedAt(theirs)];
  };

/** Whether every target that a selector matches is down: one job may scrape several clusters. Labels that no target has are ignored. */
async function areAllDown(prometheus: string, selector: string, at: number): Promise<boolean> {
  const matchers = matchersOf(selector);
  if (matchers.every(({ label }) => label === 'job')) return false;
  const named = matchers.map((matcher) => `(${targetsWith(matcherText(matcher))})`);
  const [best] = await valuesOf(prometheus, `max(${named.join(' and ')})`, at);
  return best === 0;
}

/** All targets, if none has these labels. */
const targetsWith = (labels: string): string => `up{${labels}} or (up unless on () up{${labels}})`;

/** The targets of the jobs that selectors name. Two scrapes of a slow one would take longer than a day waits. */
export const ofJobs =
  (prometheus: string, selectors: readonly string[], needsTwo: boolean): TimesAt =>
  async (at) => {
    const all = ofJobsIn(selectors);
    const last = await targetsScrapedAt(prometheus, all, at);
    if (!needsTwo) return [last];
    const ofFrequent: TimesAt = async (when) =>
      [await targetsScrapedAt(prometheus, `${all} and count_over_time(up[5m]) > 2`, when)].filter(
        Number.isFinite,
      );
    return [last, ...(await before(await ofFrequent(at), ofFrequent))];
  };

/** The scrapes before those at `times`. A counter of errors may begin with any scrape, and `rate` sees it only from the next one on. */
async function before(times: readonly number[], timesAt: TimesAt): Promise<number[]> {
  if (times.length === 0) return [];
  const last = Math.min(...times);
  const earlier = await timesAt(justBefore(last));
  return [Math.max(last - lookbackSeconds, earlier.length > 0 ? Math.min(...earlier) : 0)];
}

/** By series: how new their samples were each time that drill asked. */
export type Sightings = Map<string, readonly { askedAt: number; sampledAt: number }[]>;

/**
 * How new the samples were that drill itself had seen when a rule ran, and adds what it sees now. A sample that is slowly
 * scraped, federated or pushed is stored later than its time says, so no query can tell afterwards whether the rule saw it.
 */
export async function sightedBefore(
  ranAt: number,
  { prometheus, sightings }: { readonly prometheus: string; readonly sightings: Sightings },
  series: string,
  timesAt: TimesAt,
): Promise<number> {
  const key = `${prometheus} ${series}`;
  const [beganAt] = await valuesOf(prometheus, 'time()');
  const times = beganAt === undefined ? [-Infinity] : await timesAt(beganAt);
  const [askedAt = Infinity] = await valuesOf(prometheus, 'time()');
  const recent = (sightings.get(key) ?? []).filter(
    (each) => each.askedAt > ranAt - 2 * lookbackSeconds,
  );
  sightings.set(key, [...recent, { askedAt, sampledAt: Math.min(...times) }]);
  const last = recent.findLast((each) => each.askedAt <= ranAt);
  return Math.max(ranAt - lookbackSeconds, last?.sampledAt ?? 0);
}

/** Any target may have the series of a selector that names no job, or a job that is federated or pushed. */
function ofJobsIn(selectors: readonly string[]): string {
  const jobs = selectors.map(jobOf);
  const targets = [...new Set(jobs)].map(targetsWith);
  return jobs.includes('') ? '' : ` and (${targets.join(' or ')})`;
}

export const jobOf = (selector: string): string =>
  matchersOf(selector)
    .filter(({ label }) => label === 'job')
    .map(matcherText)
    .join(',');

/** Since when every target that is up has been scraped. */
const targetsScrapedAt = async (prometheus: string, which: string, at: number): Promise<number> =>
  Math.max(...(await valuesOf(prometheus, `min(timestamp(up) and up == 1${which})`, at)));

/** Reading the condition says why Prometheus does not answer. */
export const valuesOf = (
  prometheus: string,
  promql: string,
  at?: number,
): Promise<readonly number[]> =>
  query(prometheus, promql, at).then(
    ({ values }) => values,
    () => [],
  );
