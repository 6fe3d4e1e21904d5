import { type AlertSpan, setups } from '../facts/alerts.ts';
import { formatDuration } from '../lib/duration.ts';
import { lateExpiryIn } from './expiring-certificate.ts';
import { wrongSizeIn } from './filling-database.ts';
import type { RuleFinding } from './finding.ts';
import { unratedCounterIn } from './hints.ts';
import { silentIn } from './lasting-outage.ts';
import { falseAlarm } from './must-not-fire.ts';
import { leftToOthers } from './not-checked.ts';
import { comparisonOf, rangesOf } from './promql.ts';
import type { Rule } from './read-rules.ts';
import type { During, RuleTest } from './recorded-test.ts';
import { firingIn, firingForNeighbour, recordedWithinMs, soonMs, spansIn } from './spans.ts';
import { unmetConditionsIn, withValue } from './values.ts';

/** What a rule did about its fault: it must fire during the fault, and clear afterwards. */
export function mustFire(
  rule: Rule,
  one: RuleTest,
  fault: During,
  all: readonly RuleTest[],
): RuleFinding {
  const alert = firingIn(one, 'hosts').find(({ endMs }) => endMs > fault.startMs);
  if (alert === undefined) return missed(rule, one, fault);
  const untimely = untimelyStart(rule, one, fault, alert);
  if (untimely) return untimely;

  const firedAfterMs = Math.max(0, alert.startMs - fault.startMs);
  const fired = `fired ${formatDuration(firedAfterMs)} after ${one.test.after}`;
  const endMs = Math.max(...firingIn(one, 'hosts').map((span) => span.endMs));
  if (fault.endMs === Infinity)
    return { code: 'no-result', text: `${fired}; the fault could not be reverted`, firedAfterMs };
  if (endMs === Infinity) return { ...notCleared(rule, one, fault, fired), firedAfterMs };

  // Whoever was paged would think that the members are back, even if it fires again.
  const firstEndMs = firstBreakMs(one, alert);
  const isEarly = one.test.moves?.test('up') && firstEndMs < fault.endMs - recordedWithinMs;
  const clearedAfterMs = (isEarly ? firstEndMs : endMs) - fault.endMs;
  const cleared = `cleared ${formatDuration(Math.abs(clearedAfterMs))} ${clearedAfterMs < 0 ? 'before' : 'after'} its end`;
  const times = { firedAfterMs, clearedAfterMs };
  if (isEarly) return { code: 'cleared-early', text: `${fired}, but ${cleared}`, ...times };

  const gap = unmetConditionsIn(rule, all) ?? gapIn(rule, one) ?? doubtIn(rule, one, fault);
  if (gap) return { code: gap.code, text: `${fired}, ${cleared}, but ${gap.text}`, ...times };
  const text = withValue(`${fired}, ${cleared}`, rule, one);
  const left = leftToOthers(rule, one);
  return { code: 'fired', text: left === undefined ? text : `${text}; ${left}`, ...times };
}

function missed(rule: Rule, one: RuleTest, fault: During): RuleFinding {
  const silent = `silent while ${one.test.during}`;
  const text = wasActive(one, fault.startMs, fault.endMs + soonMs)
    ? `${silent}, and never pending for ${formatDuration(rule.forMs)} at a time`
    : silent;
  return { code: 'missed', text: withValue(text, rule, one) };
}

const wasActive = (one: RuleTest, fromMs: number, toMs: number): boolean =>
  spansIn(one, 'hosts').some(({ startMs, endMs }) => startMs < toMs && endMs > fromMs);

/** An alert that begins before or after the fault has another cause. */
function untimelyStart(
  rule: Rule,
  one: RuleTest,
  fault: During,
  alert: AlertSpan,
): RuleFinding | undefined {
  const { test } = one;
  // The writes that fill a database show before the step in which it is full.
  const earliestMs = fault.startMs - (test.steps ? soonMs : recordedWithinMs);
  if (alert.startMs < earliestMs) return falseAlarm(rule, one, alert, `fired before ${test.after}`);
  if (!test.steps && alert.startMs - rule.forMs < earliestMs)
    return { code: 'pending-early', text: `pending before ${test.after}` };
  // Unless it was pending during the fault, it may react to the recovery.
  const latestMs = fault.endMs + (wasActive(one, fault.startMs, fault.endMs) ? soonMs : 0);
  if (test.lasts === undefined || alert.startMs <= latestMs) return undefined;
  return {
    code: 'fired-late',
    text: `silent while ${test.during}, but fired ${formatDuration(alert.startMs - fault.endMs)} after its end`,
  };
}

function notCleared(rule: Rule, one: RuleTest, fault: During, fired: string): RuleFinding {
  const text = `${fired}, but not cleared ${formatDuration(one.endMs - fault.endMs)} after its end`;
  const [range] = rangesOf(rule.expr);
  if (range !== undefined)
    return {
      code: 'not-cleared',
      text: `${text}; it looks back for ${range}, so run again with a longer \`--clear-within\``,
    };
  const isStuck = comparisonOf(rule.expr) && unratedCounterIn(rule, [one]) !== undefined;
  return { code: isStuck ? 'never-clears' : 'not-cleared', text: withValue(text, rule, one) };
}

/** When no alert of the rule fired for the first time since `alert`. One takes over from another if a label changes. */
const firstBreakMs = (one: RuleTest, alert: AlertSpan): number =>
  firingIn(one, 'hosts')
    .toSorted((a, b) => a.startMs - b.startMs)
    .reduce((t, { startMs, endMs }) => (startMs <= t ? Math.max(t, endMs) : t), alert.endMs);

/** What does not work in a rule that fired and cleared. The text follows "but". */
function gapIn({ expr }: Rule, one: RuleTest): RuleFinding | undefined {
  const alerts = [...firingIn(one, 'hosts'), ...firingIn(one, 'pods')];
  const broken = alerts.find(({ unreadable }) => unreadable !== undefined);
  if (broken)
    return { code: 'template-fails', text: `the template of its \`${broken.unreadable}\` fails` };
  const when = silentIn(expr, one.test, one.silentOutages);
  return when === undefined
    ? undefined
    : { code: 'silent-in-outage', text: `it is silent ${when}` };
}

/** What Prometheus showed with other labels and other values. The text follows "but". */
function doubtIn(rule: Rule, one: RuleTest, fault: During): RuleFinding | undefined {
  if (!firingIn(one, 'pods').some(({ endMs }) => endMs > fault.startMs))
    return { code: 'missed-in-pods', text: `it is silent ${setups.pods}` };
  if (firingForNeighbour(one).length > 0)
    return { code: 'fired-for-neighbour', text: 'it also fired for a healthy second cluster' };
  const size = wrongSizeIn(rule.expr, one.fillings);
  if (size !== undefined) return { code: 'wrong-size', text: size };
  const expiry = lateExpiryIn(rule, one.expiries);
  return expiry === undefined ? undefined : { code: 'wrong-expiry', text: expiry };
}
