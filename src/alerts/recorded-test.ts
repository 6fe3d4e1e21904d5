import { alertsOf, type RuleActivity } from '../facts/alerts.ts';
import { faultsOf } from '../facts/faults.ts';
import { stallsOf } from '../facts/stalled.ts';
import { stepsOf } from '../facts/steps.ts';
import {
  eventsOf,
  observed,
  type Observed,
  type RecordedRun,
} from '../record/journal/recorded-run.ts';
import { watchesExpiry } from './expiring-certificate.ts';
import { type Filling, watchesSpace } from './filling-database.ts';
import { type Outage, watchesMembers } from './lasting-outage.ts';
import type { Rule } from './read-rules.ts';
import { everySeconds, noticedWithinMs, type UnmatchedLabels, unmatchedLabels } from './setups.ts';
import type { AlertTest } from './tests.ts';

export interface During {
  readonly startMs: number;
  readonly endMs: number;
}

/** What Prometheus answered about cases that no test has. Each is undefined unless the rule and the test are about it. */
interface Simulations {
  readonly silentOutages?: readonly Outage[] | undefined;
  /** The sizes at which the rule fires. */
  readonly fillings?: readonly Filling[] | undefined;
  /** The seconds until a certificate expires at which the rule fires. */
  readonly expiries?: readonly number[] | undefined;
}

/** What a rule did in one test. */
export interface RuleTest extends Simulations {
  readonly test: AlertTest;
  /** Folder of the run. */
  readonly run: string;
  /** When something was wrong; undefined if nothing was, or if the fault could not be injected. */
  readonly fault: During | undefined;
  readonly endMs: number;
  readonly activity: readonly RuleActivity[];
  /** Why Prometheus could not evaluate the rule. */
  readonly errors: readonly Pick<Observed<'alert-error'>, 'setup' | 'reason'>[];
  /** What the parts of the rule returned. A part that Prometheus cannot evaluate alone is missing. */
  readonly values: ReadonlyMap<string, Pick<Observed<'alert-values'>, 'type' | 'points'>>;
  /** When a leader was elected. */
  readonly electionsMs: readonly number[];
  /** Each second in which this machine or the Docker host stalled: then a healthy cluster looks slow. */
  readonly stallsMs: readonly number[];
}

export interface TestResult {
  readonly test: AlertTest;
  /** Its folder. */
  readonly run: string;
  readonly journal: RecordedRun;
}

/** What a rule did in a recorded run; empty if the run did not evaluate it to the end: then silence proves nothing. */
export function recordedTest({ test, run, journal }: TestResult, rule: Rule): RuleTest[] {
  const activity = activityOf(rule, journal);
  const simulations = simulationsOf(rule, test, journal);
  if (activity.length === 0 || simulations === undefined || !isComplete(test, journal)) return [];
  const errors = observed(journal, 'alert-error');
  return [
    {
      test,
      run,
      fault: faultOf(test, journal),
      endMs: eventsOf(journal, 'load.ended').at(-1)?.t ?? journal.events.at(-1)?.t ?? 0,
      activity,
      errors: errors.filter((error) => activity.some((each) => each.rule === error.rule)),
      values: new Map(observed(journal, 'alert-values').map((each) => [each.expr, each])),
      electionsMs: eventsOf(journal, 'elected').map(({ t }) => t),
      stallsMs: stalledSeconds(journal),
      ...simulations,
    },
  ];
}

/** Empty unless the run had the rule as it is now. */
function activityOf(rule: Rule, journal: RecordedRun): RuleActivity[] {
  if (!hadLabels(journal, rule)) return [];
  const isSame = (each: RuleActivity): boolean =>
    each.name === rule.name &&
    each.expr === rule.expr &&
    each.forMs === rule.forMs &&
    each.severity === rule.severity &&
    (each.annotations ?? rule.annotations) === rule.annotations &&
    hadSettings(journal, each.rule, rule);
  // In its first evaluation, a rule may miss what another group records.
  const settledMs = (observed(journal, 'alert-rule')[0]?.t ?? 0) + 2.5 * everySeconds * 1000;
  return alertsOf(journal)
    .filter(isSame)
    .map((each) => ({ ...each, spans: each.spans.filter(({ endMs }) => endMs > settledMs) }));
}

/** Undefined if the run lacks one that the rule needs, as runs of earlier versions do. */
function simulationsOf({ expr }: Rule, test: AlertTest, run: RecordedRun): Simulations | undefined {
  const isOwn = (each: { readonly expr: string }): boolean => each.expr === expr;
  const needed: Simulations = {
    ...(test.moves?.test('up') &&
      watchesMembers(expr) && {
        silentOutages: observed(run, 'alert-outages').find(isOwn)?.silent,
      }),
    ...(test.id === 'space-full' &&
      watchesSpace(expr) && { fillings: observed(run, 'alert-fillings').find(isOwn)?.firing }),
    ...(test.id === 'certificates' &&
      watchesExpiry(expr) && { expiries: observed(run, 'alert-expiries').find(isOwn)?.firing }),
  };
  return Object.values(needed).includes(undefined) ? undefined : needed;
}

function isComplete(test: AlertTest, journal: RecordedRun): boolean {
  // These drills take seconds, so they can end between two scrapes.
  const leastMs = ['transfer', 'defragmentation'].includes(test.id) ? noticedWithinMs : 0;
  const hasWaited = stepsOf(journal).some(
    ({ id, outcome, startMs, endMs }) =>
      id === 'clear' && outcome === 'done' && endMs - startMs >= leastMs,
  );
  // Nobody knows what alerts did while Prometheus gave no answer, and without any value, it had died.
  const hasAnswered =
    observed(journal, 'alerts-unknown').length === 0 &&
    observed(journal, 'alert-values').length > 0;
  return hasWaited && hasAnswered;
}

/** Threads of etcd wait for less on every busy machine, which makes no alert fire. */
const leastStallMs = 250;

const stalledSeconds = (journal: RecordedRun): number[] =>
  stallsOf(journal)
    .filter(({ startMs, endMs }) => endMs - startMs >= leastStallMs)
    .flatMap(({ startMs, endMs }) =>
      Array.from({ length: Math.ceil((endMs - startMs) / 1000) }, (_, s) => endMs - s * 1000),
    );

/** Parsing all rules for each of them would take minutes in a large file. */
const unmatchedIn = new WeakMap<RecordedRun, UnmatchedLabels>();

/** Members had the labels that most rules of that run select, and the file may have changed since. */
function hadLabels(run: RecordedRun, rule: Rule): boolean {
  const unmatched =
    unmatchedIn.get(run) ?? unmatchedLabels(observed(run, 'alert-rule').map(({ expr }) => expr));
  unmatchedIn.set(run, unmatched);
  return unmatched(rule.expr) === undefined;
}

/** Whether a rule was evaluated as often and as late, with the same labels and limit, and kept firing as long. Older journals do not tell. */
function hadSettings(
  run: RecordedRun,
  id: string,
  { everyMs = 0, keepsMs = 0, labels, limit = 0, isDelayed = false }: Rule,
): boolean {
  const { data = {} } =
    eventsOf(run, 'observation').find(
      (each) => each.name === 'alert-rule' && each.data['rule'] === id,
    ) ?? {};
  return Object.entries({ everyMs, keepsMs, labels, limit, isDelayed }).every(
    ([name, value]) => (data[name] ?? value) === value,
  );
}

function faultOf({ steps }: AlertTest, run: RecordedRun): During | undefined {
  const times = steps
    ? stepsOf(run).filter(({ id }) => id !== undefined && steps.includes(id))
    : faultsOf(run).filter(({ evidence }) => evidence.some(({ about }) => about === 'injection'));
  if (times.length === 0) return undefined;
  return {
    startMs: Math.min(...times.map(({ startMs }) => startMs)),
    endMs: Math.max(...times.map(({ endMs }) => endMs)),
  };
}
