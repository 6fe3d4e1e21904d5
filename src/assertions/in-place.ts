import { faultsOf } from '../facts/faults.ts';
import { observed, type RecordedRun } from '../record/journal/recorded-run.ts';
import { amount } from '../lib/format.ts';
import { defineCheck, type Findings } from './assertion.ts';

/**
 * Guards all other checks: a fault that had no effect, or ended too early, proves nothing about what
 * followed, so the run is inconclusive. Random faults that the drill skipped because they could not take effect do not
 * count: `triggered` judges how many did. Never fails.
 */
export const inPlace = defineCheck(
  'in-place',
  'Every fault stayed active until it was reverted',
  judge,
);

function judge(run: RecordedRun): Findings {
  const skipped = new Set(observed(run, 'skipped').map(({ reason }) => reason));
  const windows = faultsOf(run).filter(
    ({ evidence }) => !evidence.some(({ about, text }) => about === 'failure' && skipped.has(text)),
  );
  if (windows.length === 0) return { skipped: 'No fault was injected' };
  const gaps = windows.flatMap(({ doubts }) => doubts);
  const counts = { faults: windows.length };
  return {
    gaps,
    counts,
    held: `${amount(windows.length, 'fault')} active throughout`,
  };
}
