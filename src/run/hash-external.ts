import { crc32 } from 'node:zlib';
import type { Member } from '../cluster/member.ts';
import { type HashedMember, hashInTurn, mostHashedBytes } from '../etcd/hash-in-turn.ts';
import { readKeys } from '../etcd/read-keys.ts';
import { messageOf } from '../lib/errors.ts';
import { ownPrefix } from '../record/history/whole-range.ts';

type Voter = Pick<Member, 'admin' | 'client'>;

/**
 * Hashes the data of the members of an external cluster at one revision. If they hold so much that writes would wait for
 * that, it hashes only the keys of drill.
 */
export async function hashExternal(
  voters: readonly Voter[],
): Promise<(HashedMember & { readonly onlyOwnKeys?: true })[]> {
  const asked = await Promise.allSettled(voters.map(({ admin }) => admin.status()));
  const statuses = asked.flatMap((each) => (each.status === 'fulfilled' ? [each.value] : []));
  const sizes = statuses.map(({ dbSizeBytes, dbSizeInUseBytes = dbSizeBytes }) => dbSizeInUseBytes);
  if (sizes.every((size) => size <= mostHashedBytes)) return hashInTurn(voters);
  const revision = Math.min(...statuses.map((status) => status.revision));
  return Promise.all(
    voters.map(async (voter, index) => ({
      ...(asked[index]?.status === 'fulfilled' && (await hashOwnKeys(voter, revision))),
      onlyOwnKeys: true,
    })),
  );
}

async function hashOwnKeys({ client }: Voter, revision: number): Promise<HashedMember> {
  let hash = 0;
  try {
    for await (const kv of readKeys(client, { revision, prefix: Buffer.from(ownPrefix) }))
      for (const part of [kv.key, kv.value, `${kv.createRevision} ${kv.modRevision} ${kv.version}`])
        hash = crc32(part, hash);
    return { hash, hashRevision: revision };
  } catch (error) {
    return { notHashed: messageOf(error) };
  }
}
