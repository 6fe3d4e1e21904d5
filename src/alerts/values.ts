import type { RuleFinding } from './finding.ts';
import { comparisonOf, partsOf } from './promql.ts';
import type { Rule } from './read-rules.ts';
import type { RuleTest } from './recorded-test.ts';
import { firingIn } from './spans.ts';

/** Adds the value of a rule that came nearest to its limit, or went furthest beyond it. */
export function withValue(text: string, { expr: whole }: Rule, one: RuleTest): string {
  const [first, second] = partsOf(whole).filter(({ kind }) => kind === 'value');
  // Of several comparisons, only one around all others says something about the whole rule.
  if (!first || (second && !comparisonOf(whole))) return text;
  const { expr, operator = '', limit = '' } = first;
  const seen = seenIn(one, expr);
  if (seen.length === 0) return `${text}: \`${expr}\` had no value`;
  if (!/^[<>]/.test(operator)) return text;
  const isUpper = operator.startsWith('>');
  const extreme = isUpper ? Math.max(...seen) : Math.min(...seen);
  // Values are sampled at other moments than the rule is evaluated, so they can miss the peak that fired it.
  const isWithin = isUpper ? extreme < Number(limit) : extreme > Number(limit);
  if (isWithin && firingIn(one, 'hosts').length > 0) return text;
  const shown = Number(extreme.toPrecision(3));
  return `${text}: value ${shown} (limit ${limit.replaceAll(/\s+/g, ' ')})`;
}

/** The smallest and largest value that a part of a rule had at each moment of a test. */
export const seenIn = ({ values }: RuleTest, expr: string): number[] =>
  values.get(expr)?.points.flatMap(([, least, most]) => [least, most]) ?? [];

/** Operands of `and` and `or` that had no value in any test, although others had one. The text follows "but". */
export function unmetConditionsIn(
  { expr }: Rule,
  tests: readonly RuleTest[],
): RuleFinding | undefined {
  const all = partsOf(expr).flatMap((part) => (part.kind === 'condition' ? part.expr : []));
  const unmet = all.filter((each) => tests.every((one) => seenIn(one, each).length === 0));
  if (unmet.length === 0 || unmet.length === all.length) return undefined;
  const share = `${unmet.length} of its ${all.length} conditions`;
  const wereAnswered = unmet.every((each) => tests.every(({ values }) => values.has(each)));
  return wereAnswered
    ? { code: 'condition-unmet', text: `no test met ${share}` }
    : { code: 'cannot-tell', text: `Prometheus cannot evaluate ${share} alone` };
}
