import { sum } from 'simple-statistics';
import { nameList } from '../../lib/listed.ts';
import { quorum } from '../../facts/quorum.ts';
import { amount } from '../../lib/format.ts';
import { outageMs, silentMsOf, wasSilent } from './compare-members.ts';
import type { Problem } from './rule.ts';
import type { ClusterState, MemberState } from './state.ts';

/** Members are asked every 250 ms, so one that is back can look down for a moment. */
const leastOverlapMs = 500;

/** When members did not serve while drill watched, even if they have recovered. */
export function pastOutages(state: ClusterState): Problem[] {
  const together = restartedTogether(state);
  return [
    ...state.members.flatMap((each) => {
      if (wasSilent(each)) return silenceOf(state, each, silentMsOf(each));
      // As behind a firewall. Other findings name a restart, and a member that has not returned.
      const { id, hasRestarted, unreachedMs = 0 } = each;
      const wasRefusing = id !== undefined && hasRestarted === false && unreachedMs >= outageMs;
      return wasRefusing ? silenceOf(state, each, unreachedMs) : [];
    }),
    ...together,
    ...(together.some(({ severity }) => severity === 'failure') ? [] : withoutLeader(state)),
  ];
}

function silenceOf(
  state: ClusterState,
  { name, isLearner, hasRestarted, absentMs = [] }: MemberState,
  longestMs: number,
): Problem {
  const offBy = ([from, to]: Span): number => Math.abs(to - from - longestMs);
  const [longest, ...shorter] = absentMs.toSorted((one, other) => offBy(one) - offBy(other));
  // A stall of this machine's network must not hide a shorter outage of the member.
  const outages = [
    { span: longest, ms: longestMs },
    ...(hasRestarted ? [] : shorter).map((span) => ({ span, ms: span[1] - span[0] })),
  ];
  const seen = outages.find(({ span, ms }) => ms >= outageMs && isWitnessed(state, ms, span));
  const [hasWitness, silentMs] = [seen !== undefined, seen?.ms ?? longestMs];
  return {
    severity: hasWitness && !isLearner ? 'failure' : 'warning',
    member: name,
    why: `${name} did not answer for ${seconds(silentMs)} while drill watched${hasWitness ? '' : '. The network of this machine may be the cause'}`,
    remedy: `Read the log of ${name}, and check whether its host was paused, ran out of memory or CPU time, or lost its network, and any firewall or tunnel on the way to it`,
  };
}

type Span = readonly [fromMs: number, toMs: number];

/** Only a member that answered meanwhile shows that the network of this machine worked. */
function isWitnessed({ members }: ClusterState, ms: number, span?: Span): boolean {
  // A state that an earlier version saved has no times.
  const awayMs = ({ absentMs, silentMs = Infinity }: MemberState): number =>
    span && absentMs
      ? sum(
          absentMs.map(([from, to]) =>
            Math.max(0, Math.min(to, span[1]) - Math.max(from, span[0])),
          ),
        )
      : silentMs;
  return members.some((other) => other.id !== undefined && awayMs(other) < ms / 2);
}

/** A silence is the restart only if no connection was refused, as when a host reboots. */
const restartsOf = ({ refusedMs = [], downMs = [] }: MemberState) =>
  refusedMs.length > 0 ? refusedMs : downMs;

const lastsFrom = (atMs: number, spans: MemberState['downMs'] = []): boolean =>
  spans.some(([fromMs, toMs]) => fromMs <= atMs && atMs + leastOverlapMs < toMs);

function restartedTogether({ members, firstWatch }: ClusterState): Problem[] {
  const voters = members.filter(({ isLearner }) => !isLearner);
  const restarted = voters.filter(({ hasRestarted }) => hasRestarted);
  const steady = voters.filter(({ hasRestarted }) => hasRestarted === false);
  const moments = restarted.flatMap(restartsOf).map(([atMs, untilMs]) => {
    // A refusal is certain, however short, unless a tunnel refuses for the others, too.
    const isShared = steady.some(({ refusedMs = [] }) =>
      refusedMs.some(([fromMs, toMs]) => fromMs <= untilMs && atMs <= toMs),
    );
    const refuses = ({ refusedMs = [] }: MemberState): boolean =>
      !isShared && refusedMs.some(([fromMs]) => fromMs === atMs);
    const down = restarted.filter(
      (member) => refuses(member) || lastsFrom(atMs, restartsOf(member)),
    );
    // Each is asked at its own moment.
    const isIn = (spans: MemberState['downMs']) => lastsFrom(atMs + leastOverlapMs, spans);
    // Refusals come through a network that works, unless a tunnel refuses for every member.
    const isRefusal =
      down.filter(({ refusedMs }) => lastsFrom(atMs, refusedMs)).length > 1 &&
      !steady.some(({ refusedMs }) => isIn(refusedMs));
    // If not even these answered, it was the network of this machine.
    const isCutOff = !isRefusal && steady.length > 0 && steady.every(({ downMs }) => isIn(downMs));
    // Hosts that reboot together look like a network that hangs during a rolling restart.
    const isUnseen =
      !isRefusal &&
      voters.length > 2 &&
      members.every((each) => wasSilent(each) && isIn(each.downMs));
    const sizes = [
      voters.length,
      ...(firstWatch && atMs < firstWatch.untilMs ? [firstWatch.voters] : []),
    ];
    const tooSmall = sizes.filter((size) => size - down.length < quorum(size));
    return {
      down,
      isCutOff,
      isUnseen,
      tooSmall,
      isSure: !isUnseen && tooSmall.length === sizes.length,
    };
  });
  const [worst] = moments
    .filter(({ isCutOff, tooSmall }) => !isCutOff && tooSmall.length > 0)
    .toSorted((a, b) => Number(b.isSure) - Number(a.isSure) || b.down.length - a.down.length);
  if (worst === undefined) return [];
  const { down, isUnseen, isSure, tooSmall } = worst;
  return [
    {
      severity: isSure ? 'failure' : 'warning',
      why: isUnseen
        ? `${nameList(down)} restarted while none of them answered. If that was at the same time, the cluster had no quorum`
        : `${nameList(down)} restarted${down.length > 1 ? ' at the same time' : ''}, which leaves the cluster without a quorum${isSure ? '' : ` if it had ${amount(tooSmall[0] ?? 0, 'voter')} then`}`,
      remedy:
        voters.length < 3
          ? 'Use 3 voters, so that one can restart'
          : 'Restart one member at a time, and wait until it is healthy. If this was not planned, look for what they share, such as a host or automatic updates',
    },
  ];
}

/** Another finding names a member that still has no leader. */
function withoutLeader({ members }: ClusterState): Problem[] {
  const voters = members.filter(({ isLearner }) => !isLearner);
  // Short gaps add up only if a majority kept its leader. Otherwise they are elections, which another rule counts.
  const hadLeader =
    voters.filter(({ leaderlessMs }) => leaderlessMs === 0).length >= quorum(voters.length);
  const msOf = ({ leaderlessMs = 0, allLeaderlessMs = leaderlessMs }: MemberState): number =>
    hadLeader ? allLeaderlessMs : leaderlessMs;
  const lost = members.filter((each) => msOf(each) >= outageMs && each.unhealthy === undefined);
  if (lost.length === 0) return [];
  const ms = Math.min(...lost.map(msOf));
  return [
    {
      severity: 'failure',
      member: lost.length === 1 ? lost[0]?.name : undefined,
      why: `${nameList(lost)} had no leader for ${seconds(ms)} while drill watched, and accepted no writes meanwhile`,
      remedy: 'Read the logs of the members, and check the connections between their peer ports',
    },
  ];
}

const seconds = (ms: number): string => `${Math.round(ms / 1000)} s`;
