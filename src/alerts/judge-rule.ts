import type { AlertSpan, RuleActivity, Setup } from '../facts/alerts.ts';
import { setups } from '../facts/alerts.ts';
import { formatDuration } from '../lib/duration.ts';
import { judgeSilence } from './judge-silence.ts';
import { neededMetrics, partsOf, rangesOf } from './promql.ts';
import type { FileRule } from './read-rules.ts';
import {
  type During,
  type RunValues,
  clearsLater,
  foreignIn,
  mistakeOf,
  soonMs,
  watchesGrowth,
  watchesStandstill,
  whatItSaw,
  whyNotCleared,
  windowMs,
} from './reasons.ts';
import { neighbour, sharedLabel } from './setups.ts';
import {
  type AlertTest,
  alertTests,
  metricsOf,
  mustBeSilent,
  quotaMiB,
  testsThatMove,
} from './tests.ts';

/** What a rule did in one test. */
export interface RuleTest {
  readonly test: AlertTest;
  /** Folder of the run. */
  readonly run: string;
  /** When something was wrong; undefined if nothing was, or if the fault could not be injected. */
  readonly wrong?: { readonly startMs: number; readonly endMs: number } | undefined;
  readonly endMs: number;
  readonly activity: readonly RuleActivity[];
  readonly values: RunValues;
  /** When a leader was elected. */
  readonly electionsMs: readonly number[];
  /** Moments at which this machine or the Docker host stalled: then a healthy cluster looks slow. */
  readonly stallsMs: readonly number[];
}

export interface RuleResult {
  /** `part`: it works, but not all of it. `open`: not tested, or the machine was too slow to say. */
  readonly state: 'right' | 'wrong' | 'part' | 'open';
  readonly text: string;
  readonly run?: string;
}

export type Rule = Pick<RuleActivity, 'name' | 'expr' | 'forMs' | 'severity' | 'annotations'> &
  Partial<Pick<FileRule, 'everyMs' | 'keepsMs' | 'unfit'>>;

/** Judges a rule by all tests, the most serious finding first. */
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
    const found = moving.includes(one.test)
      ? mustFire(rule, one, tests)
      : mustBeSilent(one.test, metrics, rule.severity)
        ? mustNotFire(rule, one)
        : [];
    return found.map((finding) => ({ ...finding, run: one.run }));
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

const order: readonly RuleResult['state'][] = ['wrong', 'open', 'part', 'right'];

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

function mustFire(rule: Rule, one: RuleTest, all: readonly RuleTest[]): RuleResult[] {
  const { test, wrong, activity, values } = one;
  if (wrong === undefined)
    return [{ state: 'open', text: `the drill \`${test.drill}\` did not inject its fault` }];
  const firing = new Map(
    activity.map(({ setup, spans }) => [setup, spans.filter((s) => isFiring(s) && isOwn(s))]),
  );
  const during = (setup: Setup): AlertSpan | undefined =>
    firing.get(setup)?.find(({ endMs }) => endMs > wrong.startMs);
  const [usual, pods] = [during('hosts'), during('pods')];
  if (!usual) return [judgeSilence(rule, one, wrong, wasActive(one, 'hosts', wrong))];
  if (!pods) {
    // The two servers scrape at different moments, which decides if a value is near its limit.
    const state = wasActive(one, 'pods', wrong) ? 'open' : 'wrong';
    const text = `silent ${setups.pods} while ${test.during}`;
    return [withSharedLabel(rule, text) ?? { state, text }];
  }
  const fired = `fired ${formatDuration(Math.max(0, usual.startMs - wrong.startMs))} after ${test.after}`;
  // The writes that fill a database show before the step in which it is full.
  const slackMs = test.steps ? soonMs : recordedWithinMs;
  if (usual.startMs < wrong.startMs - slackMs && !stalled(one, usual.startMs, rule)) {
    const text = `fired before ${test.after}`;
    // The quiet test, with the default quota, finds a rule that always fires.
    if (test.id === 'space-full')
      return [
        { state: 'open', text: `${text}, but the quota of the test is only ${quotaMiB} MiB` },
      ];
    return [withoutForeign(rule, one) ?? { state: 'wrong', text }];
  }
  // Unless it was pending during the fault, it may react to the recovery.
  const lateMs = wasActive(one, 'hosts', wrong, 0) ? soonMs : 0;
  if (test.lasts !== undefined && usual.startMs > wrong.endMs + lateMs)
    return [
      {
        state: 'open',
        text: `silent while ${test.during}, but fired ${formatDuration(usual.startMs - wrong.endMs)} after its end`,
      },
    ];
  if (wrong.endMs === Infinity)
    return [{ state: 'open', text: `${fired}; the fault could not be reverted` }];
  const clearedMs = Math.max(...(firing.get('hosts') ?? []).map(({ endMs }) => endMs));
  const cleared = (): string =>
    `cleared ${formatDuration(Math.abs(clearedMs - wrong.endMs))} ${clearedMs < wrong.endMs ? 'before' : 'after'} its end`;
  // Whoever was paged would think that the members are back.
  if (test.moves?.test('up') && clearedMs < wrong.endMs - recordedWithinMs)
    return [{ state: 'part', text: `${fired}, but ${cleared()}` }];
  const [range] = rangesOf(rule.expr);
  const isCleared = clearedMs !== Infinity;
  const willClear = !isCleared && clearsLater(rule, values, wrong.endMs + 3 * soonMs);
  const end = isCleared
    ? cleared()
    : willClear
      ? `clears within ${range}, because its metrics hardly grow any more`
      : `not cleared ${formatDuration(one.endMs - wrong.endMs)} after its end`;
  const unmet = partsOf(rule.expr).filter(
    ({ kind, expr }) => kind === 'condition' && !all.some((each) => each.values.has(expr)),
  );
  const conditions = partsOf(rule.expr).filter(({ kind }) => kind === 'condition').length;
  if (unmet.length > 0 && unmet.length < conditions)
    return [
      {
        state: 'part',
        text: `${fired}, ${end}, but ${unmet.length} of its ${conditions} conditions was never true`,
      },
    ];
  const unreadable = usual.unreadable ?? pods.unreadable;
  if (unreadable !== undefined)
    return [
      { state: 'part', text: `${fired}, ${end}, but the template of its \`${unreadable}\` fails` },
    ];
  if (isCleared || willClear) return [{ state: 'right', text: `${fired}, ${end}` }];
  const why = whyNotCleared(rule, values);
  const lookback =
    range === undefined ? '' : `; it looks back for ${range}, so repeat it with \`--clear-within\``;
  return why === undefined
    ? [{ state: 'open', text: `${fired}, ${end}${lookback}` }]
    : [{ state: 'wrong', text: `${fired}, but ${end}: ${why}` }];
}

/** Only the team knows which labels differ between its clusters. */
function withSharedLabel({ expr }: Rule, finding: string): RuleResult | undefined {
  const label = sharedLabel(expr);
  if (label === undefined) return undefined;
  return {
    state: 'open',
    text: `${finding}, but both clusters have the same \`${label}\`; check that yours differ in it`,
  };
}

/** The neighbour is healthy, so its alerts have nothing to do with the fault. */
const isOwn = ({ labels }: AlertSpan): boolean => labels['cluster'] !== neighbour;

const wasActive = (
  { activity }: RuleTest,
  setup: Setup,
  wrong: During,
  slackMs = soonMs,
): boolean =>
  activity
    .flatMap((each) => (each.setup === setup ? each.spans.filter(isOwn) : []))
    .some(({ startMs, endMs }) => startMs < wrong.endMs + slackMs && endMs > wrong.startMs);

/** Between the first sign of a fault and its record in the journal. */
const recordedWithinMs = 10_000;

function mustNotFire(rule: Rule, one: RuleTest): RuleResult[] {
  const { test, activity, wrong, values } = one;
  const findings = activity.flatMap(({ setup, spans }): RuleResult[] => {
    const first = spans.find(isFiring);
    const place = `while ${test.during}${setup === 'hosts' ? '' : `, ${setups[setup]}`}`;
    if (!first)
      return spans.some(({ endMs }) => endMs === Infinity)
        ? [{ state: 'open', text: `pending ${place}, but the run ended before it could fire` }]
        : [];
    const excuse = withoutForeign(rule, one);
    if (excuse) return [excuse];
    const mistake = mistakeOf(rule, setup, values) ?? miscounted(rule, one, first.startMs);
    const isOnlyBeside = !activity.some(
      (each) => each.setup === 'hosts' && each.spans.some(isFiring),
    );
    const shared = isOnlyBeside && withSharedLabel(rule, `fired ${place}`);
    if (mistake === undefined && shared) return [shared];
    if (mistake === undefined && isOnlyBeside && watchesStandstill(rule))
      return [{ state: 'open', text: `fired ${place}, but the counters of that one do not grow` }];
    const isSudden = wrong !== undefined && first.startMs - rule.forMs < wrong.startMs + soonMs;
    // A healthy cluster looks ill on a machine that stalls.
    if (mistake === undefined && !isSudden && stalled(one, first.startMs, rule))
      return [{ state: 'open', text: `fired ${place}, but the machine stalled, too` }];
    const isYoung = /avg_over_time/.test(rule.expr) && first.startMs - rule.forMs < windowMs(rule);
    if (mistake === undefined && isYoung && test.id !== 'quiet')
      return [{ state: 'open', text: `fired ${place}, but the cluster is younger than its range` }];
    if (mistake === undefined && test.drill === 'defrag-under-load' && watchesGrowth(rule))
      return [{ state: 'open', text: `fired ${place}, but the test fills the database first` }];
    const after =
      wrong && first.startMs > wrong.startMs
        ? ` after ${formatDuration(first.startMs - wrong.startMs)}`
        : '';
    const though = test.id === 'member-down' ? ', although the cluster works' : '';
    const why = mistake === undefined ? whatItSaw(rule, values) : `: ${mistake}`;
    return [{ state: 'wrong', text: `fires${after} ${place}${though}${why}` }];
  });
  const worst = findings.find(({ state }) => state === 'wrong') ?? findings[0];
  return [worst ?? { state: 'right', text: `silent while ${test.during}` }];
}

/** A rule may fire because it misses the metrics of another program: it reports that, or they announce maintenance. */
function withoutForeign(
  rule: Rule,
  { test, activity, wrong, values }: RuleTest,
): RuleResult | undefined {
  const foreign = foreignIn(rule, values);
  const isEarly = activity.some(({ spans }) =>
    spans.some(({ startMs }) => startMs < (wrong?.startMs ?? Infinity)),
  );
  const isPlanned = test.moves === undefined && test.id !== 'quiet';
  const isExcused =
    (isEarly && /\b(?:absent\w*|vector)\s*\(/.test(rule.expr)) ||
    (isPlanned && /\bunless\b/i.test(rule.expr));
  return foreign !== undefined && isExcused
    ? { state: 'open', text: `fired, but it needs \`${foreign}\`, which drill does not have` }
    : undefined;
}

/** Counters begin again after a restart or a gap, which some rules take for changes of the leader. */
function miscounted(rule: Rule, { electionsMs }: RuleTest, firedMs: number): string | undefined {
  const isCount = neededMetrics(rule.expr).includes('etcd_server_leader_changes_seen_total');
  const limit = partsOf(rule.expr).find(({ kind }) => kind === 'limit')?.expr;
  const real = electionsMs.filter((t) => t < firedMs).length;
  return isCount && real < Number(limit)
    ? `the leader changed at most ${real} times, but the rule also counts restarts and gaps`
    : undefined;
}

const isFiring = ({ state }: AlertSpan): boolean => state === 'firing';

const recentMs = 5 * 60_000;

/** Whether the machine stalled several times while the alert was pending, or shortly before. */
const stalled = ({ stallsMs }: RuleTest, firedMs: number, { forMs }: Rule): boolean =>
  stallsMs.filter((t) => t < firedMs && t > firedMs - forMs - recentMs).length >= 3;
