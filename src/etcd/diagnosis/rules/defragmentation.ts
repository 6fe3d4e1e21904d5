import { milliseconds } from '../../../lib/format.ts';
import { briefMs } from '../activity.ts';
import { judgedTogether, sinceChange, unwatched, watchedIn } from '../compare-members.ts';
import type { Rule } from '../rule.ts';

/** A member answers no client while it defragments its database. */
export const defragmentation: Rule = (state) => {
  const watched = watchedIn(state);
  if (watched.length === 0) return unwatched(state);
  const defragmented = watched.filter(({ activity }) => activity.defragmentations > 0);
  const longestMs = Math.max(
    0,
    ...defragmented.map(({ activity }) => activity.defragmentedMs ?? 0),
  );
  return judgedTogether(
    state,
    watched,
    defragmented
      .filter(({ activity: { defragmentedMs = Infinity } }) => defragmentedMs >= briefMs)
      .map(({ name }) => ({
        severity: 'failure',
        member: name,
        why: `${name} defragmented its database while drill watched, and did not answer clients meanwhile`,
        remedy: 'Defragment one member at a time, the leader last, and only after a compaction',
      })),
    defragmented.length === 0
      ? `no member defragmented its database${sinceChange(state)}`
      : `no member defragmented its database for more than ${milliseconds(longestMs)}${sinceChange(state)}`,
  );
};
