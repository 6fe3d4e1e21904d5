import { quorum } from '../../facts/quorum.ts';
import { listed } from '../../lib/listed.ts';
import { explainUnhealthy } from '../explain-unhealthy.ts';
import { isVoter, voterCount, whyUnhealthy } from '../members.ts';
import { hasOtherData } from '../most-agreeing.ts';
import { keepsRestarting } from '../outages.ts';
import { pastOutages } from '../past-outages.ts';
import { bridges, peerLinks } from '../peer-links.ts';
import { defineRule } from '../rule.ts';
import { standstillOf } from '../speed.ts';
import type { ClusterState } from '../state.ts';

/** Whether the cluster can lose one more member. */
export const unhealthyMember = defineRule({
  name: 'unhealthy-member',
  summary: 'Every member is healthy, so the cluster can lose one',
  needs: [],
  judge(state, members) {
    const sick = members.flatMap((member) => {
      // A learner writes nothing while it receives its first snapshot.
      const standstill = member.isLearner ? undefined : standstillOf(state, member);
      const error = whyUnhealthy(state, member) ?? standstill;
      return error === undefined ? [] : explainUnhealthy(state, member, error);
    });
    const past = pastOutages(state).filter(
      ({ member }) => !sick.some((one) => one.member === member),
    );
    const problems = [...sick, ...past];
    // A member that has other data or keeps restarting counts for no majority, and other rules say it already.
    if (hasOtherData(state) || members.some(keepsRestarting)) return { problems };
    return { problems, passed: `${tolerance(state)}: ${health(state)}` };
  },
});

function tolerance(state: ClusterState): string {
  const needed = bridges(state);
  if (needed.length > 0) return `${listed(needed)} must not fail`;
  const started = state.members.filter(isVoter);
  const spare = started.length - quorum(voterCount(state));
  if (spare <= 0) return 'no member may fail';
  // Followers do not miss each other until the leader fails, and `bridges` tries only single failures.
  const isLinked =
    state.watch.value !== undefined &&
    peerLinks(state, started).every(
      (link) => link.state === 'connected' || (link.state === 'cut' && spare === 1),
    );
  return `${spare === 1 ? 'one member' : `${spare} members`} may fail${isLinked ? '' : ', if the others reach each other'}`;
}

function health(state: ClusterState): string {
  const [started, voters] = [state.members.filter(isVoter).length, voterCount(state)];
  if (voters === 1) return 'one voter, healthy';
  return `${started < voters ? `${started} of ${voters} voters have started` : `${voters} voters`}, all healthy`;
}
