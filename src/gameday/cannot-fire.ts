import { z } from 'zod';
import { accepts } from '../alerts/matcher.ts';
import { matchersOf, selectorsOf } from '../alerts/promql.ts';
import { get } from '../alerts/prometheus.ts';
import { durationMs, formatDuration } from '../lib/duration.ts';
import { listed } from '../lib/listed.ts';
import { isAlerts, recordedBehind, rulesFor } from './alert-rules.ts';
import type { Condition, Stage } from './plan.ts';
import { jobOf } from './scrape-times.ts';

const readsClock = /\b(?:time|minute|hour|month|year|days?_\w+)\s*\(/;
/** With `remote_read`, a warning says that jobs are left out. */
const jobNames = z.object({ data: z.array(z.string()), warnings: z.tuple([]).optional() });

const rulesNamed = async (name: string, prometheus: string) =>
  ((await rulesFor(name, prometheus)) ?? []).filter((rule) => rule.name === name);

/** Set if a query, or the rules of an alert, read only jobs of which Prometheus has no series at all, scraped or pushed. */
export async function whyJobless(condition: Condition): Promise<string | undefined> {
  const { alert, query, prometheus } = condition;
  if (prometheus === undefined || /\babsent\w*\s*\(/.test(query ?? '')) return undefined;
  const rules = alert === undefined ? [] : await rulesNamed(alert, prometheus);
  const exprs = query === undefined ? rules.map(({ expr = '' }) => expr) : [query];
  const jobs = [...new Set(exprs.flatMap(selectorsOf).map(jobOf))];
  // Without series, only the clock changes a result. With `absent`, the alert is active already.
  const mayFire = rules.some(
    ({ active, isUnevaluated, expr = '' }) =>
      active.length > 0 || isUnevaluated === true || readsClock.test(expr),
  );
  if (jobs.length === 0 || mayFire) return undefined;
  // A rule may set the label, and write series only during a fault.
  const isWritten =
    exprs.flatMap(selectorsOf).some(isAlerts) ||
    (await recordedBehind(prometheus, exprs)).length > 0;
  if (isWritten) return undefined;
  // These are of all time, so offsets and ranges do not matter. Not every server lists them.
  const known = jobNames.safeParse(
    await get(prometheus, 'api/v1/label/job/values').catch(() => undefined),
  );
  const isKnown = (selector: string): boolean =>
    ['', ...(known.data?.data ?? [])].some((job) =>
      matchersOf(selector).every((matcher) => matcher.label !== 'job' || accepts(matcher, job)),
    );
  if (!known.success || exprs.flatMap(selectorsOf).some(isKnown)) return undefined;
  return `Prometheus has no series with ${listed(jobs)}, so ${alert === undefined ? 'the query observes nothing unless they appear' : `${alert} cannot fire`}`;
}

/** A stage also takes time to revert its fault, and to wait for a scrape. */
const aroundMs = 60_000;

/** Set if each rule of an expected alert waits as long as the stage does, or much longer than it lasts. A scrape comes on top. */
export async function whyTooSlow(expected: NonNullable<Stage['expectAlert']>, stageMs = Infinity) {
  const { name, prometheus, within } = expected;
  const waitsMs = (await rulesNamed(name, prometheus)).map(({ waits = 0 }) => 1000 * waits);
  if (waitsMs.length === 0) return undefined;
  const leastMs = Math.min(...waitsMs);
  const waits = `Its rule waits ${formatDuration(leastMs)} (\`for\`)`;
  if (leastMs >= durationMs(within))
    return `${waits}, so it cannot fire within ${within}. Raise \`within\`.`;
  return leastMs > stageMs + aroundMs
    ? `${waits}, but its stage lasts ${formatDuration(stageMs)}. Raise \`for\` of the stage.`
    : undefined;
}
