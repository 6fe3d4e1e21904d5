import { evaluate } from './evaluate.ts';
import { anyValue, type Interval } from './interval.ts';
import type { Rule } from './judge-rule.ts';
import { metricOf, selectorsOf } from './promql.ts';

/** Why a rule that fired in its test would fire too late on a real cluster, or never. */
export const tooLateIn = (rule: Pick<Rule, 'expr' | 'forMs'>): string | undefined =>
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

/** That of the test. */
const quotaBytes = 120 * 1024 ** 2;

/** The test overshoots the quota, but etcd can refuse writes before the database reaches it. */
function forSpace(expr: string): string | undefined {
  const isQuota = (selector: string): boolean => metricOf(selector).endsWith('quota_backend_bytes');
  const isSize = (selector: string): boolean => metricOf(selector).includes('db_total_size');
  const selectors = selectorsOf(expr);
  if (!selectors.some(isQuota) || !selectors.some(isSize)) return undefined;
  const valuesOf = (text: string, isClock: boolean): Interval => {
    if (isClock) return anyValue;
    if (isQuota(text)) return [quotaBytes, quotaBytes];
    return isSize(text) ? [1, 0.995 * quotaBytes] : anyValue;
  };
  return evaluate(expr, valuesOf, (text) => isQuota(text) || isSize(text)) === undefined
    ? 'it cannot fire below 99.5% of the quota, and etcd may refuse writes before that'
    : undefined;
}
