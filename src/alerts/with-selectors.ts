import { parse, selectorsIn } from './promql.ts';

interface Selection {
  readonly selector: string;
  /** Such as `5m`. */
  readonly range: string | undefined;
  /** Its `offset` and `@`, as they are written. */
  readonly delays: string;
}

const modifiers =
  /^(?:\s*\[([^\]:]*)\])?((?:\s*(?:offset\s+-?\w+|@\s*(?:[\d.]+|(?:start|end)\s*\(\s*\))))*)/i;

/** An expression with other text in place of its selectors and their modifiers. Undefined keeps one as it is. */
export function withSelectors(
  whole: string,
  replace: (selection: Selection) => string | undefined,
): string {
  // The definition of a recorded series cannot have an offset.
  const expr = whole.replaceAll(/\)\s*offset\s+-?\w+/gi, ')');
  return selectorsIn(parse(expr)).reduceRight((text, { from, to }) => {
    const [after = '', range, delays = ''] = modifiers.exec(text.slice(to)) ?? [];
    const other = replace({ selector: text.slice(from, to), range, delays });
    return other === undefined ? text : text.slice(0, from) + other + text.slice(to + after.length);
  }, expr);
}
