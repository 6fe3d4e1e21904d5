import type { Cut, Delay } from '../record/journal/events.ts';

/** The majority that Raft needs to elect a leader and to commit. */
export const quorum = (members: number): number => Math.floor(members / 2) + 1;

/** The effect of severed links and stopped members on a cluster. */
export interface CutEffect {
  /** Size of a majority. */
  readonly quorum: number;
  /** Members that reach a majority (including themselves) directly: only they can lead. */
  readonly electable: readonly string[];
  /** Members that cannot lead, and reach no member that can: they must not serve anything that needs consensus. */
  readonly isolated: readonly string[];
  /**
   * Members that are not isolated, but have no link to the leader, like the far end of a bridge. They
   * cannot replace it, because the bridge member still hears it and refuses its vote.
   */
  readonly stranded: readonly string[];
  /** Members whose process does not answer; not counted as isolated. */
  readonly down: readonly string[];
  readonly leadership: Leadership;
}

export type Leadership =
  /** Links between members are intact, and there was no leader: nothing is expected. */
  | { readonly kind: 'untouched' }
  /** The leader keeps a majority: there must be no election. */
  | { readonly kind: 'kept'; readonly leader: string }
  /** The leader has lost its majority (or there was none) and one of `to` must be elected. */
  | { readonly kind: 'moves'; readonly from: string | null; readonly to: readonly string[] }
  /** No member reaches a majority: there is no leader until the partition heals. */
  | { readonly kind: 'impossible'; readonly from: string | null };

/**
 * What to expect of the voting `members` under `cut`. Only direct links count, because Raft forwards
 * nothing, and TCP needs both directions. Members that are down count for the majority. A partition of
 * clients does not affect Raft.
 *
 * A leader with a majority always stays: its followers hear it and refuse to vote (check-quorum, which is
 * always on in etcd), and the remaining members are too few.
 */
export function effectOf(members: readonly string[], cut: Cut): CutEffect {
  const majority = quorum(members.length);
  if (cut.scope === 'client') {
    const { leader } = cut;
    // Its removal may be so recent that members still report it.
    const leadership: Leadership =
      leader === null || !members.includes(leader)
        ? { kind: 'untouched' }
        : { kind: 'kept', leader };
    return {
      quorum: majority,
      electable: members,
      isolated: [],
      stranded: [],
      down: [],
      leadership,
    };
  }
  const down = members.filter((member) => cut.down?.includes(member));
  const up = members.filter((member) => !down.includes(member));
  const linked = linkTest(cut);
  const electable = up.filter(
    (member) => up.filter((other) => linked(member, other)).length >= majority,
  );
  const isolated = up.filter((member) => !electable.some((leader) => linked(member, leader)));
  const leadership = leadershipOf(cut.leader, electable);
  const stranded =
    leadership.kind === 'kept'
      ? up.filter((member) => !isolated.includes(member) && !linked(member, leadership.leader))
      : [];
  return { quorum: majority, electable, isolated, stranded, down, leadership };
}

/** Whether two members reach each other directly; each one reaches itself. */
function linkTest(cut: Cut): (one: string, other: string) => boolean {
  const severed = new Set(cut.links.map(([from, to]) => JSON.stringify([from, to])));
  return (one, other) =>
    one === other ||
    !(severed.has(JSON.stringify([one, other])) || severed.has(JSON.stringify([other, one])));
}

function leadershipOf(leader: string | null, electable: readonly string[]): Leadership {
  if (electable.length === 0) return { kind: 'impossible', from: leader };
  if (leader !== null && electable.includes(leader)) return { kind: 'kept', leader };
  return { kind: 'moves', from: leader, to: electable };
}

/** Links on which a vote may come back only after the election has timed out. */
export function tooSlow(all: readonly Delay[], electionMs: number): [string, string][] {
  const oneWayMs = (from: string, to: string): number =>
    all.reduce((sum, each) => sum + (each.from === from && each.to === to ? each.delayMs : 0), 0);
  return all
    .filter(({ from, to }) => oneWayMs(from, to) + oneWayMs(to, from) >= electionMs)
    .map(({ from, to }) => [from, to]);
}
