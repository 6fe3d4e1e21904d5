import { allSettled } from '../lib/all-settled.ts';
import { unlessAborted } from '../lib/wait.ts';
import type { Recorder } from '../run/recorder.ts';
import { performStep, type StepRole } from '../run/step.ts';
import { runCommand, type Step, type StepResult } from './step.ts';

export interface Performance {
  readonly recorder: Pick<Recorder, 'nowMs' | 'write'>;
  readonly signal: AbortSignal;
  readonly onStart: (step: Step) => void;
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
  { recorder, signal, onStart, onEnd }: Performance,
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
    const result = await performStep(label, recorder, () =>
      unlessAborted(perform(step, signal), signal),
    );
    const { warnings = [], verdict } = result;
    for (const message of warnings) write({ type: 'warning', t: nowMs(), message });
    if (verdict) write({ type: 'verdict', t: nowMs(), verdict });
    onEnd(step, result, nowMs() - startMs);
    if (verdict?.status === 'violated') return false;
  }
  return true;
}

async function perform({ commands = [], client }: Step, signal: AbortSignal): Promise<StepResult> {
  await allSettled(
    commands.map(async (ofHost) => {
      for (const each of ofHost) {
        signal.throwIfAborted();
        await runCommand(each);
      }
    }),
  );
  return (await client?.perform(signal)) ?? {};
}
