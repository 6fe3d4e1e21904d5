import { matcherText } from '../alerts/matcher.ts';
import { query, queryBy, queryRange, type Recorded } from '../alerts/prometheus.ts';
import { matchersOf, metricOf, rangesOf, selectorsOf } from '../alerts/promql.ts';
import { rulesBehind } from '../alerts/recording-rule.ts';
import { messageOf } from '../lib/errors.ts';
import { amount, duration } from '../lib/format.ts';
import { isAlerts, namedBy, rulesNamedIn, rulesReadBy } from './alert-rules.ts';
import type { Condition } from './plan.ts';
import { restartWithin } from './restart-gap.ts';
import { skippedScrapes } from './skipped-scrapes.ts';

/** How the targets behind a condition were scraped during a stage. */
export interface ScrapeGap {
  /**
   * `blind`: Prometheus itself did not look for a while. `job`: for a while, no target of a job, or none with the series,
   * was scraped. `ongoing`: a target is still down.
   */
  readonly kind: 'blind' | 'job' | 'ongoing' | 'some' | 'unknown';
  readonly text: string;
  /** When series were missing. A condition that reads `up` sees failed scrapes itself. */
  readonly unreached?: readonly Span[];
  /** When Prometheus skipped scrapes, so that series kept their last values. */
  readonly untried?: readonly Span[];
}

/** Relative to the question. */
export interface Span {
  readonly fromMs: number;
  readonly toMs: number;
  /** A break that lasts into this span may be dated this much earlier. */
  readonly leadMs?: number;
  /** Its cause, unless the gap names it. */
  readonly text?: string;
}

const byWeight = ['ongoing', 'blind', 'job', 'unknown', 'some'] as const;

function worstOf(gaps: readonly (ScrapeGap | undefined)[]): ScrapeGap | undefined {
  const [worst] = byWeight.flatMap((kind) => gaps.find((gap) => gap?.kind === kind) ?? []);
  const spansOf = (field: 'unreached' | 'untried'): Span[] =>
    gaps.flatMap(
      (gap) =>
        gap?.[field]?.map((span) =>
          gap.text === worst?.text ? span : { text: gap.text, ...span },
        ) ?? [],
    );
  const [unreached, untried] = [spansOf('unreached'), spansOf('untried')];
  return (
    worst && {
      ...worst,
      ...(unreached.length > 0 && { unreached }),
      ...(untried.length > 0 && { untried }),
    }
  );
}

/** The worst gap in the scrapes of the last `lastedMs`. Ranges, aggregations and alerts all hide missing series. */
export async function scrapeGap(
  condition: Condition,
  lastedMs: number,
  mayStayDown = false,
  mostSteps = 200,
): Promise<ScrapeGap | undefined> {
  const { prometheus } = condition;
  if (prometheus === undefined) return undefined;
  const seconds = Math.ceil(lastedMs / 1000) || 1;
  const gap = orUnknown('the scrapes', () =>
    gapBehind({ ...condition, prometheus }, seconds, {
      mayStayDown,
      step: Math.ceil(seconds / mostSteps),
    }),
  );
  const selectors = async () => (await behindOf({ ...condition, prometheus })).selectors;
  const [restart, other] = await Promise.all([
    restartWithin(prometheus, lastedMs / 1000, selectors),
    gap,
  ]);
  // The first of a kind is named, and a start before this time says less than a target that was down in it.
  return worstOf(restart?.kind === 'some' ? [other, restart] : [restart, other]);
}

const usualIntervalSeconds = 15;

/** One answer can get lost. */
const orUnknown = (
  what: string,
  ask: () => Promise<ScrapeGap | undefined>,
): Promise<ScrapeGap | undefined> =>
  ask()
    .catch(ask)
    .catch((error: unknown) => ({
      kind: 'unknown',
      text: `${what} could not be checked: ${messageOf(error)}`,
    }));

interface GapOptions {
  readonly mayStayDown: boolean;
  /** In seconds. */
  readonly step: number;
}

/** The scraped series that a condition reads, also through rules. */
async function behindOf(condition: Condition & { readonly prometheus: string }) {
  const { prometheus, query: promql = '' } = condition;
  const own = [promql, ...(await rulesNamedIn(condition)).map(({ expr = '' }) => expr)];
  const { alerts, recorded } = await rulesReadBy(prometheus, own);
  const exprs = [...own, ...alerts.map(({ expr = '' }) => expr)];
  const selectors = exprs
    .flatMap((expr) => scrapedSelectors(expr, recorded))
    // The selectors of an alert's rule stand for it.
    .filter((selector) => namedBy(selector, alerts).length === 0);
  const hasRange = [...exprs, ...recorded.map(({ expr }) => expr)].some(
    (expr) => rangesOf(expr).length > 0,
  );
  return { selectors, hasRange };
}

async function gapBehind(
  condition: Condition & { readonly prometheus: string },
  seconds: number,
  options: GapOptions,
): Promise<ScrapeGap | undefined> {
  const { prometheus } = condition;
  const { selectors, hasRange } = await behindOf(condition);
  const gaps = [...new Set(selectors)].map((selector) =>
    orUnknown(`the scrapes of ${selector}`, async () => {
      // The wider one may also select other jobs, which would hide a gap of this one.
      const both = new Set([selector, await ofTargets(prometheus, selector)]);
      const found = [...both].map((each) =>
        gapOf(prometheus, each, seconds, { ...options, hasRange }),
      );
      return worstOf(await Promise.all(found));
    }),
  );
  const worst = worstOf(await Promise.all(gaps));
  const readsUp = selectors.some((selector) => metricOf(selector) === 'up');
  return worst && readsUp ? { ...worst, unreached: [] } : worst;
}

/** The selectors of an expression, with those of their rules in place of recorded series. */
const scrapedSelectors = (expr: string, recorded: readonly Recorded[]): string[] =>
  selectorsOf(expr).flatMap((selector) => {
    const own = rulesBehind(selector, recorded);
    const others = recorded.filter((rule) => !own.includes(rule));
    // A pattern of names may select scraped series, too.
    const itself = own.length === 0 || metricOf(selector) === '' ? [selector] : [];
    return [...itself, ...own.flatMap((rule) => scrapedSelectors(rule.expr, others))];
  });

/** Keeps only the labels of targets in a selector: a target that has no series with `code="500"` yet may get one. */
async function ofTargets(prometheus: string, selector: string): Promise<string> {
  const [metric, matchers] = [metricOf(selector), matchersOf(selector)];
  if (!/^[\w:]+$/.test(metric) || isAlerts(selector)) return selector;
  const kept = await Promise.all(
    matchers.map(async (matcher) => {
      const { values } = await query(
        prometheus,
        `count(last_over_time(up{${matcher.label}!=""}[1h]))`,
      );
      return values.length > 0 ? [matcherText(matcher)] : [];
    }),
  );
  const texts = kept.flat();
  if (texts.length === matchers.length) return selector;
  return texts.length === 0 ? metric : `${metric}{${texts.join(',')}}`;
}

async function gapOf(
  prometheus: string,
  selector: string,
  seconds: number,
  { mayStayDown, step, hasRange }: GapOptions & { readonly hasRange: boolean },
): Promise<ScrapeGap | undefined> {
  const [now = NaN] = (await query(prometheus, 'time()')).values;
  const range = { from: now - seconds, to: now, step };
  // A series may end for good reasons; only a failed scrape, or a target that is gone, is a gap.
  const had = `last_over_time(${selector}[${seconds + 300}s])`;
  const countsOf = async (series: string): Promise<number[]> => {
    const [counts = []] = await queryRange(prometheus, `count(${series}) or vector(0)`, range);
    return counts.map(([, count]) => count);
  };
  const during = (steps: number) => `for about ${duration(1000 * step * steps)}`;
  const msOf = (at: number): number => 1000 * (at * step - seconds);
  const intervals = [0];
  /** Targets are scraped in turn, so some may be missing for one interval before and after all are. */
  const timesOf = (counts: readonly number[], isGap: (at: number) => boolean = () => true) => {
    const most = Math.max(...counts);
    const turnMs = 1000 * (Math.max(...intervals) + step);
    return counts.flatMap((count, at) => {
      if (count > 0 || !isGap(at)) return [];
      const wholeMs = msOf(most > 0 ? counts.lastIndexOf(most, at) : -1);
      const back = most > 0 ? counts.indexOf(most, at) : -1;
      return {
        fromMs: Math.max(wholeMs, msOf(at) - turnMs),
        toMs: Math.min(msOf(back < 0 ? counts.length : back), msOf(at) + turnMs),
      };
    });
  };
  const behind = `up and on (job, instance) ${had}`;
  const seen = `up and on (job, instance) (${selector} or (up == 1 and on (job, instance) ${had}))`;
  const counts = await countsOf(seen);
  const [atStart = 0] = counts;
  const before = `up == 0 and on (job, instance) ${selector} offset ${seconds}s`;
  // `up` outlives its target, but a range of it shows the loss only later.
  const lost =
    hasRange && metricOf(selector) === 'up'
      ? `${before} == 1`
      : `${before} unless on (job, instance) ${selector}`;
  // Alerts come and go, so they do not tell which targets count.
  const onlyJobs = isAlerts(selector);
  const down = mayStayDown || onlyJobs ? 0 : (await query(prometheus, lost)).values.length;
  const some = (count: number) => `${count} of ${amount(atStart, 'target')} of ${selector}`;
  if (down > 0) return { kind: 'ongoing', text: `Prometheus still cannot scrape ${some(down)}` };
  // A gap may have begun long before, so only the end shows which jobs have the series.
  const returned = `up and on (job) last_over_time(up[1h] offset ${seconds}s)`;
  const targets = `(count by (job) (up offset ${seconds}s) or count by (job) (${returned})) and on (job) ${had}`;
  const gaps: ScrapeGap[] = [];
  // If no job is left at either end, the targets have left the discovery.
  const gone = `count by (job) (last_over_time(up[${seconds + 300}s])) and on (job) ${had} unless on (job) up`;
  const present = await queryBy('job', prometheus, targets);
  const old = present.size > 0 ? present : await queryBy('job', prometheus, gone);
  // The range may begin before the first scrape.
  const added = `count by (job) (up) and on (job) ${had}`;
  for (const jobs of groupsOf(old.size > 0 ? old : await queryBy('job', prometheus, added))) {
    const names = jobs.map((job) => JSON.stringify(job));
    const ups = names.map((name) => `up{job=${name}}`);
    const up = ups.join(' or ');
    const { interval, gap } = await skippedScrapes(prometheus, selector, ups, range);
    intervals.push(interval ?? usualIntervalSeconds);
    if (gap) gaps.push(gap);
    // A condition on `up` itself sees a failed scrape.
    const scraped = await countsOf(`(${up}) and on (job, instance) (up == 1 or ${selector})`);
    const firstAt = old.size > 0 ? 0 : scraped.findIndex(Boolean);
    const dark = timesOf(scraped, (at) => at >= firstAt);
    const where = names.length === 1 ? ` in the job ${names[0]}` : '';
    if (dark.length > 0)
      gaps.push({
        kind: 'job',
        text: `Prometheus scraped no target of ${selector}${where} ${during(dark.length)}`,
        unreached: dark,
      });
  }
  if (onlyJobs) return worstOf(gaps);
  // One job may also scrape other clusters, or other programs. Targets that left its discovery have no `up`.
  const failing = await countsOf(`count(${behind}) > 1 unless on () (${seen})`);
  const back = `up and on (job, instance) ${selector} and on (job, instance) last_over_time(${selector}[5m] offset ${seconds}s)`;
  const usual = atStart || (await query(prometheus, back)).values.length;
  const blind = timesOf(counts, (at) => usual > 1 || Boolean(failing[at]));
  if (blind.length > 0)
    gaps.push({
      kind: 'job',
      text: `Prometheus scraped no target of ${selector} ${during(blind.length)}`,
      unreached: blind,
    });
  if (gaps.length > 0) return worstOf(gaps);
  const steps = counts.filter((count) => count < atStart).length;
  if (steps === 0) return undefined;
  const varies = new Set(counts.filter((count) => count < atStart)).size > 1;
  return {
    kind: 'some',
    text: `Prometheus did not scrape ${varies ? 'up to ' : ''}${some(atStart - Math.min(...counts))} ${during(steps)}`,
  };
}

/** The jobs that must not all be down at once. A job may be a cluster, but one with a single target may be one member. */
function groupsOf(targetsByJob: ReadonlyMap<string, number>): string[][] {
  const jobs = [...targetsByJob.keys()];
  const clusters = [...targetsByJob].flatMap(([job, targets]) => (targets > 1 ? [[job]] : []));
  return clusters.length > 0 || jobs.length === 0 ? clusters : [jobs];
}
