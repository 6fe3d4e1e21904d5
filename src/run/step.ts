import { stepsOf as recordedSteps } from '../facts/steps.ts';
import { DrillError, exitCode as codes, messageOf } from '../lib/errors.ts';
import type { JournalEventOf } from '../record/journal/events.ts';
import { outcomeOf } from './outcome.ts';
import type { Recorder } from './recorder.ts';
import type { Stage, StepLabel, StepName } from './stage.ts';

export type StepRole = JournalEventOf<'step.started'>['role'];

type LabelWithRole = StepLabel & { readonly role?: StepRole };

/** Names a step that checks must know, whatever its title is. */
export const withRole = (
  kind: 'steady' | 'added' | 'wait' | 'pace',
  title: string,
): LabelWithRole => ({ title, role: { kind } });

/**
 * Runs a step and records how it ended. An error is recorded with the exit code that it leads to, so that
 * assertions can tell a failed check from a failed machine, and is thrown again.
 */
export async function performStep<T>(
  { id, title, effect, role }: LabelWithRole,
  { nowMs, write }: Pick<Recorder, 'nowMs' | 'write'>,
  body: () => Promise<T>,
): Promise<T> {
  const step = { step: title, ...(id && { id }) };
  write({
    type: 'step.started',
    t: nowMs(),
    ...step,
    ...(effect && { effect }),
    ...(role && { role }),
  });
  try {
    const result = await body();
    write({ type: 'step.ended', t: nowMs(), ...step, outcome: 'done' });
    return result;
  } catch (error) {
    const { exitCode } = outcomeOf({ kind: 'failed', error }, [], []);
    const failed = { outcome: 'failed', error: messageOf(error), exitCode } as const;
    write({ type: 'step.ended', t: nowMs(), ...step, ...failed });
    throw error;
  }
}

/** Records the error that has ended a scenario, unless a step has: `failedOutsideSteps` reads it. */
export function recordFailure(
  error: unknown,
  { events, nowMs, write }: Pick<Recorder, 'events' | 'nowMs' | 'write'>,
): void {
  const message = messageOf(error);
  if (events.some((event) => event.type === 'step.ended' && event.error === message)) return;
  const { exitCode } = outcomeOf({ kind: 'failed', error }, [], []);
  write({ type: 'observation', t: nowMs(), name: 'broken-off', data: { exitCode } });
}

/** Throws if a step still runs although its scenario has returned: nobody would see it fail. */
export function requireEnded({ events }: Pick<Recorder, 'events'>): void {
  const open = recordedSteps({ events }).find(({ outcome }) => outcome === 'running');
  if (open)
    throw new DrillError(
      `The step “${open.name}” was still running when the scenario ended. Wait for it with \`await\`.`,
      codes.inconclusive,
    );
}

/** The part of a stage that names what happens. `onStep` is told each title. */
export function stepsOf(
  recorder: Pick<Recorder, 'nowMs' | 'write'>,
  onStep: (title: string) => void,
): Pick<Stage, 'step' | 'recovery'> {
  const step = <T>(name: StepName, role: StepRole, body: () => Promise<T>): Promise<T> => {
    const named = typeof name === 'string' ? { title: name } : name;
    onStep(named.title);
    return performStep({ role, ...named }, recorder, body);
  };
  return {
    step: (name, body) => step(name, undefined, body),
    async recovery(name, sinceMs, body) {
      if (!(sinceMs <= recorder.nowMs()))
        throw new DrillError(
          `recovery got ${sinceMs} as the start of the outage, which is not in the past: take it from \`nowMs()\` of the stage.`,
        );
      return step(name, { kind: 'recovery', sinceMs }, () =>
        body((phase, part) => step(phase, { kind: 'phase' }, part)),
      );
    },
  };
}
