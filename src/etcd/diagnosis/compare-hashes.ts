import { setTimeout as pause } from 'node:timers/promises';
import { type HashedMember, hashInTurn, mostHashedBytes } from '../hash-in-turn.ts';
import type { MemberState } from './state.ts';

type Hashable = Parameters<typeof hashInTurn>[0][number];

/** A compaction that is under way on some members changes their hash for a moment. */
const tries = 3;
const betweenTriesMs = 500;

/**
 * Adds hashes to the voters whose revisions agree, and finds those with other values. Adds no hash if they cannot be
 * compared, or if clients would notice the hashing.
 */
export async function compareHashes(
  members: readonly MemberState[],
  admins: readonly Hashable[],
): Promise<readonly MemberState[]> {
  const voters = members.filter(
    ({ isLearner, unhealthy, differsFrom }) => !isLearner && !unhealthy && differsFrom,
  );
  const isPossible =
    voters.length > 1 &&
    members.every(({ differsFrom = [] }) => differsFrom.length === 0) &&
    whyNotToHash(voters) === undefined;
  if (!isPossible) return members;
  const answers = await settledHashes(
    voters.flatMap((each) => admins[members.indexOf(each)] ?? []),
  );
  const hashes = areComparable(answers) ? answers.map(({ hash }) => hash) : [];
  return members.map((member) => {
    const hash = hashes[voters.indexOf(member)];
    const { notHashed } = answers[voters.indexOf(member)] ?? {};
    const others = voters.filter((_, index) => hashes[index] !== hash);
    return hash === undefined
      ? { ...member, ...(notHashed && { notHashed }) }
      : { ...member, hash, differsFrom: others.flatMap(({ id }) => id ?? []) };
  });
}

export function whyNotToHash(voters: readonly MemberState[]): string | undefined {
  if (voters.some(({ dbSizeBytes, inUseBytes = dbSizeBytes }) => inUseBytes > mostHashedBytes))
    return `hashing more than ${mostHashedBytes / 2 ** 20} MiB would delay writes`;
  const releases = new Set(voters.map(({ version }) => version));
  return releases.size > 1 ? 'their releases may hash differently' : undefined;
}

const areComparable = (answers: readonly HashedMember[]): boolean =>
  answers.every(({ hash }) => hash !== undefined) &&
  new Set(answers.map(({ compactRevision }) => compactRevision)).size === 1;

async function settledHashes(admins: readonly Hashable[]): Promise<HashedMember[]> {
  for (let turn = 1; ; turn += 1) {
    const answers = await hashInTurn(admins);
    const areEqual = new Set(answers.map(({ hash }) => hash)).size === 1;
    if (!areComparable(answers) || areEqual || turn === tries) return answers;
    await pause(betweenTriesMs);
  }
}
