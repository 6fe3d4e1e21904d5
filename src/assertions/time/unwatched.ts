import { wasCutShort } from '../../facts/load-end.ts';
import { eventsOf, type RecordedRun } from '../../record/journal/recorded-run.ts';
import { electionsOf } from '../../facts/elections.ts';

/** A missing election is only evidence if the election of the previous leader was recorded. */
export function unwatched(run: RecordedRun, leader: string, term: number): string[] {
  const known = (event: { readonly term: number }, name: string | null) =>
    event.term === term && name === leader;
  const logged = electionsOf(run).some((event) => known(event, event.member));
  const viewed = eventsOf(run, 'leader').some((event) => known(event, event.leader));
  return [
    ...(logged
      ? []
      : [`No log records the election of ${leader} at term ${term}, so others may be missing too`]),
    ...(viewed
      ? []
      : [
          `Most members never reported ${leader} as leader at term ${term}, so others may be missing too`,
        ]),
  ];
}

export const unwatchedEnd = (run: RecordedRun): string[] =>
  wasCutShort(run) ? ['The run was stopped, so a change of the leader may have been missed'] : [];
