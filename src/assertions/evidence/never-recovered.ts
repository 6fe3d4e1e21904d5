import { faultsOf } from '../../facts/faults.ts';
import { lengthOf } from '../../facts/span.ts';
import { brokenOffIn } from '../../facts/steps.ts';
import { formatDuration } from '../../lib/duration.ts';
import { listed } from '../../lib/listed.ts';
import { acknowledgedWrite, isWrite } from '../../record/history/operation.ts';
import type { RecordedRun } from '../../record/journal/recorded-run.ts';
import type { Violation } from '../../record/verdict.ts';
import { tooLate } from '../time/late.ts';

/**
 * Which of the `silent` members, which run but have no final state, hang: the drill waited for them in vain after all
 * faults (a step with the id `recover`), and they have acknowledged none of their writes since it began to wait.
 */
export function neverRecovered(run: RecordedRun, silent: readonly string[]): Violation[] {
  const step = brokenOffIn(run);
  if (step?.id !== 'recover' || faultsOf(run).some(({ overMs }) => overMs > step.startMs))
    return [];
  const wrote = new Map<string, boolean>();
  for (const operation of run.history.operations()) {
    const { member, invokedMs, request } = operation;
    if (invokedMs >= step.startMs && isWrite(request) && !wrote.get(member))
      wrote.set(member, acknowledgedWrite(operation));
  }
  const hanging = silent.filter((member) => wrote.get(member) === false);
  if (hanging.length === 0) return [];
  const tookMs = lengthOf(step);
  const message = `${listed(hanging)} never recovered: no write acknowledged for ${formatDuration(tookMs)} after all faults`;
  return [tooLate(message, step, tookMs / 2)];
}
