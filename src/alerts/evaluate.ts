import {
  anyValue,
  calculated,
  compared,
  hull,
  type Interval,
  isZero,
  monotone,
} from './interval.ts';
import { isScalar } from './is-scalar.ts';
import { children, comparisons, type Node, nodes, parse } from './promql.ts';

/** What is known about the result of an expression. Undefined if it never has a series. */
type Result = { readonly values: Interval; readonly readsSeries: boolean } | undefined;

/** A filter that every healthy member passes. */
const isUp = /^(?:up|etcd_server_has_leader)\s*(?:\{.*\})?\s*(?:[=>]=\s*1|(?:>|!=)\s*0)$/;

const readsClock = /^(?:time|minute|hour|month|year|days?_\w+)\s*\(\s*\)$/;

/**
 * Evaluates an expression with interval arithmetic. `valuesOf` is asked for each selector, and each function that reads the
 * clock. It returns undefined for a selector without series, and for a clock that does not count as an observation.
 */
export function evaluate(
  expr: string,
  valuesOf: (text: string, isClock: boolean) => Interval | undefined,
): Result {
  const textOf = (node: Node | null): string => (node ? expr.slice(node.from, node.to) : '');
  // Unless it filters them, `absent` asks for missing series on purpose.
  const asksForSeries = (call: Node): boolean =>
    textOf(call).startsWith('absent') &&
    nodes(call).every((each) =>
      each.name === 'BinaryExpr' ? isUp.test(textOf(each)) : !textOf(each).startsWith('ALERTS'),
    );
  const resultOf = (node: Node): Result => {
    const text = textOf(node);
    if (node.name === 'VectorSelector') return observed(valuesOf(text, false));
    if (node.name === 'NumberDurationLiteral' && !Number.isNaN(Number(text)))
      return constant([Number(text), Number(text)]);
    const body = node.getChild('FunctionCallBody');
    if (body && readsClock.test(text)) return observed(valuesOf(text, true)) ?? constant(anyValue);
    if (body && asksForSeries(node)) return observed(anyValue);
    const operands = (body ?? node).getChildren('Expr').map(resultOf);
    if (body) return called(textOf(node.firstChild).toLowerCase(), operands);
    if (node.name === 'BinaryExpr') return combined(node, operands, textOf(node.firstChild));
    if (operands.length === 0) return constant(anyValue);
    const [inner] = operands;
    return inner && node.name === 'UnaryExpr' && text.startsWith('-')
      ? { ...inner, values: calculated('Sub', [0, 0], inner.values) }
      : inner;
  };
  // The parser reads `a or b offset 1m < c` as if the offset were around `a or b`.
  const delays = /\boffset\s+-?\d\w*|@\s*(?:[\d.]+|(?:start|end)\s*\(\s*\))/gi;
  return resultOf(parse(expr.replaceAll(delays, ({ length }) => ' '.repeat(length))));
}

const observed = (values: Interval | undefined): Result => values && { values, readsSeries: true };
const constant = (values: Interval): Result => ({ values, readsSeries: false });

function combined(node: Node, [left, right]: readonly Result[], leftText: string): Result {
  const operator = children(node).find(({ name }, at) => at > 0 && name !== 'LineComment')?.name;
  if (left === undefined) return operator === 'Or' ? right : undefined;
  if (right === undefined) return operator === 'Or' || operator === 'Unless' ? left : undefined;
  const giving = (values: Interval): Result => ({
    values,
    readsSeries: left.readsSeries || right.readsSeries,
  });
  // Whether a filter lets a constant pass is an observation, unless it is the 0 that stands in for missing series.
  const filtered = (values: Interval) => giving(isZero(values) ? values : anyValue);
  if (operator === 'Or') return giving(hull(left.values, right.values));
  if (operator === 'And' || operator === 'Unless') return filtered(left.values);
  if (operator === undefined || !comparisons.includes(operator))
    return giving(calculated(operator ?? '', left.values, right.values));
  const holds = compared(operator, left.values, right.values);
  if (node.getChild('BoolModifier')) return giving([Number(holds ?? 0), Number(holds ?? 1)]);
  const { values } = isScalar(leftText) ? right : left;
  if (holds === undefined) return filtered(values);
  return holds ? giving(values) : undefined;
}

const keepsValues =
  /^(?:vector|scalar|(?:min|max|avg|last)(?:_over_time)?|label_\w+|sort\w*|topk|bottomk)$/;
const keepsZero = /^(?:abs|round|sgn|sqrt|i?rate|increase|i?delta|deriv|changes|resets)$/;
const monotoneFunctions: Readonly<Record<string, (a: number, b: number) => number>> = {
  ceil: Math.ceil,
  floor: Math.floor,
  clamp_min: Math.max,
  clamp_max: Math.min,
};

/** A function or an aggregation. */
function called(name: string, operands: readonly Result[]): Result {
  const known = operands.filter((each) => each !== undefined);
  if (known.length < operands.length) {
    if (name === 'scalar') return constant([NaN, NaN]);
    return name.startsWith('absent') ? constant([1, 1]) : undefined;
  }
  const readsSeries = known.some((each) => each.readsSeries);
  const all = known.map(({ values }) => values);
  const [first = anyValue, second = first] = name.endsWith('k') ? all.toReversed() : all;
  return { values: applied(name, first, second), readsSeries };
}

function applied(name: string, first: Interval, second: Interval): Interval {
  const operation = monotoneFunctions[name];
  if (operation) return monotone(operation, first, second);
  if (keepsValues.test(name) || (keepsZero.test(name) && isZero(first))) return first;
  if (name === 'count') return [1, Infinity];
  return /^sum(?:_over_time)?$/.test(name) ? calculated('Mul', first, [1, Infinity]) : anyValue;
}
