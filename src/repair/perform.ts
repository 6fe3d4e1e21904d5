import { allSettled } from '../lib/all-settled.ts';
import { unlessAborted } from '../lib/wait.ts';
import { asJson } from '../record/journal/events.ts';
import { type RepairFacts, repairObservation } from '../record/repair.ts';
import type { Recorder } from '../run/recorder.ts';
import { performStep, type StepRole } from '../run/step.ts';
import { type Command, runCommand, type Step, type StepResult } from './step.ts';

export interface Performance {
  readonly recorder: Pick<Recorder, 'nowMs' | 'write'>;
  readonly signal: AbortSignal;
  readonly onStart: (step: Step) => void;
  /** Empty if the step has nothing to say about it. */
  readonly onProgress: (progress: string) => void;
  readonly onEnd: (step: Step, result: StepResult, tookMs: number) => void;
}

/** Performs and records the steps, up to the first error or violated verdict. Those of the outage count as one recovery. */
export async function performSteps(steps: readonly Step[], context: Performance): Promise<void> {
  const { recorder } = context;
  const first = steps.findIndex(({ isOutage }) => isOutage);
  const after = steps.findLastIndex(({ isOutage }) => isOutage) + 1;
  if (first < 0) return void (await inTurn(steps, context));
  if (!(await inTurn(steps.slice(0, first), context))) return;
  const role = { kind: 'recovery', sinceMs: recorder.nowMs() } as const;
  const goesOn = await performStep({ id: 'outage', title: 'Outage', role }, recorder, () =>
    inTurn(steps.slice(first, after), context, { kind: 'phase' }),
  );
  if (goesOn) await inTurn(steps.slice(after), context);
}

/** False after a violated verdict. */
async function inTurn(
  steps: readonly Step[],
  { recorder, signal, onStart, onProgress, onEnd }: Performance,
  role?: StepRole,
): Promise<boolean> {
  const { nowMs, write } = recorder;
  for (const step of steps) {
    signal.throwIfAborted();
    const startMs = nowMs();
    onStart(step);
    const label = {
      id: step.id,
      title: step.title,
      role,
      ...(step.effect && { effect: step.effect }),
    };
    const result = await performStep(label, recorder, async () => {
      const done = await unlessAborted(perform(step, signal, onProgress), signal);
      const data = { action: step.title, reason: done.detail ?? 'skipped' };
      if (done.isSkipped) write({ type: 'observation', t: nowMs(), name: 'skipped', data });
      return done;
    });
    const { warnings = [], verdict } = result;
    recordFacts({ ...step.facts, ...result.facts }, recorder);
    for (const message of warnings) write({ type: 'warning', t: nowMs(), message });
    if (verdict) write({ type: 'verdict', t: nowMs(), verdict });
    onEnd(step, result, nowMs() - startMs);
    if (verdict?.status === 'violated') return false;
  }
  return true;
}

export function recordFacts(facts: RepairFacts, { nowMs, write }: Performance['recorder']): void {
  if (Object.keys(facts).length === 0) return;
  write({ type: 'observation', t: nowMs(), name: repairObservation, data: asJson(facts) });
}

async function perform(
  step: Step,
  signal: AbortSignal,
  show: (progress: string) => void,
): Promise<StepResult> {
  try {
    const ends = AbortSignal.any([signal, ...(step.signal ? [step.signal] : [])]);
    await runOnHosts(step.commands ?? [], ends, show);
    return (await step.client?.perform(signal, show)) ?? {};
  } catch (error) {
    if (!signal.aborted) await step.ifFailed?.();
    throw error;
  }
}

async function runOnHosts(
  hosts: readonly (readonly Command[])[],
  signal: AbortSignal,
  show: (progress: string) => void,
): Promise<void> {
  const doing = hosts.map(() => '');
  const run = async (commands: readonly Command[], host: number): Promise<void> => {
    const showHost = (progress = ''): void => {
      doing[host] = progress;
      show([...new Set(doing)].filter(Boolean).join(', '));
    };
    for (const each of commands) {
      signal.throwIfAborted();
      showHost(each.doing);
      const onRead = (share: number): void => showHost(`${each.doing} ${Math.floor(100 * share)}%`);
      await runCommand(each, { onRead, signal });
    }
    showHost();
  };
  await allSettled(hosts.map(run));
}
