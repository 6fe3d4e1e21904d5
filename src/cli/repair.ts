import { join, resolve } from 'node:path';
import { messageOf } from '../lib/errors.ts';
import { fromHere } from '../lib/from-here.ts';
import { privateFolder } from '../lib/private-folder.ts';
import { drillVersion } from '../lib/version.ts';
import { asJson, journalSchema } from '../record/journal/events.ts';
import { emptyHistory } from '../record/journal/read.ts';
import { eventsOf, recordedRun } from '../record/journal/recorded-run.ts';
import { type RepairFacts, repairFactsOf } from '../record/repair.ts';
import { performSteps, recordFacts } from '../repair/perform.ts';
import { CannotGoOn, type Step, type StepResult } from '../repair/step.ts';
import { createReporters, defaultReporters, reportFiles } from '../report/formats/create.ts';
import type { Screen } from '../report/formats/reporter.ts';
import { outcomeOf, type TimelineEnd } from '../run/outcome.ts';
import { openRecorder } from '../run/recorder.ts';
import { interruptSignal } from './interrupt.ts';
import { runName } from '../run/run-name.ts';
import { say, screen, warnings } from './screen.ts';
import { startLine, type StepLine } from './step-lines.ts';
import { writableFolder } from './writable-folder.ts';

/** A list of steps, and what its report says about it. */
export interface Repair {
  /** Of the command: `restore`. */
  readonly name: string;
  /** One sentence. */
  readonly summary: string;
  /** The command line that goes on after an interruption. */
  readonly command: string;
  readonly etcdVersion: string;
  readonly parameters: Readonly<Record<string, string | number>>;
  /** What still matters after the repair. */
  readonly notices: readonly string[];
  /** Known before its first step. */
  readonly facts?: RepairFacts;
  /** What the plan needed. */
  readonly prepared: readonly Prepared[];
  readonly steps: readonly Step[];
  /** What to do if it ends early, after its step `lock`. */
  readonly ifUnfinished: string;
}

/** A step that changes nothing, and that was done before there was a report. */
export interface Prepared extends Pick<Step, 'id' | 'title'> {
  readonly tookMs: number;
}

/** Performs such steps, with a line for each on `lines`. */
export function preparing(lines: Screen) {
  const done: Prepared[] = [];
  async function prepare<T>(
    step: Pick<Step, 'id' | 'title'>,
    work: () => Promise<T>,
    detailOf: (found: T) => string,
  ): Promise<T> {
    const startMs = performance.now();
    const line = startLine(lines, step.title);
    const found = await work().catch((error: unknown) => {
      line.fail();
      throw error;
    });
    const tookMs = performance.now() - startMs;
    line.end({ detail: detailOf(found) }, tookMs);
    done.push({ ...step, tookMs });
    return found;
  }
  return { done, prepare };
}

export interface Performed {
  readonly exitCode: number;
  /** Every step was performed. */
  readonly isComplete: boolean;
  readonly tookMs: number;
  readonly outageMs: number;
  readonly facts: RepairFacts;
}

/** Performs the steps with a line for each, and writes the reports to a new folder in `output`. One step must give a verdict. */
export async function performRepair(repair: Repair, output: string): Promise<Performed> {
  const run = runName(repair.name);
  const folder = privateFolder(join(writableFolder(resolve(output)), run));
  const files = defaultReporters(process.env).filter((name) => name !== 'terminal');
  const reporter = createReporters(files, { screen, environment: process.env });
  // A full disk on this machine is no reason to leave the cluster down.
  const onFailure = (error: unknown): void =>
    void warnings.write(`drill: the report is incomplete: ${messageOf(error)}\n`);
  const opened = openRecorder(folder, (event) => reporter.onEvent?.(event), onFailure);
  const { write, events } = opened;
  write(startEvent(repair, run));
  let preparedMs = 0;
  for (const { id, title: step, tookMs } of repair.prepared) {
    write({ type: 'step.started', t: preparedMs, id, step });
    preparedMs += tookMs;
    write({ type: 'step.ended', t: preparedMs, id, step, outcome: 'done' });
  }
  const nowMs = (): number => preparedMs + opened.nowMs();
  const recorder = { ...opened, nowMs };
  recordFacts(repair.facts ?? {}, recorder);
  const signal = interruptSignal({ doing: 'stopping', left: repair.ifUnfinished });
  let [left, outageMs] = [repair.steps.length, 0];
  let line: StepLine | undefined;
  const onStart = ({ title }: Step): void => void (line = startLine(screen, title));
  const onProgress = (progress: string): void => line?.show(progress);
  const onEnd = (step: Step, result: StepResult, tookMs: number): void => {
    if (result.verdict?.status !== 'violated') left -= 1;
    if (step.isOutage) outageMs += tookMs;
    line?.end(result, tookMs);
    line = undefined;
  };
  const end = await performSteps(repair.steps, {
    recorder,
    signal,
    onStart,
    onProgress,
    onEnd,
  }).then(
    (): TimelineEnd => ({ kind: 'done' }),
    (error: unknown): TimelineEnd =>
      signal.aborted ? { kind: 'interrupted' } : { kind: 'failed', error },
  );
  line?.fail();
  const verdicts = eventsOf(recorder, 'verdict').map(({ verdict }) => verdict);
  const outcome = outcomeOf(end, verdicts, []);
  const hasBegun = repair.steps.slice(0, -left).some(({ id }) => id === 'lock');
  const isFinal = end.kind === 'failed' && end.error instanceof CannotGoOn;
  const isUnfinished = hasBegun && !isFinal;
  if (isUnfinished) recordFacts({ ifUnfinished: repair.ifUnfinished }, recorder);
  const tookMs = nowMs();
  write({ type: 'run.ended', t: tookMs, ...outcome });
  await recorder.history.close().catch(onFailure);
  await recorder.close();
  await reporter.onEnd?.(recordedRun(events, emptyHistory), folder);
  for (const reason of outcome.reasons) warnings.write(`drill: ${reason}\n`);
  if (isUnfinished) warnings.write(`${repair.ifUnfinished}\n`);
  say(`Report: ${fromHere(join(folder, reportFiles.html))}`);
  const facts = repairFactsOf(recorder);
  return { exitCode: outcome.exitCode, isComplete: left === 0, tookMs, outageMs, facts };
}

const sumOf = (steps: readonly Prepared[]): number =>
  steps.reduce((sum, { tookMs }) => sum + tookMs, 0);

const startEvent = (repair: Repair, run: string) => ({
  type: 'run.started' as const,
  t: 0,
  schema: journalSchema as typeof journalSchema,
  run,
  drill: repair.name,
  summary: repair.summary,
  startedAt: new Date(Date.now() - sumOf(repair.prepared)).toISOString(),
  pid: process.pid,
  command: repair.command,
  seed: 0,
  parameters: asJson(repair.parameters),
  spec: {},
  isRepair: true as const,
  versions: {
    drill: drillVersion,
    etcd: repair.etcdVersion,
    etcdSource: 'running cluster',
    engine: 'not recorded',
    kernel: 'not recorded',
  },
  assertions: [],
  notices: [...repair.notices],
});
