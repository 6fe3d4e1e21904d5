import { faultsOf } from '../../facts/faults.ts';
import { firstChangeMs } from '../../facts/first-change.ts';
import { powerCutsOf } from '../../facts/power-cuts.ts';
import { eventsOf, type RecordedRun } from '../../record/journal/recorded-run.ts';
import type { Verdict } from '../../record/verdict.ts';
import type { RunOutcome } from './outcome.ts';

/** Whether a drill with load could not inject any fault, or broke off before it changed anything. */
export function testedNothing(run: RecordedRun, { kind, reasons }: RunOutcome): boolean {
  if (kind === 'held' || eventsOf(run, 'load.started').length === 0) return false;
  if (eventsOf(run, 'fault.proved').length + powerCutsOf(run).length > 0) return false;
  if (faultsOf(run).length > 0) return true;
  const brokeOff = (kind === 'inconclusive' || kind === 'error') && reasons.length > 0;
  return brokeOff && firstChangeMs(run) === Infinity;
}

/** A verdict of such a run, for people: a failure stays true, but a pass would claim a test that did not happen. */
export function asUntested(verdict: Verdict): Verdict {
  if (verdict.status === 'violated') return verdict;
  if (verdict.status !== 'held') return { ...verdict, measurements: [] };
  const summary = 'Not tested, because no fault took effect';
  return { ...verdict, status: 'not-exercised', summary, measurements: [] };
}
