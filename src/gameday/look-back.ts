import { sum } from 'simple-statistics';
import type { Recorded } from '../alerts/prometheus.ts';
import { delaysOf, nestedRangesOf, selectorsOf, withoutComments } from '../alerts/promql.ts';
import { promSeconds } from '../alerts/read-rules.ts';
import { rulesBehind } from '../alerts/recording-rule.ts';
import { twice } from './alert-rules.ts';
import { askedOf, baselineSeconds, dataAgeMs, rulesOf } from './data-age.ts';
import type { Condition } from './plan.ts';

/** Nobody would wait for a longer range to pass. */
const longestRangeSeconds = 300;

/** The expression of a condition, or a rule behind it. */
type Link = Pick<Recorded, 'expr' | 'interval' | 'waits' | 'keepsFiring'>;

/** For how long the ranges behind a condition keep a sample, with those of its rules. */
export async function rangeMs(condition: Condition): Promise<number> {
  // A lost answer hides rules. If Prometheus stays silent, the next wait says so.
  const read = () => longestMs(condition, ({ expr }) => rangeOf(expr, longestRangeSeconds));
  return Math.max(await read(), await read());
}

/** For how long a condition may reflect the past: its data is old, and each rule keeps a value. Slow rules are baselines. */
export async function lagMs(condition: Condition): Promise<number> {
  const ageMs = await dataAgeMs(condition);
  // A chain ends at a baseline: the rules behind it do not count either.
  const keptMs = await longestMs(condition, ({ interval }) =>
    interval > baselineSeconds ? -Infinity : interval,
  );
  // While its cause lingers, an alert may still be pending.
  const pendingMs = Math.min(
    await longestMs(condition, ({ waits = 0 }) => waits),
    await lingersMs(condition),
  );
  return (Number.isFinite(ageMs) ? ageMs : 0) + keptMs + pendingMs;
}

/** How much longer than that a break may outlast its cause: by long ranges, slow rules and `keep_firing_for`. */
export const lingersMs = (condition: Condition): Promise<number> =>
  longestMs(condition, (link) => keptFiring(link) + longRangeOf(link) + slowIntervalOf(link));

const slowIntervalOf = ({ interval }: Link): number => (interval > baselineSeconds ? interval : 0);

/** An alert ends only at an evaluation. */
const keptFiring = ({ keepsFiring = 0, interval }: Link): number =>
  interval > 0 ? interval * Math.ceil(keepsFiring / interval) : keepsFiring;

const longRangeOf = ({ expr }: Link): number =>
  rangeOf(expr, Infinity) - rangeOf(expr, longestRangeSeconds);

/** Whether a condition or one of its rules uses an `offset` or `time()`. */
export async function comparesTimes(condition: Condition): Promise<boolean> {
  const { asked, rules } = await withRules(condition);
  return [asked, ...rules.map(({ expr }) => expr)].some(
    (expr) =>
      /\btime\s*\(/.test(withoutComments(expr)) ||
      delaysOf(expr).some(({ delays }) => delays.some((delay) => 'offset' in delay)),
  );
}

/** The expressions of the rules behind a condition. */
export const expressionsOf = async (condition: Condition): Promise<string[]> =>
  (await withRules(condition)).rules.map(({ expr }) => expr);

/**
 * How far back a condition reads: the sums of the offsets along the chains through its rules, at least one.
 * Query offsets are left out, because drill knows only their upper bound.
 */
export async function offsetsMs(condition: Condition): Promise<number[]> {
  const from = (expr: string, recorded: readonly Recorded[]): number[] =>
    orZero(
      delaysOf(expr).flatMap(({ selector, delays }) => {
        const rules = rulesBehind(selector, recorded);
        const others = recorded.filter((rule) => !rules.includes(rule));
        const own = delays.map((delay) => ('offset' in delay && promSeconds(delay.offset)) || 0);
        const behind = orZero(rules.flatMap((rule) => from(rule.expr, others)));
        return behind.map((ms) => ms + 1000 * sum(own));
      }),
    );
  const { asked, rules } = await withRules(condition);
  return from(asked, rules);
}

const orZero = (values: number[]): number[] => (values.length > 0 ? [...new Set(values)] : [0]);

/** The expression of a condition, and the rules behind it. If Prometheus does not list them, there are none. */
async function withRules({ prometheus, query: promql = '', alert }: Condition) {
  if (prometheus === undefined) return { asked: '', rules: [] };
  const asked = askedOf(promql, alert);
  return { asked, rules: await twice(() => rulesOf(prometheus, [asked], alert)).catch(() => []) };
}

/** The largest sum along a chain from a condition through its rules. */
async function longestMs(condition: Condition, secondsOf: (link: Link) => number): Promise<number> {
  const from = (link: Link, recorded: readonly Recorded[]): number => {
    const rules = selectorsOf(link.expr).flatMap((selector) => rulesBehind(selector, recorded));
    const others = recorded.filter((rule) => !rules.includes(rule));
    return secondsOf(link) + Math.max(0, ...rules.map((rule) => from(rule, others)));
  };
  const { asked, rules } = await withRules(condition);
  return 1000 * from({ expr: asked, interval: 0 }, rules);
}

/** In seconds, without the ranges that are longer than `most`. */
const rangeOf = (expr: string, most: number): number =>
  Math.max(
    0,
    ...nestedRangesOf(expr).map((ranges) =>
      sum(ranges.map(promSeconds).filter((seconds) => seconds <= most)),
    ),
  );
