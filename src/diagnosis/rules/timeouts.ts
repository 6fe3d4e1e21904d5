import { fits, timeoutsFor } from '../../etcd/timeouts.ts';
import { editedFiles } from '../edited.ts';
import { isVoter } from '../members.ts';
import { restartCount, wasSilent } from '../outages.ts';
import { roundTripsIn, slowerThanTold } from '../round-trips.ts';
import { cannotTell, defineRule, type Judgement, type Problem, problemsOf } from '../rule.ts';
import type { ClusterState } from '../state.ts';
import { defragmentation } from './defragmentation.ts';
import { heavyRequests } from './heavy-requests.ts';
import { slowNetwork } from './slow-network.ts';
import { starvedCpu } from './starved-cpu.ts';

interface Timeouts {
  readonly heartbeatMs: number;
  readonly electionMs: number;
}

/** Too short for the network, they cause elections; if they differ, one member calls them again and again. */
export const timeouts = defineRule({
  name: 'timeouts',
  summary: 'The heartbeat and election timeouts are the same everywhere, and fit the network',
  needs: ['machine'],
  judge(state, members) {
    const [first, ...others] = members.map(({ name, machine: { value } }) => ({
      name,
      heartbeatMs: Number(value.settings['heartbeat-interval'] ?? 100),
      electionMs: Number(value.settings['election-timeout'] ?? 1000),
    }));
    if (first === undefined) return {};
    const different = others.find((each) => asFlags(each) !== asFlags(first));
    if (different === undefined) {
      const judgement = judgeFit(state, first);
      return { ...judgement, gaps: judgement.gaps ?? editedFiles(state) };
    }
    const problem: Problem = {
      code: 'different',
      severity: 'warning',
      why: `${first.name} is set to ${asFlags(first)}, and ${different.name} to ${asFlags(different)}`,
      remedy: 'Use the same timeouts on all members',
    };
    return { problems: [problem] };
  },
});

const asFlags = ({ heartbeatMs, electionMs }: Timeouts): string =>
  `\`--heartbeat-interval ${heartbeatMs} --election-timeout ${electionMs}\``;

function judgeFit(state: ClusterState, set: Timeouts): Judgement {
  // Learners call no elections, and may be far away.
  const voters = state.members.filter(isVoter);
  const trips = roundTripsIn({ ...state, members: voters }).map(({ ms }) => ms);
  if (trips.length === 0 && voters.length > 1)
    return cannotTell(
      'round-trips',
      'the round trips between members, which etcd measures every 30 s',
    );
  // Then that is to be repaired, and not the timeouts.
  const isDisturbed =
    [defragmentation, heavyRequests, starvedCpu, slowNetwork].some(
      (rule) => problemsOf(rule, state).length > 0,
    ) ||
    voters.some((each) => restartCount(each) > 0 || wasSilent(each)) ||
    slowerThanTold(state).length > 0;
  if (isDisturbed)
    return cannotTell('disturbed', 'the usual round trips, because a member was slow or restarted');
  const rttMs = Math.max(0, ...trips);
  if (fits(set, rttMs))
    return { passed: `${asFlags(set)} fit round trips of ${Math.round(rttMs)} ms` };
  const problem: Problem = {
    code: 'too-short',
    severity: 'warning',
    why: `the timeouts are too short for round trips of ${Math.round(rttMs)} ms: ${asFlags(set)}`,
    remedy: `Start all members with ${asFlags(timeoutsFor(rttMs))}`,
  };
  return { problems: [problem] };
}
