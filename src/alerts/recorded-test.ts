import { alertsOf } from '../facts/alerts.ts';
import { faultsOf } from '../facts/faults.ts';
import { stallsOf } from '../facts/stalled.ts';
import { stepsOf } from '../facts/steps.ts';
import { observed, eventsOf, type RecordedRun } from '../record/journal/recorded-run.ts';
import { watchesSpace } from './filling-database.ts';
import type { Rule, RuleTest } from './judge-rule.ts';
import { watchesMembers } from './lasting-outage.ts';
import { everySeconds, noticedWithinMs, type UnmatchedLabels, unmatchedLabels } from './setups.ts';
import type { AlertTest } from './tests.ts';

/** Threads of etcd wait for less on every busy machine, which makes no alert fire. */
const leastStallMs = 250;

/** What a rule did in a recorded run; empty if the run did not evaluate it to the end: then silence proves nothing. */
export function recordedTest(
  {
    test,
    run,
    journal,
  }: { readonly test: AlertTest; readonly run: string; readonly journal: RecordedRun },
  rule: Rule,
): RuleTest[] {
  if (!hadLabels(journal, rule)) return [];
  const activity = alertsOf(journal).filter(
    (each) =>
      hadSettings(journal, each.rule, rule) &&
      each.name === rule.name &&
      each.expr === rule.expr &&
      each.forMs === rule.forMs &&
      each.severity === rule.severity &&
      (each.annotations ?? rule.annotations) === rule.annotations,
  );
  // These drills take seconds, so they can end between two scrapes.
  const leastMs = ['transfer', 'defragmentation'].includes(test.id) ? noticedWithinMs : 0;
  const isComplete = stepsOf(journal).some(
    ({ id, outcome, startMs, endMs }) =>
      id === 'clear' && outcome === 'done' && endMs - startMs >= leastMs,
  );
  const told = observed(journal, 'alert-values');
  // Nobody knows what alerts did while Prometheus gave no answer, and without any value, it had died.
  const isKnown = observed(journal, 'alerts-unknown').length === 0 && told.length > 0;
  if (activity.length === 0 || !isComplete || !isKnown) return [];
  const outages = observed(journal, 'alert-outages').find(({ expr }) => expr === rule.expr);
  const isFull = test.id === 'space-full' && watchesSpace(rule.expr);
  const fillings = observed(journal, 'alert-fillings').find(({ expr }) => expr === rule.expr);
  // Earlier versions of drill did not record these.
  if (!fillings && isFull) return [];
  if (!outages && test.moves?.test('up') && watchesMembers(rule.expr)) return [];
  // In its first evaluation, a rule may miss what another group records.
  const settledMs = (observed(journal, 'alert-rule')[0]?.t ?? 0) + 2.5 * everySeconds * 1000;
  const values = told.filter(({ points }) => points.length > 0);
  return [
    {
      test,
      run,
      wrong: wrongTime(test, journal),
      endMs: eventsOf(journal, 'load.ended').at(-1)?.t ?? journal.events.at(-1)?.t ?? 0,
      activity: activity.map((each) => ({
        ...each,
        spans: each.spans.filter(({ endMs }) => endMs > settledMs),
      })),
      errors: observed(journal, 'alert-error').filter((error) =>
        activity.some((each) => each.rule === error.rule),
      ),
      values: new Map(values.map((each) => [each.expr, each])),
      asked: new Set(told.map(({ expr }) => expr)),
      silentOutages: outages?.silent,
      fillings: isFull ? fillings?.firing : undefined,
      electionsMs: eventsOf(journal, 'elected').map(({ t }) => t),
      stallsMs: stallsOf(journal).flatMap(({ fromMs, toMs }) =>
        toMs - fromMs >= leastStallMs
          ? Array.from({ length: Math.ceil((toMs - fromMs) / 1000) }, (_, s) => toMs - s * 1000)
          : [],
      ),
    },
  ];
}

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

function wrongTime({ steps }: AlertTest, run: RecordedRun): RuleTest['wrong'] {
  const times = steps
    ? stepsOf(run).filter(({ id }) => id !== undefined && steps.includes(id))
    : faultsOf(run).filter(({ evidence }) => evidence.some(({ about }) => about === 'injection'));
  if (times.length === 0) return undefined;
  return {
    startMs: Math.min(...times.map(({ startMs }) => startMs)),
    endMs: Math.max(...times.map(({ endMs }) => endMs)),
  };
}
