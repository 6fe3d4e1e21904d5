import { formatDuration } from '../lib/duration.ts';
import type { Rule, RuleResult, RuleTest } from './judge-rule.ts';
import { neededMetrics, partsOf } from './promql.ts';
import {
  type During,
  foreignIn,
  missingFor,
  soonMs,
  unusedIn,
  whySilent,
  windowMs,
} from './reasons.ts';
import { isWronglySilent } from './wrongly-silent.ts';

/** A rule that is silent during its fault is wrong only with evidence. */
export function judgeSilence(
  rule: Rule,
  { test, values }: RuleTest,
  wrong: During,
  wasPending: boolean,
): RuleResult {
  const silent = `silent while ${test.during}`;
  const missing = missingFor(rule, values);
  // Rules for several releases have the old name of a metric beside the new one.
  const hasAlternative =
    /\b(?:or|unless)\b/i.test(rule.expr) &&
    partsOf(rule.expr).some(
      ({ kind, expr }) =>
        kind === 'selector' &&
        values.has(expr) &&
        neededMetrics(expr).some((name) => test.moves?.test(name)),
    );
  if (missing !== undefined && !hasAlternative)
    return { state: 'wrong', text: `${silent}: ${missing}` };
  const foreign = foreignIn(rule, values);
  if (foreign !== undefined)
    return {
      state: 'open',
      text: `silent, but it needs \`${foreign}\`, which drill does not have`,
    };
  const unused = unusedIn(rule, values);
  if (unused !== undefined)
    return {
      state: 'open',
      text: `${silent}, but etcd has \`${unused}\` only after an event that the test did not cause`,
    };
  const lastedMs = wrong.endMs - wrong.startMs;
  if (lastedMs < rule.forMs + windowMs(rule) + soonMs)
    return {
      state: 'open',
      text: `silent, but its fault was too short: ${formatDuration(lastedMs)}`,
    };
  const why = whySilent(rule, wrong, wasPending, values);
  return isWronglySilent(rule.expr, test, wrong, values, wasPending)
    ? { state: 'wrong', text: `${silent}${why}` }
    : { state: 'open', text: `${silent}, but it may need another or a worse fault${why}` };
}
