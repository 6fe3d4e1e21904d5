import { type Deadline } from '../../facts/deadline.ts';
import { lengthOf, type Span } from '../../facts/span.ts';
import { wasAbandoned } from '../../facts/steps.ts';
import type { Outage } from '../../facts/write-gaps.ts';
import { formatDuration } from '../../lib/duration.ts';
import type { RecordedRun } from '../../record/journal/recorded-run.ts';
import { atTime } from '../assertion.ts';
import { type Lateness, tooLate } from './late.ts';

/**
 * Writes that never resumed after `event` are a violation, whatever the limit is, unless the run was stopped, or broke
 * off, within the limit. `timed` says which part of the outage counts.
 */
export function neverResumed(
  run: RecordedRun,
  event: string,
  outage: Outage,
  { certain, last, limitMs }: Pick<Deadline, 'certain' | 'last' | 'limitMs'>,
): Lateness {
  const told = `Writes never resumed after ${event}: clients tried for ${formatDuration(lengthOf(outage))} after the last one ${atTime(outage.startMs)}`;
  const gap = (why: string): Lateness => ({ violations: [], gaps: [`${told}, ${why}`] });
  const failed = (wait: Span, withinMs: number): Lateness => ({
    violations: [{ ...tooLate(told, wait, withinMs), writesNeverResumed: true }],
    gaps: [],
  });
  const tail = certain.find(({ endMs }) => endMs === outage.endMs);
  if (tail && lengthOf(tail) > limitMs) return failed(tail, limitMs);
  if (tail?.startMs !== last.startMs) return gap('but faults or stops may explain that');
  if (outage.isCutShort || wasAbandoned(run)) return gap('until the run was stopped');
  // A short stall explains no outage that clients waited out, however long the limit is.
  return failed(tail, lengthOf(tail) / 2);
}
