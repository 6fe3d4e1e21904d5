import { observed, type RecordedRun } from '../record/journal/recorded-run.ts';
import { overlapMs, type Span } from './span.ts';

/** Whether the scenario had stopped its clients at `t`, with `load.whileIdle`. */
export const wasIdle = (run: RecordedRun, t: number): boolean =>
  observed(run, 'idle').some((idle) => idle.beganMs <= t && t < idle.t);

/** For how much of a span it had. */
export const idleMs = (run: RecordedRun, span: Span): number =>
  observed(run, 'idle').reduce(
    (sum, { beganMs, t }) => sum + overlapMs({ startMs: beganMs, endMs: t }, span),
    0,
  );
