import { matcherText } from './matcher.ts';
import { type UnmatchedLabels, unmatchedLabels } from './setups.ts';

/** Why a rule selects other labels than members have in the tests of its file; undefined if it fits. */
export function whyUnfit(expr: string, inFile: UnmatchedLabels): string | undefined {
  const unmatched = inFile(expr);
  if (unmatched === undefined) return undefined;
  const { matcher, actual } = unmatched;
  const alone = unmatchedLabels([expr])(expr)?.matcher;
  return alone === undefined
    ? `it selects \`${matcherText(matcher)}\`, but members have \`${matcher.label}="${actual}"\` for the other rules; test it in a separate file`
    : `drill finds no value for \`${alone.label}\` that all its selectors accept: \`${matcherText(alone)}\``;
}
