import type { JournalEventOf } from '../record/journal/events.ts';
import { eventsOf, type RecordedRun } from '../record/journal/recorded-run.ts';
import { votersAt } from './cluster.ts';
import { upAt } from './quorum-spans.ts';

/** When drill took members down, until the end of the load. */
export function stopsOf(run: RecordedRun): JournalEventOf<'member.state'>[] {
  const loadEndMs = eventsOf(run, 'load.ended').at(-1)?.t ?? Infinity;
  return eventsOf(run, 'member.state').filter(
    (change) =>
      change.t < loadEndMs &&
      (['killed', 'paused', 'stopped'].includes(change.state) || isDiscard(run, change)),
  );
}

/** A running voter lost its containers, but is still in the member list. */
export const isDiscard = (
  run: RecordedRun,
  { t, member, state }: JournalEventOf<'member.state'>,
): boolean => state === 'removed' && upAt(run, t).has(member) && votersAt(run, t).includes(member);

/** When the scenario first took a member down or removed it. */
export function firstStopOf(run: RecordedRun): { t: number; text: string } | undefined {
  const [first] = [
    ...stopsOf(run),
    ...eventsOf(run, 'membership').flatMap(({ t, member, standing }) =>
      standing === 'out' ? { t, member, state: 'removed' } : [],
    ),
  ].toSorted((one, other) => one.t - other.t);
  return first && { t: first.t, text: `${first.member} was ${first.state}` };
}
