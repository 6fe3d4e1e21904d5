import minorOf from 'semver/functions/minor.js';
import { effectOf } from '../../facts/quorum.ts';
import { wasSilent } from './compare-members.ts';
import { goSeconds, settingOf } from './retention.ts';
import type { ClusterState, MemberState } from './state.ts';

/** The connections between two members, whose names are `ends`. */
export interface PeerLink {
  readonly ends: readonly [string, string];
  /** `unknown`: neither end can tell, or they disagree, because etcd may notice a dead connection late. */
  readonly state: 'connected' | 'cut' | 'unknown';
}

/** The links between `members`. What the others of `all` tell clears up doubts. */
export const peerLinks = (members: readonly MemberState[], all = members): PeerLink[] =>
  members.flatMap((one, index) =>
    members.slice(index + 1).map((other): PeerLink => {
      const told = [reachesFrom(one, other, all), reachesFrom(other, one, all)];
      const hasLeader = one.isLeader === true || other.isLeader === true;
      // A follower expects from each member as many heartbeats as it sends. Longer timeouts make them rare; etcd raises shorter ones.
      const isUsual = members.every(
        (each) => goSeconds(settingOf(each, 'raft-read-timeout') ?? '') <= 5,
      );
      // Those that a former leader did not send while it was away look like those of a follower.
      const wasAway = all.some(
        (each) => each !== one && each !== other && (each.hasRestarted === true || hasHung(each)),
      );
      const isCounted = isUsual && !wasAway;
      const isCut = (hasLeader || isCounted) && told.every((each) => each === false);
      const isHeard = hasLeader || (isUsual && !areMixed(members));
      const isConnected = isHeard && told.includes(true) && !told.includes(false);
      return {
        ends: [one.name, other.name],
        state: isCut ? 'cut' : isConnected ? 'connected' : 'unknown',
      };
    }),
  );

/** The heartbeats of an older version are larger, so they hide those that a follower misses. */
const areMixed = (members: readonly MemberState[]): boolean =>
  new Set(members.flatMap(({ version }) => (version === '' ? [] : minorOf(version)))).size > 1;

const hasHung = (member: MemberState): boolean =>
  wasSilent(member) || (member.activity?.stalled ?? 0) >= 0.2;

/** A member that another one does not hear misses that one, too. */
function reachesFrom(
  { id: own = '', reaches, doubts = [] }: MemberState,
  { id = '' }: MemberState,
  members: readonly MemberState[],
): boolean | undefined {
  if (!doubts.includes(id)) return reaches?.includes(id);
  // One that hangs cannot tell, and one that hung has sent as few heartbeats as it got.
  const suspects = doubts.filter((doubted) => {
    const other = members.find((each) => each.id === doubted);
    return !other?.reaches?.includes(own) || other.doubts?.includes(own) || hasHung(other);
  });
  return suspects.length === 1 ? suspects[0] !== id : undefined;
}

/** Voters without which the others have no quorum, because links between these are cut. */
export function bridges({ members }: Pick<ClusterState, 'members'>): string[] {
  const voters = members.filter(({ isLearner }) => !isLearner);
  const names = voters.map(({ name }) => name);
  const cut = peerLinks(voters, members).filter(({ state }) => state === 'cut');
  const links = cut.map(({ ends: [one, other] }): [string, string] => [one, other]);
  return cut.length === 0
    ? []
    : names.filter((name) => {
        const without = { links, down: [name], leader: null, term: 0 };
        return effectOf(names, { ...without, scope: 'peer' }).electable.length === 0;
      });
}
