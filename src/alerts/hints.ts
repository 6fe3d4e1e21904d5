import { metricOf, operationsAround, partsOf, selectorsOf } from './promql.ts';
import type { Rule } from './read-rules.ts';
import type { RuleTest } from './recorded-test.ts';
import { isMemberState, testsFor } from './tests.ts';
import { seenIn } from './values.ts';

/** A common mistake. A rule can fire and clear in a test in spite of it, so a rule with a hint is never right. */
export interface Hint {
  readonly code: 'counter-without-rate' | 'missing-metric' | 'value-in-label';
  readonly text: string;
}

export const hintsFor = (rule: Rule, tests: readonly RuleTest[]): Hint[] =>
  [unratedCounterIn, missingMetricIn, valueInLabelOf].flatMap((find) => find(rule, tests) ?? []);

/** Their result does not depend on how much was counted long ago. */
const forgets = /^(?:i?rate|increase|i?delta|deriv|changes|resets|absent\w*|present\w*|count\w*)$/;

/** Their result does. */
const weighs = /^(?:[*/]|[<>]=?|[=!]=|histogram_\w+)$/;

/** Prometheus has no type for the series of a histogram, and etcd declares two totals of proposals as gauges. */
const onlyGrows = /_(?:bucket|sum|count)$|_proposals_\w+_total$/;

export function unratedCounterIn({ expr }: Rule, tests: readonly RuleTest[]): Hint | undefined {
  const isCounter = (metric: string): boolean =>
    onlyGrows.test(metric) || tests.some(({ values }) => values.get(metric)?.type === 'counter');
  const counter = operationsAround(expr)
    .filter(({ operations }) => !isRated(operations))
    .map(({ selector }) => metricOf(selector))
    .find(isCounter);
  if (counter === undefined) return undefined;
  return {
    code: 'counter-without-rate',
    text: `\`${counter}\` counts all events since etcd started; use \`rate()\` or \`increase()\``,
  };
}

/** The innermost operation of either kind decides. */
const isRated = (operations: readonly string[]): boolean =>
  forgets.test(operations.find((name) => forgets.test(name) || weighs.test(name)) ?? '');

function missingMetricIn(rule: Rule, tests: readonly RuleTest[]): Hint | undefined {
  // Some series appear only in one test.
  if (!testsFor(rule).every((needed) => tests.some(({ test }) => test === needed)))
    return undefined;
  const missing = partsOf(rule.expr)
    .filter(({ kind }) => kind === 'metric' || kind === 'selector')
    .find((part) => tests.every((one) => seenIn(one, part.expr).length === 0));
  if (missing === undefined) return undefined;
  const name = missing.kind === 'metric' ? 'its name' : 'its labels';
  const advice = missing.expr.startsWith('grpc_server_handling_seconds')
    ? 'etcd has it only with `--metrics=extensive`'
    : `check ${name}`;
  return { code: 'missing-metric', text: `\`${missing.expr}\` had no series; ${advice}` };
}

function valueInLabelOf({ expr, forMs, labels = '{}' }: Rule): Hint | undefined {
  const varies = !selectorsOf(expr).map(metricOf).every(isMemberState);
  if (forMs === 0 || !varies || !/\$value|\.Value\b/.test(labels)) return undefined;
  return {
    code: 'value-in-label',
    text: 'a label has `$value`, so `for` starts again whenever the value changes; use an annotation',
  };
}
