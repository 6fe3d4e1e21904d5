import { effectOf, tooSlow } from '../../facts/quorum.ts';
import { DrillError } from '../../lib/errors.ts';
import type { FaultReach } from '../fault.ts';
import { parseClusterSpec } from '../spec.ts';

/** Keeps a majority of a cluster intact that others use. */
export interface QuorumGuard {
  /** Throws if `reach` takes the quorum away together with what is already broken; `what` names it for people. */
  breaks(what: string, reach: FaultReach): void;
  heals(reach: FaultReach): void;
  /** Whether active faults cut the member off from clients, or from a member that could lead. */
  isCut(member: string): boolean;
}

/** `absent` are those of the voting `members` that have never started. */
export function quorumGuard(
  members: readonly string[],
  allowQuorumLoss: boolean,
  absent: readonly string[] = [],
  electionMs?: number,
): QuorumGuard {
  const broken = new Set<FaultReach>([{ down: absent }]);
  return {
    breaks(what, reach) {
      if (keepsQuorum(members, [...broken, reach], electionMs)) return void broken.add(reach);
      // Checks expect elections of the members that run, so they would be wrong.
      if (absent.length > 0)
        throw new DrillError(
          `“${what}” takes the quorum away, because members were added that have never started: ${absent.join(', ')}. Start them, or remove them from the cluster.`,
        );
      if (!allowQuorumLoss)
        throw new DrillError(
          `“${what}” takes the quorum away: nobody could write. Choose fewer members, or add \`--allow-quorum-loss\`.`,
        );
      broken.add(reach);
    },
    heals: (reach) => void broken.delete(reach),
    isCut(member) {
      const cuts = [...broken].map((reach) => ({ ...reach, down: [] }));
      const needed = electableUnder(members, cuts, electionMs);
      const cutFrom = cuts.flatMap(({ links = [] }) =>
        links.filter((ends) => ends.includes(member)),
      );
      return (
        needed.length === 0 ||
        cutFrom.flat().some((end) => end !== member && ['clients', ...needed].includes(end))
      );
    },
  };
}

/** Whether one of the voting `members` can still lead. */
export const keepsQuorum = (
  members: readonly string[],
  reaches: readonly FaultReach[],
  electionMs?: number,
): boolean => electableUnder(members, reaches, electionMs).length > 0;

/** Clients that are cut off do not affect Raft. */
function electableUnder(
  members: readonly string[],
  reaches: readonly FaultReach[],
  electionMs = parseClusterSpec({}).electionMs,
): readonly string[] {
  const all = reaches.filter(({ scope }) => scope !== 'client');
  const delays = all.flatMap((reach) => reach.delays ?? []);
  const { electable } = effectOf(members, {
    links: [...all.flatMap(({ links = [] }) => links), ...tooSlow(delays, electionMs)],
    down: all.flatMap(({ down = [] }) => down),
    scope: 'peer',
    leader: null,
    term: 0,
  });
  return electable;
}
