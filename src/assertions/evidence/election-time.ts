import { electionsOf, wasAskedFor } from '../../facts/elections.ts';
import { faultsOf, mayAct, maySeparate } from '../../facts/faults.ts';
import { formatDuration } from '../../lib/duration.ts';
import { epochAt } from '../../record/history/epoch.ts';
import { acknowledgedWrite, isWrite } from '../../record/history/operation.ts';
import type { JournalEventOf } from '../../record/journal/events.ts';
import type { RecordedRun } from '../../record/journal/recorded-run.ts';
import { atTime } from '../assertion.ts';
import type { CutWindow } from './cut-windows.ts';
import type { ElectionFinding } from './elections.ts';
import { tooLate } from './stalls.ts';
import { outOfReach, quorumCut, quorumStopped, wasLed } from './without-quorum.ts';

export const since = (fromMs: number, toMs: number): string =>
  formatDuration(Math.max(0, toMs - fromMs));

export const afterQuorum = (took: string): string => `New leader ${took} after quorum returned`;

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
    finding: isOpen
      ? { electedMs: t, held: '' }
      : { electedMs: t, held, electionMs, limitMs, ...(isBound && { about }) },
  };
}

/** Elections after a loss of the quorum that came between two phases, so that none of `timed` has them. */
export function betweenPhases(
  run: RecordedRun,
  cuts: readonly CutWindow[],
  timed: readonly ElectionFinding[],
  limitMs: number,
): ElectionFinding[] {
  const returns = [...quorumCut(run), ...quorumStopped(run)].map(({ endMs }) => endMs);
  return electionsOf(run).flatMap((elected, index, all) => {
    const { t } = elected;
    const fromMs = Math.max(...returns.filter((backMs) => backMs <= t));
    const isMissed =
      fromMs > (all[index - 1]?.t ?? Infinity) &&
      cuts.some(
        ({ continues, endsMs, revertedMs }) => continues && endsMs <= t && t <= revertedMs,
      ) &&
      !timed.some((finding) => finding.electedMs === t);
    // The old leader may have outlasted a short loss of the quorum, so this election has another cause.
    // The new leader may answer before drill learns of its election.
    if (!isMissed || wasAskedFor(run, elected) || wasLed(run, fromMs, t - doubtfulMs)) return [];
    const start = { fromMs, byMs: t, say: afterQuorum, doubt: 'the faults changed meanwhile' };
    const { finding, gaps } = timeOf(elected, limitMs, start);
    return { ...finding, broken: [], gaps };
  });
}

/**
 * Elections missing from `timed`, before which writes failed for longer than the limit despite a quorum.
 * Overlapping steps and changes of membership can keep an election out of every phase.
 */
export function missedElections(
  run: RecordedRun,
  timed: readonly ElectionFinding[],
  limitMs: number,
): string[] {
  const epochs = run.history.epochStarts ?? [];
  const lost = [...quorumCut(run), ...quorumStopped(run), ...outOfReach(run)];
  // `elects` judges these faults separately, or lists them as not checked.
  const unsteady = faultsOf(run).filter((fault) => !fault.cut && maySeparate(fault));
  return electionsOf(run).flatMap((elected, index, all) => {
    const { t, member, term } = elected;
    const fromMs = t - limitMs;
    const earlier = all[index - 1];
    const isMissed =
      earlier !== undefined &&
      epochAt(epochs, earlier.t) === epochAt(epochs, t) &&
      !timed.some((finding) => finding.electedMs === t) &&
      !wasAskedFor(run, elected) &&
      !lost.some(({ startMs, endMs }) => startMs < t && fromMs < endMs) &&
      !unsteady.some((fault) => mayAct(fault, fromMs, t)) &&
      wasStuck(run, fromMs, t);
    return isMissed
      ? `No write succeeded for ${formatDuration(limitMs)} before ${member} was elected ${atTime(t)} (term ${term}), but it is unknown from when that election was due`
      : [];
  });
}

/** Whether a client wanted to write at `fromMs` or soon after, and no write succeeded until `toMs`. */
function wasStuck({ history }: RecordedRun, fromMs: number, toMs: number): boolean {
  let wasTried = false;
  for (const operation of history.operations()) {
    const { request, invokedMs, returnedMs } = operation;
    if (!isWrite(request) || returnedMs <= fromMs) continue;
    if (acknowledgedWrite(operation) && returnedMs < toMs) return false;
    wasTried ||= invokedMs < fromMs + doubtfulMs;
  }
  return wasTried;
}
