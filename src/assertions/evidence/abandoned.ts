import { wasAbandoned } from '../../facts/steps.ts';
import type { RecordedRun } from '../../record/journal/recorded-run.ts';
import type { Verdict, Violation } from '../../record/verdict.ts';
import { lostForGoodMs } from './without-quorum.ts';

/** Waiting too long is inconclusive if the scenario broke off before it could bring a majority back. */
export function excuseAbandoned(run: RecordedRun, verdict: Verdict): Verdict {
  if (verdict.status !== 'violated' || !wasAbandoned(run)) return verdict;
  const lostMs = lostForGoodMs(run);
  const isExplained = ({ unlessStalled: span }: Violation): boolean =>
    span !== undefined && span.toMs - Math.max(span.fromMs, lostMs) >= span.forMs;
  const { violations, ...rest } = verdict;
  if (violations.length === 0 || !violations.every(isExplained)) return verdict;
  const summary = `${verdict.summary}, but the scenario broke off while it had a majority down`;
  return { ...rest, status: 'inconclusive', summary };
}
