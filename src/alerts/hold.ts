import { rangesOf } from './promql.ts';
import { promDurationMs, type Rule } from './read-rules.ts';
import { everySeconds } from './setups.ts';
import { type AlertTest, testsFor } from './tests.ts';

/**
 * How long the fault of a test lasts. A rule needs its own `for`, and before that up to 5 minutes until its range has more
 * bad than good values, or its whole window. It notices both only when it is evaluated.
 */
export function holdMs(test: AlertTest, rules: readonly Rule[]): number {
  if (!test.lasts) return 0;
  const needs = rules
    .filter((rule) => testsFor(rule).includes(test))
    .map((rule) => {
      const fillsMs = Math.min(Math.max(5 * 60_000, windowMs(rule)), lookbackMs(rule));
      return rule.forMs + 2 * (rule.everyMs ?? 0) + fillsMs;
    });
  return Math.max(0, ...needs) + 60_000;
}

const longestRangeMs = (expr: string): number => Math.max(0, ...rangesOf(expr).map(promDurationMs));

/** How long a fault may have to last until it shows: `max_over_time(up[10m]) == 0` waits like `for: 10m`, and `changes(up[10m]) > 0` clears then. */
const windowMs = ({ expr }: Rule): number =>
  /(?<!last)_over_time\s*\(|\b(?:changes|resets|delta|deriv)\s*\(\s*up\b/.test(expr)
    ? longestRangeMs(expr)
    : 0;

/** How long drill waits for the range of a rule. */
export const lookbackMs = ({ expr }: Pick<Rule, 'expr'>): number =>
  Math.min(15 * 60_000, longestRangeMs(expr));

/** What a rule has seen stays in its range. */
export const clearsWithinMs = (rules: readonly Rule[]): number =>
  120_000 +
  Math.max(0, ...rules.map((rule) => (rule.keepsMs ?? 0) + (rule.everyMs ?? 0) + lookbackMs(rule)));

/** All that lets an expression have a result although a series is missing. */
const noticesMissing = /\b(?:absent|(?:or|unless|scalar)\b)/i;

/**
 * A new Prometheus has no recorded series until their group has run, so rules that notice missing ones would fire. They
 * see the series only in their next evaluation.
 */
export function warmUpMs(rules: readonly Rule[]): number {
  const needs = rules
    .filter(
      ({ expr, unfit, readsRecorded }) => !unfit && readsRecorded && noticesMissing.test(expr),
    )
    .map(({ everyMs = 0, keepsMs = 0, forMs }) => {
      const turnMs = everySeconds * 1000;
      const keepsFiring = keepsMs > 0 && forMs <= everyMs + turnMs;
      return 2 * everyMs + (keepsFiring ? keepsMs + turnMs : 0);
    });
  return Math.max(0, ...needs);
}
