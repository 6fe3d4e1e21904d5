import { absentMs } from '../facts/absences.ts';
import { faultsOf } from '../facts/faults.ts';
import { powerCutsOf } from '../facts/power-cuts.ts';
import { recoveriesOf, stepsOf } from '../facts/steps.ts';
import { DrillError } from '../lib/errors.ts';
import { eventsOf, type RecordedRun, observed } from '../record/journal/recorded-run.ts';
import { rehearsalOf } from '../record/rehearsal.ts';
import { runLook } from './looks.ts';
import { activityOf, activitySinceFault } from './model/activity.ts';
import { alertLanes } from './model/alerts.ts';
import { sortedChecks } from './model/checks.ts';
import { headlineOf } from './model/headline.ts';
import { keyFigures } from './model/key-figures.ts';
import { leadershipOf } from './model/leadership.ts';
import { metricSeries } from './model/metrics.ts';
import { applicationOf, outagesOf } from './model/outages.ts';
import { outcomeOf } from './model/outcome.ts';
import { probeLanes } from './model/probes.ts';
import { proofsOf } from './model/proof.ts';
import { repairOf } from './model/repair.ts';
import { asUntested, testedNothing } from './model/untested.ts';

/**
 * Everything that reports show, derived once from a recorded run. All times are milliseconds since the start of
 * the run. The same run always gives the same model, whatever the clock, locale or time zone.
 */
export type ReportModel = ReturnType<typeof modelOf>;

/** Metrics are sampled once a second, so smaller buckets would have gaps. */
const sampledEveryMs = 1000;

/** Every format reads the same model, and deriving it reads the whole history. */
const models = new WeakMap<RecordedRun, ReportModel>();

/** Derives the model. Throws a DrillError for a run without its first event. */
export function reportModel(run: RecordedRun): ReportModel {
  const model = models.get(run) ?? modelOf(run);
  models.set(run, model);
  return model;
}

function modelOf(run: RecordedRun) {
  const [header] = eventsOf(run, 'run.started');
  if (header === undefined)
    throw new DrillError('The run has no `run.started` event, so there is nothing to report.');
  const journalEndMs = run.events.reduce((end, event) => Math.max(end, event.t), 0);
  const activity = activityOf(run, journalEndMs);
  const durationMs = Math.max(journalEndMs, activity.endMs, 1);
  const outcome = outcomeOf(run);
  const verdicts = eventsOf(run, 'verdict').map((event) => event.verdict);
  const general = header.assertions.filter((assertion) => assertion.general);
  const shownVerdicts = testedNothing(run, outcome) ? verdicts.map(asUntested) : verdicts;
  const checks = sortedChecks(shownVerdicts, new Set(general.map(({ name }) => name)));
  const steps = stepsOf(run, durationMs);
  const faults = faultsOf(run).map((fault) => ({
    ...fault,
    endMs: Math.min(fault.endMs, durationMs),
    absentMs: absentMs(run, fault),
  }));
  const backup = rehearsalOf(run);
  const repair = header.isRepair ? repairOf(run, header, steps, outcome) : null;
  const application = applicationOf(run);
  const sinceFault = activitySinceFault(run, activity);
  return {
    header,
    outcome,
    look: repair?.look ?? runLook(outcome, header),
    /** What the drill did, what happened and the result, in a few sentences. */
    headline: headlineOf({
      run,
      outcome,
      checks,
      faults,
      steps,
      durationMs,
      backup,
      repair,
      activity: sinceFault,
    }),
    keyFigures: keyFigures(
      shownVerdicts,
      backup === null && !header.isRepair && !activity.isIncomplete ? sinceFault : null,
      faults,
    ),
    durationMs,
    members: eventsOf(run, 'cluster.started').at(-1)?.members ?? [],
    steps,
    faults,
    powerCuts: powerCutsOf(run),
    /** Recoveries that the drill measured by phases. */
    recoveries: recoveriesOf(run),
    certificates: observed(run, 'certificate-shown'),
    /** What a rehearsal found out about the backup; null for drills. */
    backup,
    /** What a restore, its undo or a replacement did; null for drills. */
    repair,
    leadership: leadershipOf(run, durationMs),
    /** As the checks gave them, for programs. */
    verdicts,
    /** For people: without passes if the run tested nothing. */
    shownVerdicts,
    checks,
    /** The diagrams of violations; never empty for a failed drill with load, which a rehearsal does not have. */
    proofs: backup === null && !header.isRepair ? proofsOf(run, checks.open, steps, outcome) : [],
    /** What an application with a stock client noticed; null if it did not run to the end. */
    application,
    outages: outagesOf(verdicts, activity, application),
    activity,
    probes: probeLanes(run),
    alerts: alertLanes(run, durationMs),
    metrics: metricSeries(run, Math.max(activity.bucketMs, sampledEveryMs)),
    warnings: eventsOf(run, 'warning'),
    logs: eventsOf(run, 'log'),
    journal: run.events,
  };
}
