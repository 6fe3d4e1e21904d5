import { children, type Node, nodes, parse } from './promql.ts';

/** What the result of an expression can be. */
const [empty, zero, constant, varying] = [0, 1, 2, 3];

/** A filter that every healthy member passes. */
const isUp = /^(?:up|etcd_server_has_leader)\s*(?:\{.*\})?\s*(?:[=>]=\s*1|(?:>|!=)\s*0)$/;

/** These give another number for 0. */
const makesOfZero = ['Count', 'CountValues', 'Group', 'BoolModifier', 'Pow'];

/** These comparisons give 0 for 0. */
const keepsZero = /^\s*(?:>\s*bool\s+[\d.]+|!=\s*bool\s+0)$/i;

const readsClock = /^(?:time|minute|hour|month|year|days?_\w+)\s*\(\s*\)$/;

/** Whether any series can change the result of an expression, if only some of its selectors may have series. A rule may also fire by the clock. */
export function observes(
  expr: string,
  mayHaveSeries: (selector: string) => boolean,
  isRule = false,
): boolean {
  const textOf = ({ from, to }: Node): string => expr.slice(from, to);
  // Unless it filters them, `absent` asks for missing series on purpose.
  const asksForSeries = (absent: Node): boolean =>
    nodes(absent).every((each) =>
      each.name === 'BinaryExpr' ? isUp.test(textOf(each)) : !textOf(each).startsWith('ALERTS'),
    );
  const resultOf = (node: Node): number => {
    if (node.name === 'VectorSelector') return mayHaveSeries(textOf(node)) ? varying : empty;
    if (node.name === 'NumberDurationLiteral') return Number(textOf(node)) === 0 ? zero : constant;
    if (isRule && readsClock.test(textOf(node))) return varying;
    const parts = children(node).map(resultOf);
    const [left = empty, right = empty] = [parts[0], parts.at(-1)];
    if (node.name === 'FunctionCall' && textOf(node).startsWith('absent'))
      return asksForSeries(node) ? varying : Math.max(constant, ...parts);
    if (node.getChild('Or')) return Math.max(left, right);
    if (node.getChild('Unless') ? left === empty : parts.includes(empty)) return empty;
    // A share of nothing is 0, whatever the total.
    if (node.getChild('Div') && left === zero) return zero;
    if (node.getChild('Mul') && Math.min(left, right) === zero) return zero;
    if (left === zero && keepsZero.test(expr.slice(node.firstChild?.to, node.to))) return zero;
    const isCall = node.name === 'FunctionCall' && !textOf(node).startsWith('vector');
    return Math.max(isCall || makesOfZero.includes(node.name) ? constant : zero, ...parts);
  };
  // The parser reads `a or b offset 1m < c` as if the offset were around `a or b`.
  const undelayed = expr.replaceAll(/\boffset\s+-?\d\w*/gi, ({ length }) => ' '.repeat(length));
  return resultOf(parse(undelayed)) === varying;
}
