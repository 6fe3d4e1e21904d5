import { sum } from 'simple-statistics';
import { parse } from 'yaml';
import { z } from 'zod';
import { get, ruleGroups } from '../../alerts/prometheus.ts';
import { delaysOf, nestedRangesOf } from '../../alerts/promql.ts';
import { promSeconds } from '../../alerts/read-rules.ts';
import { rulesBehind } from '../../alerts/recording-rule.ts';
import type { PrometheusCondition } from '../plan.ts';
import type { Lag } from '../reading.ts';
import { scrapesOf, twoScrapesSeconds } from './scrapes.ts';
import { lastRange, startOf, valueOf } from './server.ts';
import { promqlOf, type Rule, sourcesOf } from './sources.ts';

/** How long a condition lags behind the cluster. Throws if Prometheus does not answer. */
export async function lagOf(condition: PrometheusCondition): Promise<Lag> {
  const { prometheus } = condition;
  const { rules, scraped } = await sourcesOf(condition);
  const now = await lastRange(prometheus, 0);
  let scrapeSeconds = 0;
  for (const selector of scraped) {
    const scrapes = await scrapesOf(prometheus, selector, now);
    if (scrapes) scrapeSeconds = Math.max(scrapeSeconds, twoScrapesSeconds(scrapes));
  }
  const { delay, range } = lagBehind(promqlOf(condition), rules, await offsetOf(prometheus, rules));
  return { delayMs: 1000 * Math.ceil(scrapeSeconds + delay), rangeMs: 1000 * range };
}

/** The longest chain from an expression through its rules, in seconds. */
function lagBehind(
  expr: string,
  rules: readonly Rule[],
  queryOffset: number,
): { delay: number; range: number } {
  const chains = withoutBaselines(readsOf(expr)).flatMap(({ selector, offset, steps, range }) => {
    const own = rulesBehind(selector, rules);
    const others = rules.filter((rule) => !own.includes(rule));
    // `rate` needs two samples.
    const evaluations = range > 0 ? 2 : 1;
    const throughRules = own.map((rule) => {
      const inner = lagBehind(rule.expr, others, queryOffset);
      return { ...inner, delay: inner.delay + evaluations * rule.intervalSeconds + queryOffset };
    });
    return [{ delay: 0, range: 0 }, ...throughRules].map((inner) => ({
      delay: inner.delay + offset + evaluations * steps,
      range: inner.range + range,
    }));
  });
  return {
    delay: Math.max(0, ...chains.map(({ delay }) => delay)),
    range: Math.max(0, ...chains.map(({ range }) => range)),
  };
}

/** A selector, and the sums of what is around it, in seconds. */
interface Read {
  readonly selector: string;
  readonly offset: number;
  /** Of subqueries. */
  readonly steps: number;
  readonly range: number;
}

function readsOf(expr: string): Read[] {
  const ranges = nestedRangesOf(expr);
  return delaysOf(expr).map(({ selector, delays }, index) => ({
    selector,
    offset: secondsIn(delays.flatMap((delay) => ('offset' in delay ? delay.offset : []))),
    steps: secondsIn(delays.flatMap((delay) => ('step' in delay ? delay.step || '1m' : []))),
    range: secondsIn(ranges[index] ?? []),
  }));
}

/** A negative offset counts as none. */
const secondsIn = (durations: readonly string[]): number =>
  sum(durations.map(promSeconds).filter((seconds) => seconds > 0));

/** A selector that looks this much further back than another is a baseline, as in `x > x offset 1d`. */
const baselineSeconds = 300;

function withoutBaselines(reads: readonly Read[]): Read[] {
  const least = Math.min(...reads.map(({ offset }) => offset));
  return reads.filter(({ offset }) => offset - least < baselineSeconds);
}

const configAnswer = z.object({ data: z.object({ yaml: z.string() }) });
const config = z.object({ global: z.object({ rule_query_offset: z.string().default('0s') }) });

/** The longest query offset of these rules. The API omits that of a group, but its recorded series are that much older. */
async function offsetOf(prometheus: string, rules: readonly Rule[]): Promise<number> {
  if (rules.length === 0 || (await startOf(prometheus)) === undefined) return 0;
  const { yaml } = configAnswer.parse(await get(prometheus, 'api/v1/status/config')).data;
  const offsets = [promSeconds(config.parse(parse(yaml)).global.rule_query_offset)];
  const names = [...new Set(rules.map(({ group }) => group))];
  for (const group of await ruleGroups(prometheus, 'rule_group', names)) {
    const record = group.rules.find(({ type }) => type === 'recording');
    if (record === undefined || !names.includes(group.name)) continue;
    const series = `{__name__=${JSON.stringify(record.name)}}`;
    const sampledAt = await valueOf(prometheus, `max(timestamp(${series}))`);
    if (sampledAt !== undefined) offsets.push(Date.parse(group.lastEvaluation) / 1000 - sampledAt);
  }
  return Math.max(...offsets);
}
