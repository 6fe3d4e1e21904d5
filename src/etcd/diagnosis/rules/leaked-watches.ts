import { bytes, count } from '../../../lib/format.ts';
import { unwatched } from '../compare-members.ts';
import { judged, type Problem, type Rule } from '../rule.ts';

/** Almost a million a day. */
const leakPerSecond = 10;

/** etcd keeps a watch until its client closes it. Clients that start open many at once, but then stop. */
export const leakedWatches: Rule = (state) => {
  const problems = state.members.flatMap(({ name, activity }): Problem | [] => {
    if (activity === undefined || (activity.slowestWatches ?? 0) < leakPerSecond) return [];
    const { newWatches = 0, memoryGrownBytes = 0, seconds } = activity;
    return {
      severity: 'failure',
      member: name,
      why: `${name} gains watches steadily: ${count(newWatches)} more in ${Math.round(seconds)} s, while its memory grew by ${bytes(Math.max(0, memoryGrownBytes))}. At this rate it runs out of memory`,
      remedy: `Find the client of ${name} that opens watches and does not close them, and restart it`,
    };
  });
  const isWatched = state.members.every(({ activity }) => activity?.slowestWatches !== undefined);
  if (problems.length === 0 && !isWatched) return unwatched(state);
  return judged(problems, `no member steadily gains ${leakPerSecond} watches a second`);
};
