import {
  anyValue,
  calculated,
  compared,
  hull,
  type Interval,
  isPoint,
  isZero,
  monotone,
} from './interval.ts';
import { isScalar } from './is-scalar.ts';
import { children, comparisons, type Node, nodes, parse, selectorsIn } from './promql.ts';
import { promSeconds } from './read-rules.ts';

/** What is known about the result of an expression. Undefined if it never has a series. */
type Result = { readonly values: Interval; readonly readsSeries: boolean } | undefined;

/** A filter that every healthy member passes. */
const isUp = /^(?:up|etcd_server_has_leader)\s*(?:\{.*\})?\s*(?:[=>]=\s*1|(?:>|!=)\s*0)$/;

const readsClock = /^(?:time|minute|hour|month|year|days?_\w+)\s*\(\s*\)$/;

/**
 * Evaluates an expression with interval arithmetic. `valuesOf` is asked for each selector, and each function that reads the
 * clock. It returns undefined for a selector without series, and for a clock that does not count as an observation.
 * `exists` is true for a selector that certainly has series.
 */
export function evaluate(
  expr: string,
  valuesOf: (text: string, isClock: boolean) => Interval | undefined,
  exists: (selector: string) => boolean = () => false,
): Result {
  const textOf = (node: Node | null): string => (node ? expr.slice(node.from, node.to) : '');
  const missesNothing = (call: Node): boolean =>
    textOf(call).startsWith('absent') &&
    nodes(call).every(({ name }) => name !== 'BinaryExpr') &&
    selectorsIn(call).some((each) => exists(textOf(each)));
  // Unless it filters them, `absent` asks for missing series on purpose.
  const asksForSeries = (call: Node): boolean =>
    textOf(call).startsWith('absent') &&
    nodes(call).every((each) =>
      each.name === 'BinaryExpr' ? isUp.test(textOf(each)) : !textOf(each).startsWith('ALERTS'),
    );
  const resultOf = (node: Node): Result => {
    const text = textOf(node);
    if (node.name === 'VectorSelector') return observed(valuesOf(text, false));
    if (node.name === 'NumberDurationLiteral') {
      const number = promSeconds(text);
      return constant(Number.isNaN(number) ? anyValue : [number, number]);
    }
    const body = node.getChild('FunctionCallBody');
    if (body && readsClock.test(text)) return observed(valuesOf(text, true)) ?? constant(anyValue);
    if (body && missesNothing(node)) return undefined;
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
  const delays = /\boffset(?:\s+-?\d\w*|\s*\([^()]*\))|@\s*(?:[\d.]+|(?:start|end)\s*\(\s*\))/gi;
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
  // A share of nothing is 0, whatever the total.
  if ((operator === 'Div' || operator === 'Mod') && isZero(left.values))
    return isZero(right.values) ? constant([NaN, NaN]) : left;
  if (operator === undefined || !comparisons.includes(operator))
    return giving(calculated(operator ?? '', left.values, right.values));
  const holds = compared(operator, left.values, right.values);
  if (node.getChild('BoolModifier')) return giving([Number(holds ?? 0), Number(holds ?? 1)]);
  const { values } = isScalar(leftText) ? right : left;
  if (holds === undefined) return filtered(values);
  return holds ? giving(values) : undefined;
}

const keepsValues =
  /^(?:vector|scalar|(?:min|max|avg|last|quantile)(?:_over_time)?|label_\w+|sort\w*|topk|bottomk)$/;
const keepsZero = /^(?:sgn|sqrt|i?rate|increase|i?delta|deriv|changes|resets)$/;
const takesNumberFirst = /^(?:topk|bottomk|quantile)/;
/** These tell which series exist, even if their values are all the same. */
const readsExistence = /^(?:count|sum|absent|present|group|timestamp)/;

/** A function or an aggregation. */
function called(name: string, operands: readonly Result[]): Result {
  const known = operands.filter((each) => each !== undefined);
  if (known.length < operands.length) {
    if (name === 'scalar') return constant([NaN, NaN]);
    return name.startsWith('absent') ? constant([1, 1]) : undefined;
  }
  const readsSeries = known.some((each) => each.readsSeries);
  const all = known.map(({ values }) => values);
  // It is NaN while there is no series.
  if (name === 'scalar' && readsSeries && !all.every(isPoint)) return observed(anyValue);
  const values = applied(name, takesNumberFirst.test(name) ? all.toReversed() : all);
  if (values) return { values, readsSeries };
  const isSame = all.every(isPoint) && !readsExistence.test(name);
  return { values: anyValue, readsSeries: readsSeries && !isSame };
}

/** Undefined if the values are not known. */
function applied(
  name: string,
  [first = anyValue, second = [1, 1], third = anyValue]: readonly Interval[],
): Interval | undefined {
  switch (name) {
    case 'ceil':
    case 'floor':
      return monotone(Math[name], first, first);
    case 'round':
      return isPoint(second) ? monotone((a, b) => Math.round(a / b) * b, first, second) : undefined;
    case 'abs':
      return [Math.max(0, first[0], -first[1]), Math.max(-first[0], first[1])];
    case 'clamp_min':
      return monotone(Math.max, first, second);
    case 'clamp_max':
      return monotone(Math.min, first, second);
    case 'clamp':
      return monotone(Math.min, monotone(Math.max, first, second), third);
    case 'count':
      return [1, Infinity];
    case 'sum':
    case 'sum_over_time':
      return calculated('Mul', first, [1, Infinity]);
    default:
      return keepsValues.test(name) || (keepsZero.test(name) && isZero(first)) ? first : undefined;
  }
}
