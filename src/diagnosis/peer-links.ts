import minorOf from 'semver/functions/minor.js';
import { effectOf } from '../facts/quorum.ts';
import { answering, isLeader, isVoter } from './members.ts';
import { wasSilent } from './outages.ts';
import { goSeconds } from '../etcd/go-duration.ts';
import { runningSetting } from './settings.ts';
import type { ClusterState, MemberState } from './state.ts';

/** The connections between two members, whose names are `ends`. */
export interface PeerLink {
  readonly ends: readonly [string, string];
  /**
   * `unknown`: neither end can tell, or they disagree, because etcd may notice a dead connection late. `masked`: it looks
   * connected, but the larger heartbeats of an older minor version hide those that a follower misses.
   */
  readonly state: 'connected' | 'cut' | 'unknown' | 'masked';
}

/** The links between `members`. What the others tell clears up doubts. */
export const peerLinks = (state: ClusterState, members: readonly MemberState[]): PeerLink[] =>
  members.flatMap((one, index) =>
    members.slice(index + 1).map((other): PeerLink => ({
      ends: [one.name, other.name],
      state: linkBetween(state, one, other),
    })),
  );

function linkBetween(state: ClusterState, one: MemberState, other: MemberState): PeerLink['state'] {
  const { members } = state;
  const told = [reachesFrom(one, other, members), reachesFrom(other, one, members)];
  const isCut = told.every((each) => each === false);
  if (!isCut && (told.includes(false) || !told.includes(true))) return 'unknown';
  if (isLeader(one) || isLeader(other)) return isCut ? 'cut' : 'connected';
  // A follower expects from each member as many heartbeats as it sends. Longer timeouts make them rare.
  if (members.some((each) => goSeconds(runningSetting(each, 'raft-read-timeout') ?? '') > 5))
    return 'unknown';
  if (!isCut) {
    const minors = new Set(answering(state).map(({ version }) => minorOf(version)));
    return minors.size > 1 ? 'masked' : 'connected';
  }
  // The heartbeats that a former leader did not send while it was away look like those of a follower.
  const thirds = members.filter(({ id }) => id !== one.id && id !== other.id);
  return thirds.some((each) => each.restarted.value || hasHung(each)) ? 'unknown' : 'cut';
}

const hasHung = (member: MemberState): boolean =>
  wasSilent(member) || (member.activity.value?.stalled ?? 0) >= 0.2;

/** A member that another one does not hear misses that one, too. */
function reachesFrom(
  { id: own, links }: MemberState,
  { id }: MemberState,
  members: readonly MemberState[],
): boolean | undefined {
  const { reaches, doubts = [] } = links.value ?? {};
  if (!doubts.includes(id)) return reaches?.includes(id);
  // One that hangs cannot tell, and one that hung has sent as few heartbeats as it got.
  const isSure = (other: MemberState): boolean => {
    const theirs = other.links.value;
    return (
      theirs?.reaches.includes(own) === true && !theirs.doubts?.includes(own) && !hasHung(other)
    );
  };
  const suspects = doubts.filter((each) => !members.some((one) => one.id === each && isSure(one)));
  return suspects.length === 1 ? suspects[0] !== id : undefined;
}

/** Voters without which the others have no quorum, because links between these are cut. */
export function bridges(state: ClusterState): string[] {
  const voters = state.members.filter(isVoter);
  const names = voters.map(({ name }) => name);
  const links = peerLinks(state, voters)
    .filter((link) => link.state === 'cut')
    .map(({ ends: [one, other] }): [string, string] => [one, other]);
  if (links.length === 0) return [];
  return names.filter((name) => {
    const without = { links, down: [name], leader: null, term: 0 };
    return effectOf(names, { ...without, scope: 'peer' }).electable.length === 0;
  });
}
