import { parser } from '@prometheus-io/lezer-promql';
import type { Matcher } from './matcher.ts';

type Node = ReturnType<typeof parser.parse>['topNode'];

/** Each rule is read many times, for each of its tests. */
const parsed = new Map<string, Node>();

export function parse(expr: string): Node {
  const tree = parsed.get(expr) ?? parser.parse(inGrammar(expr)).topNode;
  parsed.set(expr, tree);
  return tree;
}

/** The grammar lacks `holt_winters` of Prometheus 2, and numbers such as `5.`. Texts of the same length keep all positions. */
const inGrammar = (expr: string): string =>
  expr
    .replaceAll(/\bholt_winters\b/g, 'day_of_month')
    .replaceAll(/(?<![\w.])(\d+)\.(?![\w.])/g, '$1 ');

/** What is wrong with an expression; undefined if it can be parsed. */
export function syntaxError(expr: string): string | undefined {
  const wrong = nodes(parse(expr)).find(({ type }) => type.isError);
  return (
    wrong &&
    `the expression is not valid PromQL near \`${expr.slice(Math.max(0, wrong.from - 20), wrong.to + 20).trim()}\`.`
  );
}

/**
 * A part of an expression that explains why a rule fires or stays silent:
 *
 * - `metric`: a metric without its labels; `selector`: the same with them;
 * - `condition`: the whole expression with one operand of `and`, `or` or `unless` in place of both;
 * - `value`, `limit`: both sides of a comparison.
 */
export interface Part {
  readonly kind: 'metric' | 'selector' | 'condition' | 'value' | 'limit';
  readonly expr: string;
  /** `value`, `limit`: the operator of the comparison. */
  readonly operator?: string;
  /** `value`: the other side. */
  readonly limit?: string;
}

const comparisons: readonly string[] = ['Gtr', 'Gte', 'Lss', 'Lte', 'Eql', 'Neq'];
const sets: readonly string[] = ['And', 'Or', 'Unless'];

/** The parts of an expression, each once. */
export function partsOf(expr: string): Part[] {
  const textOf = ({ from, to }: { from: number; to: number }): string => expr.slice(from, to);
  const all = nodes(parse(expr));
  const parts = all.flatMap((node): Part[] => {
    if (node.name === 'VectorSelector') {
      const metric = node.getChild('Identifier');
      return [
        ...(metric ? [{ kind: 'metric', expr: textOf(metric) } as const] : []),
        { kind: 'selector', expr: textOf(node) },
      ];
    }
    if (node.name !== 'BinaryExpr') return [];
    const [left, right] = [node.firstChild, node.lastChild];
    const operator = children(node).find(({ name }) => [...comparisons, ...sets].includes(name));
    if (left === null || right === null || operator === undefined) return [];
    if (sets.includes(operator.name))
      return (operator.name === 'Or' ? alternativesOf(node) : [left, right])
        .filter((side) => !isDefault(expr, side) && !(operator.name === 'Unless' && side === right))
        .map((side) => ({
          kind: 'condition',
          expr: `${expr.slice(0, node.from)}(${textOf(side)})${expr.slice(node.to)}`,
        }));
    if (node.getChild('BoolModifier')) return [];
    const sign = { operator: textOf(operator) };
    return [
      { kind: 'value', expr: textOf(left), ...sign, limit: textOf(right) },
      { kind: 'limit', expr: textOf(right), ...sign },
    ];
  });
  const keyOf = (part: Part): string => `${part.kind} ${part.expr} ${part.operator ?? ''}`;
  return [...new Map(parts.map((part) => [keyOf(part), part])).values()];
}

const isOr = (node: Node | null): boolean =>
  node?.name === 'BinaryExpr' && node.getChild('Or') !== null;

/** All operands of `a or b or c`, which parses as `(a or b) or c`. None for an inner part of such a chain. */
function alternativesOf(or: Node): Node[] {
  const leaves = (node: Node | null): Node[] => {
    const inner = node && unwrapped(node);
    if (!inner || !isOr(inner)) return node ? [node] : [];
    return [inner.firstChild, inner.lastChild].flatMap(leaves);
  };
  let outer = or.parent;
  while (outer?.name === 'ParenExpr') outer = outer.parent;
  return isOr(outer) ? [] : leaves(or);
}

const unwrapped = (node: Node): Node =>
  node.name === 'ParenExpr' && node.firstChild ? unwrapped(node.firstChild) : node;

/** The sides of an expression that is one comparison with a number: `x > 100 * 1024`. */
export function comparisonOf(expr: string) {
  const first = partsOf(expr).find(({ kind }) => kind === 'value');
  const { expr: value = '', operator = '', limit = '' } = first ?? {};
  const squeezed = (text: string): string => text.replaceAll(/[\s()]/g, '');
  const isWhole = squeezed(withoutComments(expr)) === squeezed(value + operator + limit);
  const number = limit.split('*').reduce((product, each) => product * Number(each || NaN), 1);
  return isWhole && !Number.isNaN(number) ? { value, operator, limit: number } : undefined;
}

/** The metrics without which an expression cannot fire: not those whose absence it reports. */
export const neededMetrics = (expr: string): string[] => metricsIn(expr, parse(expr));

/**
 * The same without those that only say when or where a rule applies: after `unless`, and the state of a member in
 * `… and etcd_server_is_leader == 1`.
 */
export function watchedMetrics(expr: string): string[] {
  const isState = (side: Node): boolean =>
    metricsIn(expr, side).every((name) => /^(?:up|etcd_server_(?:has|is)_leader)$/.test(name));
  const isUsual = (side: Node): boolean =>
    isState(side) && /==\s*1[\s)]*$/.test(expr.slice(side.from, side.to));
  const top = parse(expr);
  const guards = nodes(top).flatMap((node) => {
    const { firstChild: left, lastChild: right } = node;
    if (node.name !== 'BinaryExpr' || left === null || right === null) return [];
    if (node.getChild('Unless')) return isUsual(left) ? left : right;
    if (!node.getChild('And') && !node.getChild('Mul')) return [];
    if (isState(left) !== isState(right)) return isState(left) ? left : right;
    return [right, left].find(isUsual) ?? [];
  });
  return metricsIn(expr, top, guards);
}

const metricsIn = (expr: string, top: Node, without: readonly Node[] = []): string[] => [
  ...new Set(
    selectorsIn(top).flatMap((node) => {
      const metric = node.getChild('Identifier');
      const isLeftOut = without.some(({ from, to }) => from <= node.from && node.to <= to);
      return metric && !isInAbsent(node) && !isLeftOut ? expr.slice(metric.from, metric.to) : [];
    }),
  ),
];

export const selectorsIn = (top: Node): Node[] =>
  nodes(top).filter(({ name }) => name === 'VectorSelector');

export const selectorsOf = (expr: string): string[] => [
  ...new Set(delaysOf(expr).map(({ selector }) => selector)),
];

/** Each selector with the offsets and subquery steps around it, outermost first. A default step is empty. */
export const delaysOf = (expr: string): { selector: string; delays: Delay[] }[] =>
  selectorsIn(parse(expr)).map((node) => {
    const textOf = (part?: Node | null): string => (part ? expr.slice(part.from, part.to) : '');
    const delays: Delay[] = [];
    // The parser reads `a - b offset 1m` as if the offset were around both.
    let isLast = true;
    for (let outer = node.parent; outer; outer = outer.parent) {
      if (outer.name === 'BinaryExpr') isLast &&= (outer.lastChild?.from ?? 0) <= node.from;
      if (outer.name === 'SubqueryExpr') isLast = true;
      if (outer.name === 'OffsetExpr' && isLast)
        delays.unshift({ offset: textOf(outer.getChild('OffsetDurationExpr')) });
      if (outer.name === 'SubqueryExpr')
        delays.unshift({ step: textOf(outer.getChildren('DurationExpr')[1]) });
    }
    return { selector: textOf(node), delays };
  });

type Delay = { readonly offset: string } | { readonly step: string };

/** Without those around the expression: one at its end would hide what follows. */
export function withoutComments(expr: string): string {
  const node = children(parse(expr)).find(({ name }) => name !== 'LineComment');
  return node ? expr.slice(node.from, node.to) : expr;
}

/** The conditions on labels in an expression, without those that name a metric. */
export const matchersOf = (expr: string): Matcher[] =>
  selectorsIn(parse(expr)).flatMap((selector) => readSelector(expr, selector).matchers);

/** The metric of `x`, `{"x"}` or `{__name__="x"}`. Empty if a selector may have several. */
export function metricOf(selector: string): string {
  const [node] = selectorsIn(parse(selector));
  return node ? readSelector(selector, node).metric : '';
}

function readSelector(expr: string, selector: Node): { metric: string; matchers: Matcher[] } {
  const textOf = (node?: Node | null): string => (node ? expr.slice(node.from, node.to) : '');
  const braces = selector.getChild('LabelMatchers');
  const all = (braces?.getChildren('UnquotedLabelMatcher') ?? []).map((node) => ({
    label: textOf(node.getChild('LabelName')),
    operator: textOf(node.getChild('MatchOp')),
    value: unquoted(textOf(node.getChild('StringLiteral'))),
  }));
  const name = all.find(({ label, operator }) => label + operator === '__name__=');
  const metric =
    name?.value ??
    (textOf(selector.getChild('Identifier')) ||
      unquoted(textOf(braces?.getChild('QuotedLabelName'))));
  return { metric, matchers: all.flatMap((each) => (each === name ? [] : { metric, ...each })) };
}

const unquoted = (literal: string): string =>
  literal.startsWith('`') ? literal.slice(1, -1) : literal.slice(1, -1).replaceAll(/\\(.)/g, '$1');

const isInAbsent = ({ parent }: Node): boolean =>
  parent !== null &&
  (parent.getChild('FunctionIdentifier')?.firstChild?.name.startsWith('Absent') === true ||
    isInAbsent(parent));

/** `absent(x)`, `vector(0)` and `0 * x` stand in for missing series; they are no condition. */
function isDefault(expr: string, node: Node): boolean {
  const factors = unwrapped(node).getChild('Mul') ? children(unwrapped(node)) : [];
  return (
    factors.some(({ from, to }) => expr.slice(from, to) === '0') ||
    nodes(node).some(({ name }) => name.startsWith('Absent') || name === 'Vector')
  );
}

const ranges: readonly string[] = ['MatrixSelector', 'SubqueryExpr'];

/** The functions that an expression calls, once for each call. */
export const functionsOf = (expr: string): string[] =>
  nodes(parse(expr))
    .filter(({ name }) => name === 'FunctionIdentifier')
    .map(({ from, to }) => expr.slice(from, to));

export const hasOffset = (expr: string): boolean =>
  nodes(parse(expr)).some(({ name }) => name === 'OffsetExpr');

/** Each selector with the functions, aggregations and operators around it, innermost first: `rate`, `sum`, `>`. */
export function operationsAround(expr: string): { selector: string; operations: string[] }[] {
  const textOf = ({ from, to }: Node): string => expr.slice(from, to);
  const around = ({ parent }: Node): string[] => {
    if (parent === null) return [];
    const operation = operationOf(parent);
    return [...(operation ? [textOf(operation).toLowerCase()] : []), ...around(parent)];
  };
  return selectorsIn(parse(expr)).map((node) => ({
    selector: textOf(node),
    operations: around(node),
  }));
}

function operationOf(node: Node): Node | null | undefined {
  if (node.name !== 'BinaryExpr')
    return node.getChild('FunctionIdentifier') ?? node.getChild('AggregateOp');
  return children(node).filter(({ name }) => name !== 'LineComment')[1];
}

/** The ranges of selectors and subqueries, as they are written: `1h`. */
export const rangesOf = (expr: string): string[] =>
  nodes(parse(expr))
    .filter(({ name, prevSibling }) => name === 'DurationExpr' && prevSibling?.name !== name)
    .map(({ from, to }) => expr.slice(from, to));

/** For each selector, its range and those of the subqueries around it. */
export function nestedRangesOf(expr: string): string[][] {
  const around = (node: Node | null): string[] => {
    if (node === null) return [];
    const range = ranges.includes(node.name) ? node.getChild('DurationExpr') : null;
    return [...(range ? [expr.slice(range.from, range.to)] : []), ...around(node.parent)];
  };
  return nodes(parse(expr))
    .filter(({ name }) => name === 'VectorSelector')
    .map(around);
}

const children = (node: Node): Node[] => {
  const found: Node[] = [];
  for (let child = node.firstChild; child; child = child.nextSibling) found.push(child);
  return found;
};

const nodes = (node: Node): Node[] => [node, ...children(node).flatMap(nodes)];

/** The labels in `by (…)` and `on (…)`. */
export const groupedBy = (expr: string): string[] =>
  nodes(parse(expr))
    .filter(
      ({ name, prevSibling }) =>
        name === 'GroupingLabels' && /^(?:By|On)$/.test(prevSibling?.name ?? ''),
    )
    .flatMap(({ from, to }) => expr.slice(from, to).match(/[^\s"(),]+/g) ?? []);
