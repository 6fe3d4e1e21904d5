import { evaluate } from './evaluate.ts';
import { anyValue } from './interval.ts';
import type { Rule } from './judge-rule.ts';
import { metricOf, nodes, parse, selectorsOf } from './promql.ts';
import { type AlertTest, metricsOf } from './tests.ts';

/** The certificates of the test last only minutes, so a limit in the wrong unit fires there, too. */
export function tooLateIn({ expr, forMs }: Pick<Rule, 'expr' | 'forMs'>): string | undefined {
  const isExpiry = (selector: string): boolean => /cert\w*expir/.test(metricOf(selector));
  // Without `time()`, the unit of the metric is unknown.
  if (!/\btime\s*\(/.test(expr) || !selectorsOf(expr).some(isExpiry)) return undefined;
  const now = Date.now() / 1000;
  const early = evaluate(expr, (text, isClock) => {
    if (isClock) return text.startsWith('time') ? [now, now] : anyValue;
    return isExpiry(text) ? [now + forMs / 1000 + 3599.9, Infinity] : anyValue;
  });
  return early
    ? undefined
    : 'its limit is in seconds, so it fires less than an hour before the expiry';
}

/** The tests stop at most two of three members, and only for minutes. Completes "it is silent …". */
export function silentIn({ expr }: Pick<Rule, 'expr'>, { id }: AlertTest): string | undefined {
  const [up, other] = selectorsOf(expr).filter((selector) => metricOf(selector) === 'up');
  // Another `up` may be that of another program.
  if (up === undefined || other !== undefined || !metricsOf(expr).includes('up')) return undefined;
  if (evaluate(expr, (text) => (text === up ? [0, 0] : anyValue))) return undefined;
  if (id === 'quorum-lost') return 'once all members stay down';
  const isPerMember = !nodes(parse(expr)).some(({ name }) =>
    ['AggregateExpr', 'MatchingModifierClause', 'Scalar'].includes(name),
  );
  return id === 'member-down' && isPerMember ? 'once a member stays down' : undefined;
}
