import { evaluate } from './evaluate.ts';
import { anyValue, type Interval } from './interval.ts';
import type { Rule } from './judge-rule.ts';
import { metricOf, selectorsOf } from './promql.ts';

/** Why a rule that fired in its test would fire at the wrong time on a real cluster, or never. */
export const badTimingIn = (rule: Pick<Rule, 'expr' | 'forMs'>): string | undefined =>
  forCertificates(rule) ?? forSpace(rule.expr);

/** The certificates of the test last only minutes, so a limit in the wrong unit fires there, too. */
function forCertificates(rule: Pick<Rule, 'expr' | 'forMs'>): string | undefined {
  const expr = rule.expr.replaceAll(/\btimestamp\s*\((?:[^(){}]|\{[^}]*\})*\)/g, 'time()');
  const isExpiry = (selector: string): boolean => /cert\w*expir/.test(metricOf(selector));
  // Without `time()`, the unit of the metric is unknown.
  if (!/\btime\s*\(/.test(expr) || !selectorsOf(expr).some(isExpiry)) return undefined;
  const now = Date.now() / 1000;
  const mayFire = (leftSeconds: number): boolean => {
    const valuesOf = (text: string, isClock: boolean): Interval => {
      if (isClock) return text.startsWith('time') ? [now, now] : anyValue;
      return isExpiry(text) ? [now + leftSeconds, Infinity] : anyValue;
    };
    return evaluate(expr, valuesOf, isExpiry) !== undefined;
  };
  // A rule may be meant for certificates that have expired.
  return mayFire(0.1) && !mayFire(rule.forMs / 1000 + 3599.9)
    ? 'it cannot fire an hour before the expiry; `time()` counts seconds'
    : undefined;
}

/** etcd's default quota, and the largest that it recommends. */
const [usualQuota, largeQuota] = [2 * 1024 ** 3, 8 * 1024 ** 3];

/** As a share of the quota. */
const empty = 1e-6;

/** The test goes from an empty database to beyond its quota, but etcd can refuse writes before the quota is reached. */
function forSpace(expr: string): string | undefined {
  const isQuota = (selector: string): boolean => metricOf(selector).endsWith('quota_backend_bytes');
  const isSize = (selector: string): boolean => metricOf(selector).includes('db_total_size');
  const selectors = selectorsOf(expr);
  if (!selectors.some(isQuota) || !selectors.some(isSize)) return undefined;
  const mayFire = (quota: number, [least, most]: Interval): boolean => {
    const valuesOf = (text: string, isClock: boolean): Interval => {
      if (isClock) return anyValue;
      if (isQuota(text)) return [quota, quota];
      return isSize(text) ? [least * quota, most * quota] : anyValue;
    };
    return evaluate(expr, valuesOf, (text) => isQuota(text) || isSize(text)) !== undefined;
  };
  if (!mayFire(usualQuota, [empty, 0.995]))
    return 'it cannot fire below 99.5% of a quota of 2 GiB, and etcd may refuse writes before that';
  // With a further condition, or if even an empty database may fire it, the calculation is too rough.
  const isExact = !/\b(?:and|unless)\b/i.test(expr) && !mayFire(largeQuota, [empty, empty]);
  return isExact && mayFire(largeQuota, [0.25, 0.25])
    ? 'it already fires at a quarter of a quota of 8 GiB; check its limit, and the unit'
    : undefined;
}
