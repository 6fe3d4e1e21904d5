import { eventsOf, type RecordedRun } from '../record/journal/recorded-run.ts';
import { faultsOf } from './faults.ts';
import { loadEndMs, wasCutShort } from './load-end.ts';
import { brokenOffIn } from './steps.ts';

/** The members that a scenario, which ran to its end, has left down with a fault (`untilEnd`). None of them crashed. */
export function leftDown(run: RecordedRun): string[] {
  if (wasCutShort(run) || brokenOffIn(run)) return [];
  const endMs = loadEndMs(run);
  const changes = eventsOf(run, 'member.state').filter(({ t }) => t <= endMs);
  return faultsOf(run)
    .filter(({ isLasting, endsMs }) => isLasting && endMs <= endsMs)
    .flatMap(({ cut }) => cut?.down ?? [])
    .filter((name) => {
      const { state } = changes.findLast(({ member }) => member === name) ?? {};
      return state === 'killed' || state === 'paused' || state === 'stopped';
    });
}
