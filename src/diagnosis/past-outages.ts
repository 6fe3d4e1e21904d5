import { sum } from 'simple-statistics';
import { quorum } from '../facts/quorum.ts';
import { nameList } from '../lib/listed.ts';
import { answering, healthy, isVoter } from './members.ts';
import {
  awayDuring,
  lengthOf,
  type Outage,
  outageMs,
  outagesOf,
  restartCount,
  timesWithoutLeader,
} from './outages.ts';
import { isFailure, type Problem } from './rule.ts';
import type { ClusterState, MemberState } from './state.ts';

/** Members are asked every 250 ms, so one that is back can look down for a moment. */
const leastOverlapMs = 500;

/** When members that have recovered did not serve while drill watched. */
export function pastOutages(state: ClusterState): Problem[] {
  const together = restartedTogether(state);
  return [
    ...healthy(state).flatMap((member) => silenceOf(state, member)),
    ...together,
    ...(together.some(isFailure) ? [] : withoutLeader(state)),
  ];
}

function silenceOf(state: ClusterState, member: MemberState): Problem[] {
  const { name, isLearner } = member;
  const long = outagesOf(member)
    .filter((outage) => !outage.isRestart && lengthOf(outage) >= outageMs)
    .toSorted((a, b) => lengthOf(b) - lengthOf(a));
  // Only a member that answered meanwhile shows that the network of this machine worked.
  const witnessed = long.find((outage) =>
    answering(state).some((other) => awayDuring(other, outage) < lengthOf(outage) / 2),
  );
  const worst = witnessed ?? long[0];
  if (worst === undefined) return [];
  return [
    {
      code: 'was-silent',
      severity: witnessed && !isLearner ? 'failure' : 'warning',
      member: name,
      why: `${name} did not answer for ${seconds(lengthOf(worst))} while drill watched${witnessed ? '' : '. The network of this machine may be the cause'}`,
      remedy: `Read the log of ${name}, and check whether its host was paused, ran out of memory or CPU time, or lost its network, and any firewall or tunnel on the way to it`,
    },
  ];
}

function restartedTogether({ members, watch }: ClusterState): Problem[] {
  // A leader that kept its term had a quorum, so only the way to the members was down, such as a tunnel.
  if (watch.value?.terms === 0) return [];
  const voters = members.filter(isVoter);
  const restarts = voters
    .filter((member) => restartCount(member) > 0)
    .flatMap((member) =>
      outagesOf(member).flatMap((outage) => (outage.isRestart ? { ...member, outage } : [])),
    );
  const isDownAt = (atMs: number, { fromMs, toMs }: Outage): boolean =>
    fromMs <= atMs && atMs + leastOverlapMs < toMs;
  const [down = []] = restarts
    .map((one) =>
      restarts.filter((each) => each === one || isDownAt(one.outage.fromMs, each.outage)),
    )
    .toSorted((a, b) => b.length - a.length);
  if (voters.length - down.length >= quorum(voters.length) || down.length === 0) return [];
  // Hosts that reboot together look like a network that hangs during a rolling restart.
  const isSure = down.length < members.length || down.every(({ outage }) => outage.wasRefused);
  const when = down.length > 1 ? ' at the same time' : '';
  return [
    {
      code: 'restarted-together',
      severity: isSure ? 'failure' : 'warning',
      why: isSure
        ? `${nameList(down)} restarted${when}, which leaves the cluster without a quorum`
        : `${nameList(down)} restarted while none of them answered. If that was at the same time, the cluster had no quorum`,
      remedy:
        voters.length < 3
          ? 'Use 3 voters, so that one can restart'
          : 'Restart one member at a time, and wait until it is healthy. If this was not planned, look for what they share, such as a host or automatic updates',
    },
  ];
}

function withoutLeader(state: ClusterState): Problem[] {
  const voters = state.members.filter(isVoter);
  const led = answering(state).filter(
    (each) => isVoter(each) && timesWithoutLeader(each).length === 0,
  );
  // Short gaps add up only if a majority kept its leader. Otherwise they are elections, which another rule counts.
  const msOf = (member: MemberState): number => {
    const lengths = timesWithoutLeader(member).map(lengthOf);
    return led.length >= quorum(voters.length) ? sum(lengths) : Math.max(0, ...lengths);
  };
  const lost = healthy(state).filter((member) => msOf(member) >= outageMs);
  if (lost.length === 0) return [];
  return [
    {
      code: 'had-no-leader',
      severity: 'failure',
      member: lost.length === 1 ? lost[0]?.name : undefined,
      why: `${nameList(lost)} had no leader for ${seconds(Math.min(...lost.map(msOf)))} while drill watched, and accepted no writes meanwhile`,
      remedy: 'Read the logs of the members, and check the connections between their peer ports',
    },
  ];
}

const seconds = (ms: number): string => `${Math.round(ms / 1000)} s`;
