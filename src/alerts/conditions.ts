import type { Rule, RuleTest } from './judge-rule.ts';
import { partsOf } from './promql.ts';

type Values = Pick<RuleTest, 'values' | 'asked'>;

/** What is to be said of the operands of `and` and `or` that had no value in any test, although others had. */
export function unmetIn(
  { expr }: Pick<Rule, 'expr'>,
  tests: readonly Values[],
): { readonly state: 'part' | 'open'; readonly text: string } | undefined {
  const all = partsOf(expr).flatMap((part) => (part.kind === 'condition' ? part.expr : []));
  const unseen = all.filter((each) => !tests.some(({ values }) => values.has(each)));
  if (unseen.length === 0 || unseen.length === all.length) return undefined;
  const { length } = unseen.filter((each) => tests.every(({ asked }) => asked?.has(each) ?? true));
  return length > 0
    ? { state: 'part', text: `${length} of its ${all.length} conditions was never true` }
    : {
        state: 'open',
        text: `${unseen.length} of its ${all.length} conditions cannot be evaluated alone`,
      };
}

const started = 'process_start_time_seconds';

/** Why a rule that fired may be silent at another time. */
export function timeLimitIn({ expr }: Pick<Rule, 'expr'>): string | undefined {
  const bare = expr.replaceAll(/"(?:[^"\\]|\\.)*"|#.*/g, '');
  if (/\b(?:hour|minute|day_of_\w+|month|year)\s*\(/.test(bare))
    return 'it depends on the time or the date, and drill tested only one';
  const asksForYouth = partsOf(expr).some(({ kind, expr: value, operator = '', limit = '' }) => {
    if (kind !== 'value' || !/^[<>]/.test(operator)) return false;
    if (![started, 'time()'].every((word) => `${value} ${limit}`.includes(word))) return false;
    const isYoung = value.includes('time()') === operator.startsWith('<');
    return isYoung !== /\bunless\b/i.test(expr.slice(0, expr.indexOf(value)));
  });
  return asksForYouth && /\b(?:and|unless)\b/i.test(bare)
    ? 'it asks for a member that started recently, so it may be silent on an older cluster'
    : undefined;
}
