import { amount } from '../../lib/format.ts';
import { median } from '../median.ts';
import { restartCount } from '../outages.ts';
import { defineRule, isFailure, type Problem, problemsOf } from '../rule.ts';
import { defragmentation } from './defragmentation.ts';
import { heavyRequests } from './heavy-requests.ts';
import { slowDisk } from './slow-disk.ts';
import { slowNetwork } from './slow-network.ts';
import { starvedCpu } from './starved-cpu.ts';

const causes = [defragmentation, heavyRequests, starvedCpu, slowDisk, slowNetwork];

/** Writes wait during each election. */
export const leaderChanges = defineRule({
  name: 'leader-changes',
  summary: 'The leader does not change',
  needs: ['watch', 'activity'],
  judge(state, members) {
    // Another rule says why. What is only a warning breaks nothing.
    if (causes.some((rule) => problemsOf(rule, state).some(isFailure))) return {};
    const watched = members.map(({ activity }) => activity.value);
    // A member with a bad link loses the leader alone, and counts it as a change when it finds the same one again.
    const counted = median(watched.map((each) => each.leaderChanges));
    const changes = Math.min(counted, state.watch.value.terms ?? Infinity);
    // Somebody may have moved the leadership, and each member that restarts hands it over.
    const expected = Math.max(1, state.members.filter((each) => restartCount(each) > 0).length);
    if (changes <= expected)
      return {
        passed:
          changes === 0 ? 'the leader stayed' : `the leader changed ${amount(changes, 'time')}`,
      };
    const problem: Problem = {
      code: 'elections',
      severity: 'failure',
      why: `the leader changed ${changes} times in ${Math.round(Math.max(...watched.map((each) => each.seconds)))} s, and writes wait during each election`,
      remedy:
        'Unless somebody moved the leadership, let `drill explain` read in the logs of the members why they called elections, and check their disks, their processors and the network between them',
    };
    return { problems: [problem] };
  },
});
