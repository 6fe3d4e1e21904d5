import { listed as list, nameList } from '../../../lib/listed.ts';
import { milliseconds } from '../../../lib/format.ts';
import {
  fasterThanTold,
  judgedTogether,
  type Link,
  linksIn,
  longTripMs,
  outliers,
  slowerThanTold,
  slowMember,
  noneLeft,
  type Watched,
  watchedIn,
} from '../compare-members.ts';
import { settingOf } from '../retention.ts';
import type { Problem, Rule } from '../rule.ts';
import type { ClusterState } from '../state.ts';
import { defragmentation } from './defragmentation.ts';
import { heavyRequests } from './heavy-requests.ts';
import { mostReadsStalled } from './slow-disk.ts';
import { alwaysStarved } from './starved-cpu.ts';

/** The usual interval between heartbeats. One link is measured only a few times. */
const longLinkMs = 100;
/** More than the way to the other side of the earth and back. */
const beyondDistanceMs = 500;

/** A member is slow if all of its links are. */
export const slowNetwork: Rule = (state) => {
  const watched = watchedIn(
    state,
    defragmentation(state),
    heavyRequests(state),
    alwaysStarved(state),
  );
  if (watched.length === 0) return noneLeft(state);
  const links = linksIn(state);
  const leader = state.members.find(({ isLeader }) => isLeader);
  const outdated = fasterThanTold(state);
  const nearest = ({ name }: Watched): number => {
    const own = links.filter(({ ends }) => ends.includes(name)).map((link) => msNow(state, link));
    // Their reads show how near they are.
    if (name === leader?.name)
      own.push(...outdated.flatMap(({ activity }) => activity?.quorumReadMs ?? []));
    return own.length === 0 ? 0 : Math.min(...own);
  };
  const measured = watched.filter((each) => nearest(each) > 0);
  const unmeasured = watched.filter((each) => !measured.includes(each));
  const found = outliers(measured, nearest, { atLeast: longTripMs, times: 3 });
  const slow = slowLinks(
    links,
    watched.map(({ name }) => name),
  );
  const unexplained = links.filter(
    ({ ends }) =>
      !found.some(({ name }) => ends.includes(name)) && !slow.some((link) => link.ends === ends),
  );
  const general = beyondDistance(state, watched, unexplained);
  const isQuiet = general.length + found.length + slow.length === 0;
  if (isQuiet && outdated.length > 0)
    return {
      unseen: `the round trips of ${nameList(outdated)}: etcd's average of the last minutes is long, but the way to the leader no longer is. Run again in 5 min`,
    };
  const lagging = slowerThanTold(state);
  if (isQuiet && lagging.length > 0)
    return {
      unseen: `the round trips of ${nameList(lagging)}: the way to the leader takes much longer than etcd's average of the last minutes. Run again in 5 min`,
    };
  const waiting = watched.filter(
    ({ activity }) => (activity.readsStalled ?? 0) >= mostReadsStalled,
  );
  if (isQuiet && watched.length > 1 && waiting.length > 0)
    return {
      unseen: `whether packets get lost, which etcd's few probes can miss: reads through ${nameList(waiting)} waited for seconds`,
    };
  if (isQuiet && watched.length > 1 && unmeasured.length > 0)
    return { unseen: `the round trips of ${nameList(unmeasured)}, which etcd measures every 30 s` };
  return judgedTogether(
    state,
    watched,
    [
      ...general,
      ...found.map(({ name, value, usual }) => ({
        ...slowMember(state, name, {
          why: `the network of ${name} is slow: a round trip to the nearest member takes ${milliseconds(value)} (others: ${milliseconds(usual)})`,
          remedy: `Check the links of ${name}`,
        }),
        ...(mayBeFar(state, name, value) && ({ severity: 'warning' } as const)),
      })),
      ...slow.map(({ ends, ms, detourMs }): Problem => ({
        severity: breaksNothing(state, { ends, ms }) ? 'warning' : 'failure',
        why: `the network between ${list(ends)} is slow: a round trip takes ${milliseconds(ms)}, and ${milliseconds(detourMs)} by way of another member`,
        remedy: `Check the connection between ${list(ends)}`,
      })),
    ],
    links.length === 0
      ? 'the cluster has one member'
      : `round trips between members take at most ${milliseconds(Math.max(...links.map(({ ms }) => ms)))}`,
  );
};

/** etcd's probes include handshakes, so a read must confirm them. One through the leader shows that writes wait. */
function beyondDistance(
  state: ClusterState,
  watched: readonly Watched[],
  links: readonly Link[],
): Problem[] {
  const explained = state.members.filter(
    ({ name, activity }) => activity && !watched.some((each) => each.name === name),
  );
  const tooLong = links.filter(
    ({ ends, ms }) => ms >= beyondDistanceMs && !explained.some(({ name }) => ends.includes(name)),
  );
  if (tooLong.length === 0) return [];
  const leader = state.members.find(({ isLeader }) => isLeader);
  const doWritesWait = (leader?.activity?.quorumReadMs ?? Infinity) >= beyondDistanceMs;
  const far = watched.filter(
    ({ name, activity }) =>
      (activity.quorumReadMs ?? 0) >= beyondDistanceMs &&
      tooLong.some(({ ends }) => ends.includes(name) && ends.includes(leader?.name ?? '')),
  );
  if (!doWritesWait && far.length === 0) return [];
  const isHarmless = !doWritesWait || tooLong.every((link) => breaksNothing(state, link));
  const longestMs = Math.max(...tooLong.map(({ ms }) => ms));
  return [
    {
      severity: isHarmless ? 'warning' : 'failure',
      why: `the network ${doWritesWait ? 'between the members' : `to ${nameList(far)}`} is slow: round trips take up to ${milliseconds(longestMs)}, which no distance explains`,
      remedy: 'Check their links for congestion and lost packets',
    },
  ];
}

/** etcd's average may be outdated: the way to the leader takes no longer than a read through the leader. */
function msNow({ members }: ClusterState, { ends, ms }: Link): number {
  const [follower, another] = members.filter(
    ({ name, isLeader }) => ends.includes(name) && !isLeader,
  );
  return another ? ms : Math.min(ms, follower?.activity?.quorumReadMs ?? ms);
}

/** Links that are much slower than the way by another member, which no distance explains. */
function slowLinks(links: readonly Link[], names: readonly string[]) {
  const msBetween = (...ends: readonly string[]): number =>
    links.find((link) => ends.every((end) => link.ends.includes(end)))?.ms ?? Infinity;
  return links
    .filter(({ ends }) => ends.every((end) => names.includes(end)))
    .map(({ ends, ms }) => {
      const others = names.filter((name) => !ends.includes(name));
      const ways = others.map((other) => ends.reduce((sum, end) => sum + msBetween(end, other), 0));
      return { ends, ms, detourMs: Math.min(...ways) };
    })
    .filter(({ ms, detourMs }) => ms >= Math.max(longLinkMs, 3 * detourMs));
}

/** No write waits for a learner. */
const breaksNothing = (state: ClusterState, { ends, ms }: Link): boolean =>
  state.members.some(({ name, isLearner }) => isLearner && ends.includes(name)) ||
  ends.every((end) => mayBeFar(state, end, ms));

/** A witness in another region is far away by design. No write waits for it unless it leads, and it misses no heartbeats. */
function mayBeFar({ members }: ClusterState, name: string, ms: number): boolean {
  const member = members.find((each) => each.name === name);
  // A variable or a file may set a longer timeout.
  const unset = member?.settings ? 1000 : Infinity;
  const electionMs = Number((member && settingOf(member, 'election-timeout')) ?? unset);
  const hasLostLeader =
    (member?.leaderlessMs ?? 0) > 0 &&
    members.some(({ isLeader, activity }) => isLeader && activity?.leaderChanges === 0);
  return member?.isLeader !== true && !hasLostLeader && 10 * ms <= electionMs;
}
