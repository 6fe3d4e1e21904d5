import { evaluate } from './evaluate.ts';
import { anyValue, type Interval } from './interval.ts';
import type { Rule } from './judge-rule.ts';
import { metricOf, selectorsOf } from './promql.ts';

/** The certificates of the test last only minutes, so a limit in the wrong unit fires there, too. */
export function lateForCertificates(rule: Pick<Rule, 'expr' | 'forMs'>): string | undefined {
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
