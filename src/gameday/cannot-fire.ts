import { distance } from 'fastest-levenshtein';
import { z } from 'zod';
import { accepts } from '../alerts/matcher.ts';
import { matchersOf, metricOf, selectorsOf } from '../alerts/promql.ts';
import { observes } from '../alerts/observes.ts';
import { get } from '../alerts/prometheus.ts';
import { promSeconds } from '../alerts/read-rules.ts';
import { rulesBehind } from '../alerts/recording-rule.ts';
import { durationMs, formatDuration } from '../lib/duration.ts';
import { listed } from '../lib/listed.ts';
import { isAlerts, namedBy, recordedBehind, rulesNamedIn } from './alert-rules.ts';
import { askedOf } from './data-age.ts';
import type { Condition, Stage } from './plan.ts';
import { jobOf } from './scrape-times.ts';

/** With `remote_read`, a warning says that values are left out. */
const labelValues = z.object({ data: z.array(z.string()), warnings: z.tuple([]).optional() });

/** Set if misspelt metrics of etcd, or jobs without any series, keep a query or the rules of an alert from observing anything. */
export async function whyBlind(condition: Condition): Promise<string | undefined> {
  const { alert, query, prometheus } = condition;
  if (prometheus === undefined) return undefined;
  const rules = await rulesNamedIn(condition);
  const exprs = [query ?? '', ...rules.map(({ expr = '' }) => expr)];
  const mayFire = rules.some(
    ({ active, isUnevaluated }) => active.length > 0 || isUnevaluated === true,
  );
  if (mayFire) return undefined;
  const recorded = await recordedBehind(prometheus, exprs);
  const start = String(earliestRead(exprs));
  const [jobs, metrics] = await Promise.all([
    valuesOf(prometheus, 'job', { start }),
    metricsOf(prometheus, start),
  ]);
  // A rule may set the label, and write series only during a fault.
  const lackOf = (selector: string): string | undefined =>
    isAlerts(selector) || rulesBehind(selector, recorded).length > 0
      ? undefined
      : (unknownJob(selector, jobs) ?? misspelt(metricOf(selector), metrics));
  const isSilent = (selector: string): boolean => {
    const own = namedBy(selector, rules);
    return own.length > 0 && !own.some(({ expr }) => observes(expr, (each) => !lackOf(each), true));
  };
  const lacks = new Set(exprs.flatMap(selectorsOf).flatMap((each) => lackOf(each) ?? []));
  const mayHaveSeries = (each: string): boolean => !lackOf(each) && !isSilent(each);
  if (lacks.size === 0 || observes(askedOf(query ?? '', alert), mayHaveSeries)) return undefined;
  return `Prometheus has no recent series ${listed([...lacks])}, so ${alert === undefined ? 'the query observes nothing' : `${alert} cannot fire until there are some`}`;
}

/** In seconds, with an hour to spare. A job that was renamed before still has its old series. */
function earliestRead(exprs: readonly string[]): number {
  if (exprs.some((expr) => expr.includes('@'))) return 0;
  const spans = exprs.flatMap((expr) => expr.match(/(?<=(?:\[|\boffset\s)\s*)\d\w*/gi) ?? []);
  const backS = spans.reduce((sum, span) => sum + promSeconds(span), 3600);
  return Math.max(0, Math.floor(Date.now() / 1000 - backS)) || 0;
}

/** Not every server lists them. */
const valuesOf = async (prometheus: string, label: string, filter: Record<string, string>) =>
  labelValues.safeParse(
    await get(
      prometheus,
      `api/v1/label/${label}/values?${String(new URLSearchParams(filter))}`,
    ).catch(() => undefined),
  ).data?.data;

function unknownJob(selector: string, jobs: readonly string[] | undefined): string | undefined {
  const matchers = matchersOf(selector).filter(({ label }) => label === 'job');
  const isSelected = (job: string): boolean => matchers.every((each) => accepts(each, job));
  return jobs && !['', ...jobs].some(isSelected) ? `with ${jobOf(selector)}` : undefined;
}

/** Releases move metrics out of `etcd_debugging`, and people forget the suffix. */
const stemOf = (metric: string): string =>
  metric.replaceAll(/(?<=^etcd)_debugging|_(?:total|bucket)$/g, '');

/** Of all time, because a counter of failures appears only after one. Without the old names of those that an upgrade renamed. */
async function metricsOf(prometheus: string, start: string): Promise<string[]> {
  const ofEtcd = { 'match[]': '{__name__=~"etcd_.+"}' };
  const [ever = [], recent = []] = await Promise.all([
    valuesOf(prometheus, '__name__', ofEtcd),
    valuesOf(prometheus, '__name__', { ...ofEtcd, start }),
  ]);
  const stems = new Set(recent.map(stemOf));
  return [...recent, ...ever.filter((metric) => !stems.has(stemOf(metric)))];
}

/** A counter of failures may never have existed, so only a name that is almost that of another metric counts. */
function misspelt(metric: string, known: readonly string[]): string | undefined {
  // Names with digits are not of etcd itself, and often differ only in them.
  if (!/^[etcd]{3,5}_\D+$/.test(metric) || known.includes(metric)) return undefined;
  const apart = (other: string): number =>
    Math.min(distance(other, metric), distance(stemOf(other), stemOf(metric)));
  const [meant] = known.filter((each) => apart(each) <= 2).toSorted((a, b) => apart(a) - apart(b));
  return meant && `named ${metric} (it has ${meant})`;
}

/** A stage also takes time to revert its fault, and to wait for a scrape. */
const aroundMs = 60_000;

/** Set if each rule of an expected alert waits as long as the stage does, or much longer than it lasts. A scrape comes on top. */
export async function whyTooSlow(expected: NonNullable<Stage['expectAlert']>, stageMs = Infinity) {
  const { name, prometheus, within } = expected;
  const waitsMs = (await rulesNamedIn({ prometheus, alert: name })).map(
    ({ waits = 0 }) => 1000 * waits,
  );
  if (waitsMs.length === 0) return undefined;
  const leastMs = Math.min(...waitsMs);
  const waits = `Its rule waits ${formatDuration(leastMs)} (\`for\`)`;
  if (leastMs >= durationMs(within))
    return `${waits}, so it cannot fire within ${within}. Raise \`within\`.`;
  return leastMs > stageMs + aroundMs
    ? `${waits}, which is much longer than the fault or pause of its stage. Raise \`for\` of the stage.`
    : undefined;
}
