import { children, type Node, parse } from './promql.ts';

/** What the result of an expression can be. */
const [empty, constant, varying] = [0, 1, 2];

/** With a plain selector, or one for what is up, `absent` asks for missing series on purpose. */
const asksForSeries =
  /^\w+\s*\(\s*(?!ALERTS)(?:[\w:]*(?:\{[^}]*\})?(?:\[\w+\])?(?: offset \w+)?|up(?:\{[^}]*\})?\s*(?:== ?1|> ?0))\s*\)$/;

/** Whether any series can change the result of an expression, if only some of its selectors may have series. */
export function observes(expr: string, mayHaveSeries: (selector: string) => boolean): boolean {
  const resultOf = (node: Node): number => {
    const text = expr.slice(node.from, node.to);
    if (node.name === 'VectorSelector') return mayHaveSeries(text) ? varying : empty;
    const parts = children(node).map(resultOf);
    if (node.name === 'FunctionCall' && text.startsWith('absent'))
      return asksForSeries.test(text) ? varying : Math.max(constant, ...parts);
    if (node.getChild('Or')) return Math.max(parts[0] ?? empty, parts.at(-1) ?? empty);
    const needed = node.getChild('Unless') ? parts.slice(0, 1) : parts;
    return needed.includes(empty) ? empty : Math.max(constant, ...parts);
  };
  return resultOf(parse(expr)) === varying;
}
