import type { AlertSpan, RuleActivity, Setup } from '../facts/alerts.ts';
import { setups } from '../facts/alerts.ts';
import { formatDuration } from '../lib/duration.ts';
import { lateForCertificates } from './certificate-timing.ts';
import { timeLimitIn, unmetIn } from './conditions.ts';
import { type Filling, wrongSizeIn } from './filling-database.ts';
import { type Outage, silentIn } from './lasting-outage.ts';
import { leftToOthers } from './not-checked.ts';
import { keptLabels, rangesOf } from './promql.ts';
import type { FileRule } from './read-rules.ts';
import {
  dependenceOf,
  extrapolatedIn,
  flawOf,
  labelTrapIn,
  miscountOf,
  missedRestarts,
  missingIn,
  type RunValues,
  tooYoungFor,
  unplannedElection,
  unratedIn,
  whatItSaw,
  withoutQuota,
} from './reasons.ts';
import { type During, firingIn, isFiring, isOwn, soonMs, wasActive } from './spans.ts';
import { type AlertTest, alertTests, metricsOf, mustBeSilent, testsThatMove } from './tests.ts';

/** What a rule did in one test. */
export interface RuleTest {
  readonly test: AlertTest;
  /** Folder of the run. */
  readonly run: string;
  /** When something was wrong; undefined if nothing was, or if the fault could not be injected. */
  readonly wrong?: During | undefined;
  readonly endMs: number;
  readonly activity: readonly RuleActivity[];
  /** Why Prometheus could not evaluate the rule. */
  readonly errors?: readonly { readonly setup: Setup; readonly reason: string }[];
  readonly values: RunValues;
  /** The expressions for which Prometheus had an answer, even an empty one. Default: all. */
  readonly asked?: ReadonlySet<string>;
  readonly silentOutages?: readonly Outage[] | undefined;
  /** The made-up sizes at which it fires. */
  readonly fillings?: readonly Filling[] | undefined;
  /** When a leader was elected. */
  readonly electionsMs: readonly number[];
  /** Each second in which this machine or the Docker host stalled: then a healthy cluster looks slow. */
  readonly stallsMs: readonly number[];
}

export interface RuleResult {
  /** `part`: not all of it works, or not in every setup. `open`: not tested, or another cluster may differ. */
  readonly state: 'right' | 'wrong' | 'part' | 'open';
  readonly text: string;
  readonly run?: string;
}

export type Rule = Pick<RuleActivity, 'name' | 'expr' | 'forMs' | 'severity' | 'annotations'> &
  Partial<
    Pick<
      FileRule,
      'everyMs' | 'readsRecorded' | 'keepsMs' | 'labels' | 'unfit' | 'isDelayed' | 'limit'
    >
  >;

/** What a rule did, and the reason or what drill suspects. */
interface Finding extends Omit<RuleResult, 'run'> {
  readonly why?: string | undefined;
}

/**
 * Judges a rule by all tests, the most serious finding first. It is right only if drill saw it fire, clear and stay silent.
 * It is wrong only if it would fail on every cluster: it has a known flaw, or fired on nothing but the state of the members.
 */
export function judgeRule(rule: Rule, tests: readonly RuleTest[]): readonly RuleResult[] {
  if (rule.unfit !== undefined) return [{ state: 'open', text: rule.unfit }];
  const metrics = metricsOf(rule.expr);
  const isSilent = tests.some(
    ({ test, activity }) =>
      test.id === 'member-down' && activity.every(({ spans }) => spans.length === 0),
  );
  const moving = testsThatMove(metrics, rule.severity).map((test) =>
    isSilent ? (worseFault(rule, test) ?? test) : test,
  );
  if (moving.length === 0)
    return [
      { state: 'open', text: `drill has no fault for ${metrics.join(', ') || 'this expression'}` },
    ];
  const findings = tests.flatMap((one): RuleResult[] => {
    const isMoved = moving.includes(one.test);
    if (!isMoved && !mustBeSilent(one.test, metrics, rule.severity)) {
      const error = errorIn(one);
      return error
        ? [{ state: 'open', text: `while ${one.test.during}: ${error}`, run: one.run }]
        : [];
    }
    if (one.test.moves && one.wrong === undefined)
      return [
        {
          state: 'open',
          text: `the drill \`${one.test.drill}\` did not inject its fault`,
          run: one.run,
        },
      ];
    const found = withError(
      isMoved && one.wrong ? mustFire(rule, one, one.wrong, tests) : mustNotFire(rule, one, tests),
      one,
    );
    const flaw = isMoved || found.state !== 'right' ? flawOf(rule, one) : undefined;
    const why = flaw ?? found.why;
    const text = why === undefined ? found.text : `${found.text}: ${why}`;
    return [{ state: flaw === undefined ? found.state : 'wrong', text, run: one.run }];
  });
  const missing = testsFor(rule).filter(({ id }) => tests.every(({ test }) => test.id !== id));
  return [
    ...findings,
    ...missing.map(({ id }): RuleResult => ({
      state: 'open',
      text: `the test \`${id}\` has no result`,
    })),
  ].toSorted((a, b) => order.indexOf(a.state) - order.indexOf(b.state));
}

/** A rule that cannot be evaluated neither fires nor clears. The cause may be a label that drill gave the members. */
function withError(found: Finding, one: RuleTest): Finding {
  const why = errorIn(one);
  if (why === undefined || found.state === 'wrong') return found;
  return { ...found, state: found.state === 'part' ? 'part' : 'open', why };
}

function errorIn({ errors = [] }: RuleTest): string | undefined {
  const error = errors.find(({ setup }) => setup === 'hosts') ?? errors[0];
  return error && `Prometheus could not evaluate it, ${setups[error.setup]}: ${error.reason}`;
}

const order: readonly RuleResult['state'][] = ['wrong', 'part', 'open', 'right'];

/** The tests that judge a rule: it must fire in some, and stay silent in others. None if drill has no fault for it. */
export function testsFor(rule: Pick<Rule, 'expr' | 'severity' | 'unfit'>): AlertTest[] {
  const { expr, severity, unfit } = rule;
  const metrics = metricsOf(expr);
  const moving = testsThatMove(metrics, severity).flatMap((test) => [test, worseFault(rule, test)]);
  if (moving.length === 0 || unfit !== undefined) return [];
  return alertTests.filter(
    (test) => moving.includes(test) || mustBeSilent(test, metrics, severity),
  );
}

/** A warning that counts members may wait for more than one. */
const worseFault = ({ expr }: Pick<Rule, 'expr'>, { id }: AlertTest): AlertTest | undefined =>
  id === 'member-down' && /\b(?:sum|count|avg|max)\b/i.test(expr)
    ? alertTests.find((test) => test.id === 'quorum-lost')
    : undefined;

const joined = (...reasons: readonly (string | undefined)[]): string =>
  reasons.filter((reason) => reason !== undefined).join('; ');

function mustFire(rule: Rule, one: RuleTest, wrong: During, all: readonly RuleTest[]): Finding {
  const { test, values } = one;
  const during = (setup: Setup): AlertSpan | undefined =>
    firingIn(one, setup).find(({ endMs }) => endMs > wrong.startMs);
  const [usual, pods] = [during('hosts'), during('pods')];
  const silent = `silent while ${test.during}`;
  const wasPending = (setup: Setup): string | undefined =>
    wasActive(one, setup, wrong)
      ? `it was pending, but never for ${formatDuration(rule.forMs)} at a time`
      : undefined;
  if (!usual) {
    const why =
      missingIn(rule, [one]) ??
      wasPending('hosts') ??
      joined(whatItSaw(rule, values), 'it may need another or a worse fault');
    return { state: 'open', text: silent, why };
  }
  // The writes that fill a database show before the step in which it is full.
  if (usual.startMs < wrong.startMs - (test.steps ? soonMs : recordedWithinMs))
    return falseAlarm(rule, one, usual, `fired before ${test.after}`);
  if (!test.steps && usual.startMs - rule.forMs < wrong.startMs - recordedWithinMs)
    return { state: 'open', text: `pending before ${test.after}`, why: missingIn(rule, [one]) };
  // The two servers scrape at different moments, which decides if a value is near its limit.
  if (!pods)
    return { state: 'open', text: `${silent}, ${setups.pods}`, why: wasPending('pods') ?? mixesUp };
  // Unless it was pending during the fault, it may react to the recovery.
  const lateMs = wasActive(one, 'hosts', wrong, 0) ? soonMs : 0;
  if (test.lasts !== undefined && usual.startMs > wrong.endMs + lateMs)
    return {
      state: 'open',
      text: `${silent}, but fired ${formatDuration(usual.startMs - wrong.endMs)} after its end`,
    };
  const fired = `fired ${formatDuration(Math.max(0, usual.startMs - wrong.startMs))} after ${test.after}`;
  if (wrong.endMs === Infinity)
    return { state: 'open', text: `${fired}; the fault could not be reverted` };
  const clearedMs = Math.max(...firingIn(one, 'hosts').map(({ endMs }) => endMs));
  if (clearedMs === Infinity) {
    const [range] = rangesOf(rule.expr);
    return {
      state: 'open',
      text: `${fired}, but not cleared ${formatDuration(one.endMs - wrong.endMs)} after its end`,
      why: range && `it looks back for ${range}, so repeat it with \`--clear-within\``,
    };
  }
  const cleared = (atMs: number): string =>
    `cleared ${formatDuration(Math.abs(atMs - wrong.endMs))} ${atMs < wrong.endMs ? 'before' : 'after'} its end`;
  // Whoever was paged would think that the members are back, even if it fires again.
  const lastMs = firingIn(one, 'hosts')
    .toSorted((a, b) => a.startMs - b.startMs)
    .reduce((t, { startMs, endMs }) => (startMs <= t ? Math.max(t, endMs) : t), usual.endMs);
  if (test.moves?.test('up') && lastMs < wrong.endMs - recordedWithinMs)
    return { state: 'part', text: `${fired}, but ${cleared(lastMs)}` };
  const text = `${fired}, ${cleared(clearedMs)}`;
  const unmet = unmetIn(rule, all);
  if (unmet) return { state: unmet.state, text: `${text}, but ${unmet.text}` };
  const unreadable = usual.unreadable ?? pods.unreadable;
  if (unreadable !== undefined)
    return { state: 'part', text: `${text}, but the template of its \`${unreadable}\` fails` };
  // A series that drill lacks may change what it does elsewhere.
  const [missing, when] = [missingIn(rule, all), silentIn(rule.expr, test, one.silentOutages)];
  if (when && !missing) return { state: 'part', text: `${text}, but it is silent ${when}` };
  if (one.activity.some(({ spans }) => spans.some((span) => isFiring(span) && !isOwn(span))))
    return { state: 'open', text: `${text}, but also for a healthy second cluster`, why: mixesUp };
  const why =
    missing ??
    unratedIn(rule) ??
    timeLimitIn(rule) ??
    labelTrapIn(rule) ??
    wrongSizeIn(rule.expr, one.fillings) ??
    lateForCertificates(rule);
  if (why !== undefined) return { state: 'open', text, why };
  return { state: 'right', text: joined(text, leftToOthers(rule, one)) };
}

const mixesUp = 'it may mix up clusters that differ only in `cluster`';

/** Between the first sign of a fault and its record in the journal. */
const recordedWithinMs = 10_000;

function mustNotFire(rule: Rule, one: RuleTest, tests: readonly RuleTest[]): Finding {
  const { test, activity, wrong } = one;
  const fires = ({ startMs }: AlertSpan, where = ''): string => {
    const after =
      wrong && startMs > wrong.startMs ? ` after ${formatDuration(startMs - wrong.startMs)}` : '';
    const though = test.id === 'member-down' ? ', although the cluster works' : '';
    return `fires${after} while ${test.during}${where}${though}`;
  };
  const [usual] = firingIn(one, 'hosts');
  if (usual) return falseAlarm(rule, one, usual, fires(usual));
  const spans = activity.flatMap((each) => each.spans);
  const [own] = firingIn(one, 'pods');
  const kept = keptLabels(rule.expr);
  if (own && kept !== undefined)
    return {
      state: 'part',
      text: fires(own, `, ${setups.pods}`),
      why: `\`without (${kept})\` keeps the label \`pod\`, so each member counts as a cluster`,
    };
  const beside = spans.find(isFiring);
  if (beside) {
    const why = isOwn(beside) ? mixesUp : 'the counters of that cluster do not grow';
    return { state: 'open', text: fires(beside, `, ${setups.pods}`), why };
  }
  const pending = `pending while ${test.during}, but the run ended before it could fire`;
  if (spans.some(({ endMs }) => endMs === Infinity)) return { state: 'open', text: pending };
  const why = tooYoungFor(rule, one) ?? missedRestarts(rule, one, tests);
  return { state: why === undefined ? 'right' : 'open', text: `silent while ${test.during}`, why };
}

/** A rule that fired without its fault is wrong unless something that is special to the test may have caused it. */
function falseAlarm(rule: Rule, one: RuleTest, { startMs }: AlertSpan, text: string): Finding {
  const { wrong, values } = one;
  const miscount = miscountOf(rule, one, startMs);
  if (miscount !== undefined) return { state: 'wrong', text, why: miscount };
  const unlimited = withoutQuota(rule, values);
  if (unlimited !== undefined) return { state: 'part', text, why: unlimited };
  const pendingMs = startMs - rule.forMs;
  const sinceMs = pendingMs - (wrong?.startMs ?? Infinity);
  const isSudden = sinceMs > -recordedWithinMs && sinceMs < soonMs;
  const doubt =
    !isSudden && stalled(one, startMs, rule)
      ? 'the machine stalled, too'
      : (missingIn(rule, [one]) ??
        dependenceOf(rule, pendingMs) ??
        unplannedElection(rule, one, startMs) ??
        extrapolatedIn(rule, one, pendingMs));
  const why = joined(whatItSaw(rule, values, true), doubt) || undefined;
  return { state: doubt === undefined ? 'wrong' : 'open', text, why };
}

const recentMs = 5 * 60_000;

/** Whether the machine stalled often or long while the alert was pending, or shortly before. */
const stalled = ({ stallsMs }: RuleTest, firedMs: number, { forMs }: Rule): boolean =>
  stallsMs.filter((t) => t < firedMs && t > firedMs - forMs - recentMs).length >= 3;
