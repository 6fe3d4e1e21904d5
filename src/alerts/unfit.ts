import { matchersOf, matcherText, neededMetrics, partsOf, rangesOf } from './promql.ts';
import { isOfAnotherJob, type UnmatchedLabels, unmatchedLabels } from './setups.ts';

const members = 3;

/** Why a rule is for another cluster than the one on which drill tests its file; undefined if it fits. */
export function whyUnfit(expr: string, inFile: UnmatchedLabels): string | undefined {
  const unmatched = inFile(expr);
  if (unmatched !== undefined) {
    const { matcher, actual } = unmatched;
    const alone = unmatchedLabels([expr])(expr)?.matcher;
    return alone === undefined
      ? `it selects \`${matcherText(matcher)}\`, but members have \`${matcher.label}="${actual}"\` for the other rules; test it in a separate file`
      : `drill finds no value for \`${alone.label}\` that all its selectors accept: \`${matcherText(alone)}\``;
  }
  const size = partsOf(expr).find(
    ({ expr: value, operator = '', limit }) =>
      ['<', '<=', '!='].includes(operator) &&
      Number(limit) > members &&
      /^[\s(]*(?:sum|count)\b/i.test(value) &&
      rangesOf(value).length === 0 &&
      !matchersOf(value).some(isOfAnotherJob) &&
      neededMetrics(value).every((name) => /^(?:up|etcd_server_(?:has_leader|id))$/.test(name)),
  );
  return size && `it expects ${size.limit} members or more, and drill tests with ${members}`;
}
