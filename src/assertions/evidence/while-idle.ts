import { faultsOf } from '../../facts/faults.ts';
import { stopsOf } from '../../facts/stops.ts';
import type { TimeSpan } from '../../facts/write-gaps.ts';
import { acknowledgedWrite } from '../../record/history/operation.ts';
import { observed, type RecordedRun } from '../../record/journal/recorded-run.ts';

export const whileIdle = (event: string): string =>
  `${event} while the load was idle or just before, so no client saw whether writes paused`;

/** A longer pause is measured although the load stops in it. */
const measuredFromMs = 1000;
/** drill records a stop before it sends the signal. */
const takesEffectMs = 100;

/** Whether the load was idle at `t`, or stopped before a write showed that the cluster still served. */
export function wasUnseen(run: RecordedRun, t: number): boolean {
  const idle = observed(run, 'idle').find(
    (each) => each.beganMs - measuredFromMs <= t && t < each.t,
  );
  if (idle === undefined) return false;
  for (const operation of run.history.operations())
    if (
      operation.invokedMs >= t + takesEffectMs &&
      operation.returnedMs <= idle.beganMs &&
      acknowledgedWrite(operation)
    )
      return false;
  return true;
}

/** The stops and faults in a span whose effect no client saw. */
export const unseenStrikes = (run: RecordedRun, { startMs, endMs }: TimeSpan): string[] =>
  [
    ...stopsOf(run).map(({ t, member, state }) => ({ t, event: `${member} was ${state}` })),
    ...faultsOf(run).map(({ injectedMs: t, title }) => ({ t, event: `"${title}" was injected` })),
  ]
    .filter(({ t }) => startMs <= t && t < endMs && wasUnseen(run, t))
    .map(({ event }) => whileIdle(event));
