import { queryRange } from '../../alerts/prometheus.ts';
import { metricOf } from '../../alerts/promql.ts';
import { messageOf } from '../../lib/errors.ts';
import { amount } from '../../lib/format.ts';
import type { PrometheusCondition } from '../plan.ts';
import type { Blindness } from '../reading.ts';
import type { Period } from '../../lib/period.ts';
import { wrongName } from './wrong-name.ts';
import { type Scrapes, scrapesOf, twoScrapesSeconds } from './scrapes.ts';
import { lastRange, type Range, startOf, valueOf } from './server.ts';
import { ruleProblem, sourcesOf } from './sources.ts';

/**
 * Why a condition may have missed something in a span that ends now. Ranges, aggregations and alerts all hide missing
 * samples, so its readings do not tell.
 */
export async function wasBlind(
  condition: PrometheusCondition,
  { fromMs, toMs }: Period,
): Promise<Blindness | undefined> {
  try {
    return await blindnessIn(condition, await lastRange(condition.prometheus, toMs - fromMs));
  } catch (error) {
    return { code: 'no-answer', text: messageOf(error) };
  }
}

async function blindnessIn(
  condition: PrometheusCondition,
  range: Range,
): Promise<Blindness | undefined> {
  const { prometheus } = condition;
  if (((await startOf(prometheus)) ?? 0) > range.from)
    return { code: 'restart', text: 'Prometheus started or restarted' };
  const sources = await sourcesOf(condition);
  const problem = ruleProblem(sources);
  if (problem) return { code: 'no-rule', text: problem };
  const wrong = await wrongName(prometheus, sources.scraped, range);
  if (wrong) return { code: 'no-series', text: wrong };
  let lost: Blindness | undefined;
  for (const selector of sources.scraped) {
    const scrapes = await scrapesOf(prometheus, selector, range);
    if (!scrapes) return { code: 'no-series', text: `Prometheus has no target for ${selector}` };
    // A failed scrape is a sample of `up`.
    const seen = metricOf(selector) === 'up' ? { ...scrapes, up: undefined } : scrapes;
    if (await hasGap(prometheus, seen, range))
      return { code: 'gap', text: `for a while, Prometheus scraped no target of ${selector}` };
    lost ??= await lostTargets(prometheus, selector, seen, range);
  }
  return lost;
}

/** Whether a whole job went without a successful scrape. Faults take single members down on purpose. */
async function hasGap(prometheus: string, scrapes: Scrapes, range: Range): Promise<boolean> {
  const { up, times, isOfAnyJob } = scrapes;
  const succeeded = up === undefined ? times : `${times} and up == 1`;
  const newest = `max by (${isOfAnyJob ? '' : 'job'}) (${succeeded})`;
  const jobs = await queryRange(prometheus, `time() - ${newest}`, range);
  const steps = Math.floor((range.to - range.from) / range.step) + 1;
  const oldest = twoScrapesSeconds(scrapes);
  return (
    jobs.length === 0 ||
    jobs.some((ages) => ages.length < steps || ages.some(([, age]) => age > oldest))
  );
}

async function lostTargets(
  prometheus: string,
  selector: string,
  { up }: Scrapes,
  { from }: Range,
): Promise<Blindness | undefined> {
  if (up === undefined) return undefined;
  const count = await valueOf(prometheus, `count(${up} == 0 and up @ ${from} == 1)`);
  if (count === undefined) return undefined;
  const text = `Prometheus still cannot scrape ${amount(count, 'target')} of ${selector}`;
  return { code: 'target-down', text };
}
