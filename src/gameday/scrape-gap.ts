import { query, queryByJob, queryRange, type Recorded } from '../alerts/prometheus.ts';
import { rulesBehind, selectorsOf } from '../alerts/promql.ts';
import { messageOf } from '../lib/errors.ts';
import { amount, duration } from '../report/format.ts';
import { rulesNamedIn, rulesReadBy } from './alert-rules.ts';
import type { Condition } from './plan.ts';

/** How the targets behind a condition were scraped during a stage. */
export interface ScrapeGap {
  /** `job`: for a while, no target of a job was scraped. `ongoing`: a target is still down. */
  readonly kind: 'job' | 'ongoing' | 'some' | 'unknown';
  readonly text: string;
}

const byWeight = ['ongoing', 'job', 'unknown', 'some'] as const;

/** The worst gap in the scrapes of the last `lastedMs`. Ranges, aggregations and alerts all hide missing series. */
export async function scrapeGap(
  condition: Condition,
  lastedMs: number,
  mayStayDown = false,
): Promise<ScrapeGap | undefined> {
  const { prometheus, query: promql = '' } = condition;
  if (prometheus === undefined) return undefined;
  const own = [promql, ...(await rulesNamedIn(condition)).map(({ expr = '' }) => expr)];
  const { alerts, recorded } = await rulesReadBy(prometheus, own);
  const exprs = [...own, ...alerts.map(({ expr = '' }) => expr)];
  const selectors = new Set(exprs.flatMap((expr) => scrapedSelectors(expr, recorded)));
  const gaps = await Promise.all(
    [...selectors].map((selector) => {
      const ask = () => gapOf(prometheus, selector, Math.ceil(lastedMs / 1000) || 1, mayStayDown);
      // One answer can get lost.
      return ask()
        .catch(ask)
        .catch((error: unknown) => ({
          kind: 'unknown' as const,
          text: `the scrapes of ${selector} could not be checked: ${messageOf(error)}`,
        }));
    }),
  );
  return byWeight.flatMap((kind) => gaps.find((gap) => gap?.kind === kind) ?? [])[0];
}

/** The selectors of an expression, with those of their rules in place of recorded series. */
const scrapedSelectors = (expr: string, recorded: readonly Recorded[]): string[] =>
  selectorsOf(expr).flatMap((selector) => {
    const own = rulesBehind(selector, recorded);
    const others = recorded.filter((rule) => !own.includes(rule));
    return own.length === 0 ? selector : own.flatMap((rule) => scrapedSelectors(rule.expr, others));
  });

async function gapOf(
  prometheus: string,
  selector: string,
  seconds: number,
  mayStayDown: boolean,
): Promise<ScrapeGap | undefined> {
  const [now = NaN] = (await query(prometheus, 'time()')).values;
  const step = Math.ceil(seconds / 200);
  const range = { from: now - seconds, to: now, step };
  // A series may end for good reasons; only a failed scrape, or a target that is gone, is a gap.
  const had = `last_over_time(${selector}[${seconds + 300}s])`;
  const scraped = (labels: string): string =>
    `(up and on (job, instance) (${selector} or (up == 1 and on (${labels}) ${had})))`;
  const countsOf = async (series: string): Promise<number[]> => {
    const [counts = []] = await queryRange(prometheus, `count(${series}) or vector(0)`, range);
    return counts.map(([, count]) => count);
  };
  const counts = await countsOf(scraped('job, instance'));
  const [atStart = 0] = counts;
  const lost = `up == 0 and on (job, instance) ${selector} offset ${seconds}s unless on (job, instance) ${selector}`;
  const down = mayStayDown ? 0 : (await query(prometheus, lost)).values.length;
  const ofTargets = (count: number) => `${count} of ${amount(atStart, 'target')} of ${selector}`;
  if (down > 0)
    return { kind: 'ongoing', text: `Prometheus still cannot scrape ${ofTargets(down)}` };
  const least = Math.min(atStart, ...counts);
  const during = (steps: number) => `for about ${duration(1000 * step * steps)}`;
  const blindFor = (steps: number): ScrapeGap | undefined =>
    steps > 0
      ? { kind: 'job', text: `Prometheus scraped no target of ${selector} ${during(steps)}` }
      : undefined;
  if (atStart === 0) {
    // The gap may have begun long before, so only the end shows which jobs have the series.
    const targets = `count by (job) (last_over_time(up[1h] offset ${seconds}s)) and on (job) ${had}`;
    const groups = groupsOf(await queryByJob(prometheus, targets));
    const ofGroups = await Promise.all(groups.map((up) => countsOf(`(${up}) == 1`)));
    return blindFor(Math.max(0, ...ofGroups.map(zerosIn)));
  }
  if (least === atStart) return undefined;
  const ofJobs = least > 0 ? [] : await countsOf(scraped('job'));
  const blind = blindFor(zerosIn(ofJobs));
  if (blind) return blind;
  // Another job may be another cluster. One with a single target may be one member.
  const jobs = `count by (job) (up and on (job) ${had}) > 1`;
  const unscraped = await countsOf(`${jobs} unless on (job) ${scraped('job')}`);
  const partly = unscraped.filter((count) => count > (unscraped[0] ?? 0));
  if (partly.length > 0)
    return {
      kind: 'job',
      text: `Prometheus scraped no target in one of the jobs of ${selector} ${during(partly.length)}`,
    };
  const steps = counts.filter((count) => count < atStart).length;
  return {
    kind: 'some',
    text: `Prometheus did not scrape ${ofTargets(atStart - least)} ${during(steps)}`,
  };
}

const zerosIn = (counts: readonly number[]): number => counts.filter((count) => count === 0).length;

/** The targets that must not all be down at once: those of each job with several, or else of all jobs. */
function groupsOf(targetsByJob: ReadonlyMap<string, number>): string[] {
  const upOf = ([job]: [string, number]): string => `up{job=${JSON.stringify(job)}}`;
  const jobs = [...targetsByJob];
  const large = jobs.filter(([, targets]) => targets > 1);
  return large.length > 0 || jobs.length === 0 ? large.map(upOf) : [jobs.map(upOf).join(' or ')];
}
