import { formatDuration } from '../../lib/duration.ts';
import type { JournalEventOf } from '../../record/journal/events.ts';
import { tooLate } from './stalls.ts';

export const since = (fromMs: number, toMs: number): string =>
  formatDuration(Math.max(0, toMs - fromMs));

interface ElectionStart {
  /** The election began between these times. */
  readonly fromMs: number;
  readonly byMs: number;
  readonly say: (took: string) => string;
  /** Why it is not known better. */
  readonly doubt: string;
}

/** Less doubt than that is not worth a word. */
const doubtfulMs = 500;

/** Judges how long an election took: it is late only if it certainly exceeded the limit, and in time only if it certainly did not. */
export function timeOf(
  { member, term, t }: JournalEventOf<'elected'>,
  limitMs: number,
  { fromMs, byMs, say, doubt }: ElectionStart,
) {
  const isLate = t - byMs > limitMs;
  const sinceMs = isLate ? byMs : fromMs;
  const electionMs = Math.max(0, t - sinceMs);
  const limit = `(limit ${formatDuration(limitMs)})`;
  const about = isLate ? ('at least' as const) : ('at most' as const);
  const isBound = byMs - fromMs >= doubtfulMs;
  const took = `${isBound ? `${about} ` : ''}${formatDuration(electionMs)}`;
  const held = `${say(took)} ${limit}: ${member}, term ${term}`;
  const range = `${since(byMs, t)} to ${formatDuration(electionMs)}`;
  const isOpen = !isLate && electionMs > limitMs;
  return {
    sinceMs,
    late: isLate ? [tooLate(held, { sinceMs, tookMs: electionMs, limitMs })] : [],
    gaps: isOpen ? [`${say(range)} ${limit}: ${doubt}`] : [],
    finding: isOpen ? { held: '' } : { held, electionMs, limitMs, ...(isBound && { about }) },
  };
}
