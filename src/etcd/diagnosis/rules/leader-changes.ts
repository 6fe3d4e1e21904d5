import { median, sinceChange, unwatched, watchedIn } from '../compare-members.ts';
import { type Judgement, judged, type Rule } from '../rule.ts';
import { defragmentation } from './defragmentation.ts';
import { heavyRequests } from './heavy-requests.ts';
import { slowDisk } from './slow-disk.ts';
import { slowNetwork } from './slow-network.ts';
import { starvedCpu } from './starved-cpu.ts';
import { timeouts } from './timeouts.ts';

const causes = [defragmentation, heavyRequests, starvedCpu, slowDisk, slowNetwork, timeouts];

/** Writes wait during each election. */
export const leaderChanges: Rule = (state) => {
  const watched = watchedIn(state);
  // A member with a bad link loses the leader alone.
  const counted = watched.flatMap(({ activity }) => activity.leaderChanges ?? []);
  if (counted.length === 0) return unwatched(state);
  // Another rule says why. What is only a warning breaks nothing.
  if (causes.some((rule) => hasFailure(rule(state)))) return { problems: [] };
  const changes = median(counted);
  // Somebody may have moved the leadership, and each member that restarts hands it over.
  // One whose metrics span the second watch has restarted in the first.
  const restarted = state.members.filter(
    ({ hasRestarted, activity }) => hasRestarted && !(state.firstWatch && activity),
  );
  const most = Math.max(1, restarted.length);
  const seconds = Math.round(Math.max(...watched.map(({ activity }) => activity.seconds)));
  return judged(
    changes <= most
      ? []
      : [
          {
            severity: 'failure',
            why: `the leader changed ${changes} times in ${seconds} s, and writes wait during each election`,
            remedy:
              'Unless somebody moved the leadership, read in the logs of the members why they called elections, and check their disks, their processors and the network between them',
          },
        ],
    (['the leader stayed', 'the leader changed once'][changes] ??
      `the leader changed ${changes} times, while members restarted`) + sinceChange(state),
  );
};

const hasFailure = (judgement: Judgement): boolean =>
  'problems' in judgement && judgement.problems.some(({ severity }) => severity === 'failure');
