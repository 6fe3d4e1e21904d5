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
  (prometheus: string, selector: string): TimesAt =>
  async (at) => {
    const scrapedAt = (which: string) => targetsScrapedAt(prometheus, which, at);
    const own = await valuesOf(prometheus, `min(timestamp(${selector}))`, at);
    if (own.length > 0) {
      const [job, metric] = [jobOf(selector), metricOf(selector)];
      const like = metric ? `{__name__=${JSON.stringify(metric)}}` : selector;
      const peers = await scrapedAt(job ? ` and up{${job}}` : ` and on (job) ${like}`);
      return [...own, peers].filter(Number.isFinite);
    }
    // A counter of failures may never have existed on a healthy cluster.
    const any = [await scrapedAt(ofJobsIn([selector]))].filter(Number.isFinite);
    // A range such as `[5m]` still has series that have ended. Only a scrape of their jobs shows that they are not just unreachable.
    const theirs = ` and on (job) last_over_time(${selector}[1h])`;
    const had = await valuesOf(prometheus, `count(last_over_time(up[1h])${theirs})`, at);
    return had.length === 0 ? any : [...any, await scrapedAt(theirs)];
  };

/** The targets of the jobs that selectors name. */
export const ofJobs =
  (prometheus: string, selectors: readonly string[]): TimesAt =>
  async (at) => [await targetsScrapedAt(prometheus, ofJobsIn(selectors), at)];

/** The scrapes before those. A counter of errors may begin with any scrape, and `rate` sees it only from the next one on. */
export const oneEarlier =
  (timesAt: TimesAt): TimesAt =>
  async (at) => {
    const times = await timesAt(at);
    const last = Math.min(...times);
    if (!Number.isFinite(last)) return times;
    const earlier = await timesAt(justBefore(last));
    return [Math.max(last - lookbackSeconds, earlier.length > 0 ? Math.min(...earlier) : 0)];
  };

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
  const targets = [...new Set(jobs)].map((job) => `up{${job}} or (up unless on () up{${job}})`);
  return jobs.includes('') ? '' : ` and (${targets.join(' or ')})`;
}

const jobOf = (selector: string): string =>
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
