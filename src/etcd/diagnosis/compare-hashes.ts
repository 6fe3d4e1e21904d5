import { setTimeout as pause } from 'node:timers/promises';
import { hashInTurn, mostHashedBytes } from '../hash-in-turn.ts';
import type { MemberState } from './state.ts';

type Hashable = Parameters<typeof hashInTurn>[0][number];

/** A compaction that is under way on some members changes their hash for a moment. */
const tries = 3;
const betweenTriesMs = 500;

/**
 * Adds hashes to the voters whose revisions agree, and finds those with other values. Adds nothing if they cannot be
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
    voters.every(({ dbSizeBytes, inUseBytes = dbSizeBytes }) => inUseBytes <= mostHashedBytes) &&
    // Releases hash differently.
    new Set(voters.map(({ version }) => version)).size === 1;
  if (!isPossible) return members;
  const hashes = await settledHashes(voters.flatMap((each) => admins[members.indexOf(each)] ?? []));
  return members.map((member) => {
    const hash = hashes[voters.indexOf(member)];
    const others = voters.filter((_, index) => hashes[index] !== hash);
    return hash === undefined
      ? member
      : { ...member, hash, differsFrom: others.flatMap(({ id }) => id ?? []) };
  });
}

/** Of all members, or of none. */
async function settledHashes(admins: readonly Hashable[]): Promise<number[]> {
  for (let turn = 1; ; turn += 1) {
    const answers = await hashInTurn(admins);
    const hashes = answers.flatMap(({ hash }) => hash ?? []);
    const compactions = new Set(answers.map(({ compactRevision }) => compactRevision));
    if (hashes.length < admins.length || compactions.size > 1) return [];
    if (new Set(hashes).size === 1 || turn === tries) return hashes;
    await pause(betweenTriesMs);
  }
}
