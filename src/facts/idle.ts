import { observed, type RecordedRun } from '../record/journal/recorded-run.ts';
import type { TimeSpan } from './write-gaps.ts';

/** Whether the scenario had stopped its clients at `t`, with `load.whileIdle`. */
export const wasIdle = (run: RecordedRun, t: number): boolean =>
  observed(run, 'idle').some((idle) => idle.beganMs <= t && t < idle.t);

/** For how much of a span it had. */
export const idleMs = (run: RecordedRun, { startMs, endMs }: TimeSpan): number =>
  observed(run, 'idle').reduce(
    (sum, { beganMs, t }) => sum + Math.max(0, Math.min(t, endMs) - Math.max(beganMs, startMs)),
    0,
  );
