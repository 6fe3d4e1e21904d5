import { quorum } from '../facts/quorum.ts';
import type { Random } from '../lib/random.ts';

/** The smallest majority that excludes `survivor` and includes the leader, unless the survivor leads. */
export function majorityWithout<T>(
  survivor: T,
  { members, leader, random }: { members: readonly T[]; leader: T; random: Random },
): T[] {
  const others = members.filter((member) => member !== survivor);
  const first = others.filter((member) => member === leader);
  const rest = others.filter((member) => member !== leader);
  return [...first, ...random.sample(rest, quorum(members.length) - first.length)];
}
