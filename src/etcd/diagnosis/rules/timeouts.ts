import { fits, timeoutsFor } from '../../timeouts.ts';
import { linksIn, slowerThanTold, withoutFlags, wasSilent } from '../compare-members.ts';
import { judged, type Rule } from '../rule.ts';
import { defragmentation } from './defragmentation.ts';
import { heavyRequests } from './heavy-requests.ts';
import { slowNetwork } from './slow-network.ts';
import { starvedCpu } from './starved-cpu.ts';

/** Too short for the network, they cause elections; if they differ, one member calls them again and again. */
export const timeouts: Rule = (state) => {
  const { members } = state;
  const set = members.flatMap(({ name, settings }) =>
    settings === undefined
      ? []
      : {
          name,
          heartbeatMs: Number(settings['heartbeat-interval'] ?? 100),
          electionMs: Number(settings['election-timeout'] ?? 1000),
        },
  );
  const [first] = set;
  if (first === undefined || set.length < members.length) return { unseen: withoutFlags(state) };
  const different = set.find(({ heartbeatMs, electionMs }) =>
    [heartbeatMs - first.heartbeatMs, electionMs - first.electionMs].some((by) => by !== 0),
  );
  const told = ({ heartbeatMs, electionMs }: typeof first): string =>
    `\`--heartbeat-interval ${heartbeatMs} --election-timeout ${electionMs}\``;
  if (different)
    return {
      problems: [
        {
          severity: 'warning',
          why: `${first.name} is set to ${told(first)}, and ${different.name} to ${told(different)}`,
          remedy: 'Use the same timeouts on all members',
        },
      ],
    };
  // Learners call no elections, and may be far away.
  const voters = members.filter(({ isLearner }) => !isLearner);
  const trips = linksIn({ ...state, members: voters }).map(({ ms }) => ms);
  if (trips.length === 0 && voters.length > 1)
    return { unseen: 'the round trips between members, which etcd measures every 30 s' };
  // Then its network is to be repaired, and not the timeouts.
  if ('problems' in slowNetwork(state))
    return { unseen: 'the usual round trips, because the network is slow' };
  const isBusy = [defragmentation, heavyRequests, starvedCpu].some(
    (rule) => 'problems' in rule(state),
  );
  if (
    isBusy ||
    voters.some((each) => each.hasRestarted || wasSilent(each)) ||
    slowerThanTold(state).length > 0
  )
    return { unseen: 'the usual round trips, because a member answered late or restarted' };
  const rttMs = Math.max(0, ...trips);
  return judged(
    fits(first, rttMs)
      ? []
      : [
          {
            severity: 'warning',
            why: `the timeouts are too short for round trips of ${Math.round(rttMs)} ms: ${told(first)}`,
            remedy: `Start all members with ${told({ ...first, ...timeoutsFor(rttMs) })}`,
          },
        ],
    `${told(first)} fit round trips of ${Math.round(rttMs)} ms`,
  );
};
