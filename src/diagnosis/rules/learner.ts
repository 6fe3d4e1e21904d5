import { count } from '../../lib/format.ts';
import { hasFlaw } from '../../etcd/releases/releases.ts';
import { etcdctl } from '../commands.ts';
import { answering, healthy, isLeader } from '../members.ts';
import { differs, hasOtherData } from '../most-agreeing.ts';
import { replacement } from '../replacement.ts';
import { defineRule, type Problem, problemsOf } from '../rule.ts';
import { entriesBehind } from '../speed.ts';
import type { ClusterState, MemberState } from '../state.ts';
import { peerAddress } from './peer-address.ts';

/** It neither votes nor counts for the quorum, so it protects nothing. */
export const learner = defineRule({
  name: 'learner',
  summary: 'No member is still a learner',
  needs: [],
  judge(state, members) {
    if (!members.some(({ isLearner }) => isLearner)) return { passed: allVote(state) };
    // Other rules say what to do about the rest. Once promoted, a member that is down counts for the quorum.
    const unreached = problemsOf(peerAddress, state).map(({ member }) => member);
    const learners = healthy(state).filter(
      (each) => each.isLearner && !differs(each) && !unreached.includes(each.name),
    );
    return { problems: learners.map((each) => problemOf(state, each)) };
  },
});

function allVote(state: ClusterState): string {
  const which = state.listed.some(({ isLearner }) => isLearner) ? 'started members' : 'members';
  return answering(state).some(({ version }) => hasFlaw(version, '21694'))
    ? `all ${which} are listed as voters; in this release, so is a learner whose address was changed`
    : `all ${which} vote`;
}

function problemOf(state: ClusterState, member: MemberState): Problem {
  const { name, id, isForgotten } = member;
  const problem = { severity: 'warning', member: name } as const;
  const leaders = state.members.filter(isLeader);
  const behind = entriesBehind(state, member);
  if (!isForgotten && behind !== undefined)
    return {
      ...problem,
      code: 'behind',
      why: `${name} is a learner, and lacks the last ${count(behind)} log entries: it hangs, or is catching up`,
      remedy: 'Do not promote it yet. If it stays behind, read its log and check its disk',
    };
  if (!isForgotten && hasOtherData(state))
    return {
      ...problem,
      code: 'may-have-wrong-data',
      why: `${name} is a learner, and may have copied a member with wrong data`,
      remedy: 'Do not promote it. Remove it, and add it again without data once the others agree',
    };
  if (!isForgotten)
    return {
      ...problem,
      code: 'learner',
      why: `${name} is a learner, which does not vote, and refuses to hash its values for a comparison`,
      remedy: 'Promote it once it is in sync, or remove it',
      // With authentication, followers of older releases cannot pass it on.
      commands: [etcdctl(state, ['member', 'promote', id], leaders[0] && [leaders[0]])],
    };
  const { how } = replacement(state, member);
  return {
    ...problem,
    code: 'forgotten',
    why: `${name} may not vote, so drill counts it as a learner: its metrics call it one, but the member list does not. Either etcd forgot that it is a learner when its address was changed, or it was promoted while it was down`,
    remedy: `Try to make it the leader. If that succeeds, it votes, and a restart corrects its metrics. Only if it times out, or says \`bad leader transferee\`, stop ${name}, ${how}`,
    // No commands for the replacement: pasted with this one, they could remove a healthy voter.
    commands: [etcdctl(state, ['move-leader', id], leaders)],
  };
}
