import { PassThrough, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { runInteractively } from '../docker/terminal.ts';
import { formatDuration } from '../lib/duration.ts';
import { count } from '../lib/format.ts';
import { filled, type Procedure, type WrongFix } from './exercise.ts';
import { type Training, type TrainingPlan, withTraining } from './training.ts';

/** What came of a procedure that was typed in the trainee's shell. */
export interface Trial {
  readonly title: string;
  readonly passed: boolean;
  readonly detail: string;
  /** What the terminal showed. */
  readonly output: string;
}

const idlesForMs = 10_000;
const usualLimitMs = 300_000;
const untilFixed = "timeout 90 bash -c 'until check; do sleep 1; done'";
const untilHealthy =
  "timeout 60 bash -c 'until etcdctl endpoint health; do sleep 1; done'; echo health=$?";

/** A solution must repair the cluster. If `waits`, the cluster must not heal by itself before. */
export const trySolution = (
  plan: TrainingPlan,
  { title, commands }: Procedure,
  { waits, limitMs = usualLimitMs }: { readonly waits: boolean; readonly limitMs?: number },
): Promise<Trial> =>
  withTraining(plan, async (training) => {
    const { fixed, names } = training;
    const trial = { title: `Solution: ${filled(title, names)}` };
    if (waits) await pause(idlesForMs, undefined, { signal: plan.interrupt });
    const idle = await type(training, plan, 'check', usualLimitMs);
    if (fixed.aborted)
      return { ...trial, passed: false, detail: 'it healed by itself', output: idle.output };
    const { output, hung } = await type(training, plan, `${commands}\n${untilFixed}`, limitMs);
    if (hung) return { ...trial, passed: false, detail: hung, output };
    const detail = fixed.aborted ? 'repaired' : '`check` never passed';
    return { ...trial, passed: fixed.aborted, detail, output };
  });

/** A wrong fix must be rejected, and lose data behind a green `endpoint health` if it says so. */
export const tryWrongFix = (
  plan: TrainingPlan,
  { title, commands, losesData }: WrongFix,
  limitMs = usualLimitMs,
): Promise<Trial> =>
  withTraining(plan, async (training) => {
    const { fixed, names, record } = training;
    const trial = { title: `Wrong fix: ${filled(title, names)}` };
    const settled = losesData ? untilHealthy : 'sleep 5';
    const { output, hung } = await type(training, plan, `${commands}\n${settled}\ncheck`, limitMs);
    if (hung) return { ...trial, passed: false, detail: hung, output };
    if (fixed.aborted) return { ...trial, passed: false, detail: '`check` accepted it', output };
    if (!losesData) return { ...trial, passed: true, detail: 'rejected', output };
    const lost = record.lost.at(-1)?.keys?.length ?? 0;
    // The prompt is on another stream, so it may share the line.
    const isHealthy = output.includes('health=0');
    return {
      ...trial,
      passed: isHealthy && lost > 0,
      detail: `rejected, \`endpoint health\` ${isHealthy ? 'succeeds' : 'fails'}, lost writes: ${count(lost)}`,
      output,
    };
  });

/** Runs commands in a new shell and returns its output. `hung` is set if they time out. */
async function type(
  { container, names }: Training,
  { interrupt }: TrainingPlan,
  commands: string,
  limitMs: number,
): Promise<{ readonly output: string; readonly hung: string | undefined }> {
  const screen = new PassThrough();
  const shown = text(screen);
  const input = Readable.from([`${filled(commands, names)}\nexit\n`]);
  const streams = { input, output: screen, errors: screen };
  const limit = AbortSignal.timeout(limitMs);
  await runInteractively(container, ['bash', '-i'], streams, AbortSignal.any([interrupt, limit]));
  const hung = limit.aborted ? `it did not end within ${formatDuration(limitMs)}` : undefined;
  screen.end();
  return { output: await shown, hung };
}
