import { faultsOf } from '../../facts/faults.ts';
import { withoutQuorum } from '../../facts/service.ts';
import { formatDuration } from '../../lib/duration.ts';
import type { RecordedRun } from '../../record/journal/recorded-run.ts';
import type { Findings } from '../assertion.ts';

/** What every check of a probe finds if that never ran. */
export const neverReady = (probe: string): Findings => ({
  gaps: [`${probe}: not measured, because the application did not become ready`],
});

/** The attempt that a fault breaks has begun before it. */
const underWayMs = 1000;

/** A moment by what happened last: `16 s after the quorum was lost`. */
export function afterWhat(run: RecordedRun, t: number): string {
  const fault = faultsOf(run).findLast(({ injectingMs }) => injectingMs <= t + underWayMs);
  if (fault === undefined) return `${formatDuration(t)} into the run`;
  if (t < fault.injectingMs) return `about the start of “${fault.title}”`;
  const loss = withoutQuorum(run).findLast(({ startMs }) => startMs <= t);
  if (loss !== undefined && loss.startMs >= fault.injectingMs)
    return `${formatDuration(t - loss.startMs)} after the quorum was lost`;
  return `${formatDuration(t - fault.injectingMs)} after the start of “${fault.title}”`;
}
