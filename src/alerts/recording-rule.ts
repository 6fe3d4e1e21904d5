import { type Matcher, matcherText, maySelect } from './matcher.ts';
import { matchersOf, metricOf, parse, selectorsIn, withoutComments } from './promql.ts';

export interface RecordingRule {
  readonly record: string;
  readonly expr: string;
  readonly labels: Readonly<Record<string, string>>;
}

/** The rules that record the series of a selector. Rules of one name differ by their labels. */
export function rulesBehind<Rule extends RecordingRule>(
  selector: string,
  recorded: readonly Rule[],
): Rule[] {
  const [metric, matchers] = [metricOf(selector), matchersOf(selector)];
  const isByPattern = matchers.some(({ label }) => label === '__name__');
  return recorded.filter(
    ({ record, labels }) =>
      (metric ? record === metric : isByPattern) &&
      maySelect(matchers, { ...labels, __name__: record }),
  );
}

/** An expression with the definitions of recording rules in place of their names, for the series that it selects. */
export function expanded(expr: string, recorded: readonly RecordingRule[]): string {
  let text = expr;
  for (const selector of selectorsIn(parse(expr)).toReversed()) {
    const own = expr.slice(selector.from, selector.to);
    const [name, matchers, behind] = [metricOf(own), matchersOf(own), rulesBehind(own, recorded)];
    const named = recorded.filter(({ record }) => record === name);
    const parts = (behind.length > 0 ? behind : named.slice(-1)).map((rule) =>
      narrowed(
        withoutComments(rule.expr),
        matchers.filter(({ label }) => !(label in rule.labels)),
      ),
    );
    if (!name || parts.length === 0) continue;
    const definition = parts.map((part) => (parts.length > 1 ? `(${part})` : part)).join(' or ');
    const others = recorded.filter(({ record }) => record !== name);
    // The range of a metric becomes a subquery: `x[5m]` → `(sum(up))[5m:]`.
    const rest = text.slice(selector.to).replace(/^(\s*\[[^\]:]*)\]/, '$1:]');
    const before = text.slice(0, selector.from).replace(/\bgroup_(?:left|right)\s+$/i, '$&() ');
    text = `${before}(${expanded(definition, others)})${rest}`;
  }
  return text;
}

/** Adds conditions to every selector. */
export function narrowed(expr: string, matchers: readonly Matcher[]): string {
  if (matchers.length === 0) return expr;
  const added = matchers.map(matcherText).join(', ');
  return selectorsIn(parse(expr)).reduceRight((text, selector) => {
    const own = selector.getChild('LabelMatchers');
    const [at, more] = own ? [own.from + 1, `${added}, `] : [selector.to, `{${added}}`];
    return `${text.slice(0, at)}${more}${text.slice(at)}`;
  }, expr);
}
