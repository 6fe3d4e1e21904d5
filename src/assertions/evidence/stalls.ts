import { formatDuration } from '../../lib/duration.ts';
import type { RecordedRun } from '../../record/journal/recorded-run.ts';
import type { Verdict, Violation } from '../../record/verdict.ts';
import { isExplained, stalledMs } from '../../facts/stalled.ts';

/** An idle cluster with its clients needs a smaller share of the processors. */
export const mostOfOthers = 0.6;

/** A violation for a figure over its limit, unless a stall of the machine explains the difference. */
export const tooLate = (
  message: string,
  {
    sinceMs,
    tookMs,
    limitMs,
  }: { readonly sinceMs: number; readonly tookMs: number; readonly limitMs: number },
): Violation => ({
  message,
  unlessStalled: { fromMs: sinceMs, toMs: sinceMs + tookMs, forMs: tookMs - limitMs },
});

/** A failed check is inconclusive if stalls explain every violation. */
export function excuseStalls(run: RecordedRun, verdict: Verdict): Verdict {
  if (verdict.status !== 'violated') return verdict;
  let longestMs = 0;
  for (const { unlessStalled } of verdict.violations) {
    if (unlessStalled === undefined) return verdict;
    if (!isExplained(run, unlessStalled)) return verdict;
    longestMs = Math.max(longestMs, stalledMs(run, unlessStalled.fromMs, unlessStalled.toMs));
  }
  const { violations: _, gaps: _gaps, ...rest } = verdict;
  return { ...rest, status: 'inconclusive', summary: verdict.summary + butStalled(longestMs) };
}

export const butStalled = (forMs: number): string =>
  `, but the machine was stalled for ${formatDuration(forMs)} of that time`;
