import { lengthOf, type Span } from '../facts/span.ts';
import type { Place } from './events.ts';
import type { Facts } from './facts.ts';
import { togetherMs } from './facts/elections.ts';
import type { Outage } from './facts/outages.ts';
import { spanIndex } from './span-index.ts';

/** The most severe first. */
export const symptomKinds = ['no-leader', 'restart', 'lost-leader', 'unreachable', 'slow'] as const;

/** Something that needs a cause. */
export interface Symptom extends Span {
  readonly kind: (typeof symptomKinds)[number];
  /** The former leader, or the member that restarted, lost the leader, could not be reached, or was slow. */
  readonly member: string | undefined;
  /** Who could not reach it. */
  readonly witness?: string;
  /** It lasted until the logs end. */
  readonly isOpen?: boolean;
  /** The leader was working, and stepped down for a higher term. */
  readonly isDeposition?: boolean;
  readonly evidence: readonly Place[];
}

export function symptomsOf(facts: Facts): Symptom[] {
  const failovers = facts.elections.filter(
    ({ former, leader, isPlanned }) => (former || !leader) && !isPlanned,
  );
  const electionsAt = spanIndex(facts.elections);
  const alone = facts.leaderless.filter(
    (wait) =>
      lengthOf(wait) >= togetherMs &&
      !electionsAt(wait.startMs, wait.endMs).some(
        ({ startMs, endMs, former }) =>
          former && startMs <= wait.startMs + togetherMs && endMs >= wait.endMs - togetherMs,
      ),
  );
  return [
    ...failovers.map(({ startMs, noticedMs, endMs, former, leader, evidence }): Symptom => {
      // A restore also ends the time without a leader. Its members start later, with new ids.
      const isOpen = !leader && facts.members.every((log) => log.startMs <= endMs);
      const how = { isOpen, isDeposition: startMs === noticedMs };
      return { kind: 'no-leader', member: former, ...how, startMs, endMs, evidence };
    }),
    ...facts.ends
      .filter(({ how }) => how === 'unknown')
      .map(({ member, startMs, endMs, evidence }): Symptom => ({
        kind: 'restart',
        member,
        startMs,
        endMs,
        evidence,
      })),
    ...alone.map(({ log, startMs, endMs, began }): Symptom => {
      return { kind: 'lost-leader', member: log.id, startMs, endMs, evidence: [began] };
    }),
    ...facts.outages
      .filter((outage) => isUnexpected(outage, facts))
      .map(({ member, peer, startMs, endMs, errors }): Symptom => {
        return {
          kind: 'unreachable',
          member: peer,
          witness: member,
          startMs,
          endMs,
          evidence: [errors[0]],
        };
      }),
    ...facts.slowSpells.map(({ member, startMs, endMs, slowest }): Symptom => {
      return { kind: 'slow', member, startMs, endMs, evidence: [slowest] };
    }),
  ];
}

/** A member may take this long to start after it was added, or after its peers have started. */
const joinsWithinMs = 60_000;

function isUnexpected(outage: Outage, { members }: Facts): boolean {
  const { member, peer, startMs, endMs, errors } = outage;
  const log = members.find(({ id }) => id === member);
  const changes = log?.find('membership', startMs - joinsWithinMs, endMs + togetherMs) ?? [];
  if (
    changes.some(
      (each) =>
        each.peer === peer && each.change === 'removed' && each.startMs <= startMs + joinsWithinMs,
    )
  )
    return false;
  const hadLink = errors.some(({ isProbe }) => !isProbe);
  if (hadLink) return lengthOf(outage) >= togetherMs || errors.some(({ how }) => how === 'silent');
  const isJoining =
    changes.length > 0 || log?.find('start', startMs - joinsWithinMs, startMs).length;
  return lengthOf(outage) >= (isJoining ? joinsWithinMs : 4 * togetherMs);
}
