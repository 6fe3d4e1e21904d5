import { join } from 'node:path';
import { butStalled } from '../assertions/time/excuses.ts';
import { stalledMs } from '../facts/stalled.ts';
import { failedOutsideSteps, stepsOf, wasStalled } from '../facts/steps.ts';
import { DrillError, exitCode, messageOf } from '../lib/errors.ts';
import { withControl } from '../record/control.ts';
import type { History } from '../record/history/history.ts';
import { readHistory } from '../record/history/read.ts';
import { emptyHistory } from '../record/journal/read.ts';
import { eventsOf, type RecordedRun, recordedRun } from '../record/journal/recorded-run.ts';
import type { Verdict } from '../record/verdict.ts';
import { bottlenecksIn } from './bottlenecks.ts';
import type { HistoryChecker } from './history-checker.ts';
import { assertionsOf, judge } from './judge.ts';
import { gravestOf, type Outcome, outcomeOf, type TimelineEnd } from './outcome.ts';
import type { Recorder } from './recorder.ts';
import type { DrillRun } from './drill-run.ts';
import { ScenarioError } from './scenario-error.ts';
import { isTimeout } from '../lib/wait.ts';

/** A run that was judged and reported; its journal stays open until `correct`. */
export interface Concluded {
  readonly outcome: Outcome;
  readonly recorder: Recorder;
  readonly history: History;
}

/**
 * Judges the recorded run and reports it. Without a cluster, or with a mistake in the scenario, there is nothing to
 * judge. If the history cannot be read, the run still gets an end: that is where the exit code is read.
 */
export async function conclude(
  plan: DrillRun,
  recorder: Recorder,
  checker: HistoryChecker,
  timeline: TimelineEnd,
  notUndone: readonly string[],
): Promise<Concluded> {
  const { nowMs, write, events } = recorder;
  const { history, failure } = await closeHistory(plan.folder, recorder);
  const isBare = plan.cell.scenario.kind === 'bare-scenario';
  const started = isBare || events.some((event) => event.type === 'cluster.started');
  const crashed = events.some((event) => event.type === 'member.state' && event.state === 'exited');
  // After a crash of etcd, a correct scenario can fail too.
  const isWrong = timeline.kind === 'failed' && timeline.error instanceof ScenarioError && !crashed;
  const verdicts =
    started && !isWrong ? await judgeRun(plan, checker, recordedRun(events, history)) : [];
  for (const verdict of verdicts) write({ type: 'verdict', t: nowMs(), verdict });
  // An incomplete history makes a run inconclusive, unless something worse ended it.
  const end =
    failure !== undefined && timeline.kind === 'done'
      ? failure
      : excuseStall(timeline, recordedRun(events, history));
  const [first = {}] = eventsOf(recordedRun(events, history), 'run.started');
  const outcome = withControl(outcomeOf(end, verdicts, notUndone), verdicts, first);
  if (outcome.outcome === 'violated' || outcome.outcome === 'inconclusive')
    for (const message of bottlenecksIn(recordedRun(events, history)))
      write({ type: 'warning', t: nowMs(), message });
  const counted = failure === undefined && { operations: history.operationCount };
  write({ type: 'run.ended', t: nowMs(), ...outcome, ...counted });
  await plan.reporter.onEnd?.(recordedRun(events, history), plan.folder);
  return { outcome, recorder, history };
}

/** A shorter stall is half of many a step that waits for nothing, and explains no wrong answer in it. */
const shortestWaitMs = 1000;

function excuseStall(end: TimelineEnd, run: RecordedRun): TimelineEnd {
  if (end.kind !== 'failed' || !(end.error instanceof DrillError)) return end;
  const { message, code } = end.error;
  // A scenario may have caught the error of an earlier step, or wait outside of any.
  const step = stepsOf(run).findLast(({ error }) => error === message) ?? failedOutsideSteps(run);
  if (code !== exitCode.violated || step === undefined || !wasStalled(run, step)) return end;
  const stoodMs = stalledMs(run, step);
  if (stoodMs < shortestWaitMs && !isTimeout(end.error)) return end;
  const reason = message + butStalled(stoodMs);
  return { kind: 'failed', error: new DrillError(reason, exitCode.inconclusive, end.error) };
}

/** Closes the journal. If containers could not be removed, the outcome and every report change first. */
export async function correct(
  plan: DrillRun,
  { outcome, recorder, history }: Concluded,
  notRemoved: readonly string[],
): Promise<Outcome> {
  const { nowMs, write, events, close } = recorder;
  if (notRemoved.length === 0) {
    await close();
    return outcome;
  }
  const left = { outcome: 'unhealed', exitCode: exitCode.notRemoved, reasons: notRemoved } as const;
  const corrected = gravestOf([{ ...left, reasons: [...notRemoved] }, outcome]);
  write({ type: 'run.ended', t: nowMs(), ...corrected });
  await close();
  await plan.reporter.onCorrected?.(recordedRun(events, history), plan.folder);
  return corrected;
}

async function closeHistory(
  folder: string,
  recorder: Recorder,
): Promise<{ history: History; failure?: TimelineEnd }> {
  try {
    await recorder.history.close();
    return { history: readHistory(join(folder, 'history.bin')) };
  } catch (error) {
    const cut = `The history was not saved: ${messageOf(error)}`;
    return { history: { ...emptyHistory, cut }, failure: { kind: 'failed', error } };
  }
}

async function judgeRun(
  { cell, folder, reporter }: DrillRun,
  checker: HistoryChecker,
  run: RecordedRun,
): Promise<Verdict[]> {
  // A drill without load has no history to check.
  const checked =
    cell.scenario.kind === 'bare-scenario'
      ? undefined
      : checker.check(run, folder, (doing, ms) => reporter.onProgress?.(doing, ms));
  return judge(assertionsOf(cell), run, checked);
}
