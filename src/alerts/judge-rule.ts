import { setups } from '../facts/alerts.ts';
import { whyUntestable } from './boundary.ts';
import { type RuleFinding, type State, stateOf, stateOrder } from './finding.ts';
import { type Hint, hintsFor } from './hints.ts';
import { mustFire } from './must-fire.ts';
import { mustNotFire } from './must-not-fire.ts';
import type { Rule } from './read-rules.ts';
import type { RuleTest } from './recorded-test.ts';
import {
  type AlertTest,
  metricsOf,
  mustBeSilent,
  testsFor,
  testsThatMove,
  worseFault,
} from './tests.ts';

export interface RuleVerdict {
  readonly state: State;
  /** The most serious first. */
  readonly findings: readonly RuleFinding[];
  readonly hints: readonly Hint[];
}

/** Judges a rule by what Prometheus did. It is right only if it fired, cleared and stayed silent, and no hint applies. */
export function judgeRule(rule: Rule, tests: readonly RuleTest[]): RuleVerdict {
  if (testsFor(rule).length === 0) return { state: 'open', findings: [untested(rule)], hints: [] };
  const untestable = whyUntestable(rule);
  const findings = [
    ...failedQueryIn(tests),
    ...observedIn(tests, rule),
    ...missingResults(rule, tests),
    ...(untestable === undefined ? [] : [{ code: 'cannot-tell', text: untestable } as const]),
  ].toSorted((a, b) => stateOrder.indexOf(stateOf(a)) - stateOrder.indexOf(stateOf(b)));
  const hints = hintsFor(rule, tests);
  const worst = findings[0] ? stateOf(findings[0]) : 'open';
  return { state: worst === 'right' && hints.length > 0 ? 'open' : worst, findings, hints };
}

function untested({ expr, unfit }: Rule): RuleFinding {
  if (unfit !== undefined) return { code: 'cannot-tell', text: unfit };
  const subject = metricsOf(expr).join(', ') || 'this expression';
  return { code: 'no-fault', text: `drill has no fault for ${subject}` };
}

/** A rule that cannot be evaluated is silent, too. This counts even in a test that ran for another rule. */
function failedQueryIn(tests: readonly RuleTest[]): RuleFinding[] {
  const failures = tests.flatMap(({ test, run, errors }) =>
    errors.map(({ setup, reason }): RuleFinding => ({
      code: 'query-failed',
      text: `Prometheus could not evaluate it while ${test.during}, ${setups[setup]}: ${reason}`,
      run,
    })),
  );
  return failures.slice(0, 1);
}

function observedIn(tests: readonly RuleTest[], rule: Rule): RuleFinding[] {
  const metrics = metricsOf(rule.expr);
  const faults = faultsToNotice(rule, tests);
  const judge = (one: RuleTest): RuleFinding => {
    if (one.test.moves === undefined) return mustNotFire(rule, one, tests);
    if (one.fault === undefined)
      return {
        code: 'no-result',
        text: `the drill \`${one.test.drill}\` did not inject its fault`,
      };
    return faults.includes(one.test)
      ? mustFire(rule, one, one.fault, tests)
      : mustNotFire(rule, one, tests);
  };
  return tests
    .filter(({ test }) => faults.includes(test) || mustBeSilent(test, metrics, rule.severity))
    .map((one) => ({ ...judge(one), run: one.run }));
}

/** A warning that ignores one stopped member gets the worse fault instead. */
function faultsToNotice(rule: Rule, tests: readonly RuleTest[]): AlertTest[] {
  const faults = testsThatMove(metricsOf(rule.expr), rule.severity);
  const ignoresOne = tests.some(
    ({ test, activity }) =>
      test.id === 'member-down' && activity.every(({ spans }) => spans.length === 0),
  );
  return ignoresOne ? faults.map((test) => worseFault(rule, test) ?? test) : faults;
}

const missingResults = (rule: Rule, tests: readonly RuleTest[]): RuleFinding[] =>
  testsFor(rule)
    .filter(({ id }) => tests.every(({ test }) => test.id !== id))
    .map(({ id }) => ({ code: 'no-result', text: `the test \`${id}\` has no result` }));
