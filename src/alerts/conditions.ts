import type { Rule, RuleTest } from './judge-rule.ts';
import { comparisons, type Node, nodes, parse, partsOf, selectorsIn } from './promql.ts';

type Values = Pick<RuleTest, 'values' | 'asked'>;

/** Reports the operands of `and` and `or` that had no value in any test, although others had one. */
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

const ofCalendar = /^(?:Minute|Hour|DayOf\w+|DaysInMonth|Month|Year)$/;

/** Why a rule that fired may be silent at another time. */
export function timeLimitIn({ expr }: Pick<Rule, 'expr'>): string | undefined {
  const all = nodes(parse(expr));
  const textOf = (node: Node | null): string => (node ? expr.slice(node.from, node.to) : '');
  const hasTime = (node: Node | null): boolean => textOf(node).includes('time()');
  // `parse` puts a function of the calendar in place of `holt_winters`.
  const isOfCalendar = (node: Node): boolean =>
    (ofCalendar.test(node.name) && textOf(node) !== 'holt_winters') ||
    (node.getChild('Mod') !== null && /\btime(?:stamp)?\s*\(/.test(textOf(node.firstChild))) ||
    (comparisons.some((name) => node.getChild(name)) &&
      hasTime(node) &&
      selectorsIn(node).length === 0);
  if (all.some(isOfCalendar))
    return 'it depends on the time or the date, and drill tested only one';
  const asksForYouth = (node: Node): boolean => {
    const isLess = (node.getChild('Lss') ?? node.getChild('Lte')) !== null;
    const isComparison = isLess || (node.getChild('Gtr') ?? node.getChild('Gte')) !== null;
    if (!isComparison || !hasTime(node) || !textOf(node).includes(started)) return false;
    const isAge = textOf(node).indexOf('time()') < textOf(node).indexOf(started);
    return (isAge === isLess) !== isNegated(node);
  };
  return all.some(asksForYouth) && all.some(({ name }) => name === 'And' || name === 'Unless')
    ? 'it asks for a member that started recently, so it may be silent on an older cluster'
    : undefined;
}

/** Whether it is to the right of an odd number of `unless`. */
export function isNegated({ parent, from }: Node): boolean {
  if (parent === null) return false;
  return from > (parent.getChild('Unless')?.from ?? Infinity) !== isNegated(parent);
}
