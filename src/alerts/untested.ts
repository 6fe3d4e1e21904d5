import { evaluate } from './evaluate.ts';
import { anyValue, type Interval } from './interval.ts';
import type { Rule } from './judge-rule.ts';
import { metricOf, nodes, parse, selectorsOf } from './promql.ts';
import { type AlertTest, metricsOf } from './tests.ts';

/** The certificates of the test last only minutes, so a limit in the wrong unit fires there, too. */
export function tooLateIn({ expr, forMs }: Pick<Rule, 'expr' | 'forMs'>): string | undefined {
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
  return mayFire(0.1) && !mayFire(forMs / 1000 + 3599.9)
    ? 'it cannot fire an hour before the expiry; `time()` counts seconds'
    : undefined;
}

/** The tests stop at most two of three members, and only for minutes. Completes "it is silent …". */
export function silentIn({ expr }: Pick<Rule, 'expr'>, { id }: AlertTest): string | undefined {
  const [up, other] = selectorsOf(expr).filter((selector) => metricOf(selector) === 'up');
  // Another `up` may be that of another program.
  if (up === undefined || other !== undefined || !metricsOf(expr).includes('up')) return undefined;
  const mayFire = (ofEtcd?: Interval): boolean => {
    const valuesOf = (text: string): Interval | undefined => {
      if (text === up) return [0, 0];
      return metricOf(text).startsWith('etcd_server_') ? ofEtcd : anyValue;
    };
    return evaluate(expr, valuesOf, (selector) => selector === up) !== undefined;
  };
  // As in `etcd_server_has_leader == 0 and up > 0`, where `up` only says for which members the rule is.
  const isGuard = /_leader\b/.test(expr) && /\band\b/i.test(expr) && !mayFire(anyValue);
  if (isGuard || mayFire()) return undefined;
  if (id === 'quorum-lost') return 'once all members stay down';
  return id === 'member-down' && isPerMember(expr) ? 'once a member stays down' : undefined;
}

const isPerMember = (expr: string): boolean =>
  nodes(parse(expr)).every((node) => {
    if (!['AggregateExpr', 'MatchingModifierClause'].includes(node.name))
      return node.name !== 'Scalar';
    const { from, to } = node.getChild('AggregateModifier') ?? node;
    return /^(?:by|on)\s*\([^)]*\b(?:instance|pod)\b/i.test(expr.slice(from, to));
  });
