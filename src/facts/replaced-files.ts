import { eventsOf, type RecordedRun } from '../record/journal/recorded-run.ts';
import { faultsOf } from './faults.ts';

export const restoredAloneIn = (run: RecordedRun) =>
  eventsOf(run, 'observation').filter(({ name }) => name === 'restored-alone');

/** When a member first lost the files that it had at `sinceMs`, by a removal, a restore or a fault. Infinite if never. */
export const whenReplaced = (run: RecordedRun, name: string, sinceMs: number): number =>
  Math.min(
    ...[
      ...eventsOf(run, 'membership').flatMap(({ member, standing, t }) =>
        member === name && standing === 'out' ? t : [],
      ),
      ...restoredAloneIn(run).flatMap(({ member, t }) => (member === name ? t : [])),
      ...(run.history.epochStarts ?? []).flatMap(({ kind, startedMs }) =>
        kind === 'restore' ? startedMs : [],
      ),
      ...faultsOf(run).flatMap((fault) =>
        fault.traits.has('deletes-data') && fault.targets.includes(name) ? fault.injectingMs : [],
      ),
    ].filter((t) => t > sinceMs),
  );
