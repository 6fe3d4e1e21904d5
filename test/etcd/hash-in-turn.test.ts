import { expect, test } from 'vitest';
import type { MemberStatus } from '../../src/etcd/admin-answers.ts';
import { hashInTurn } from '../../src/etcd/hash-in-turn.ts';

/** Answers the hash 1 for revision 9, and 2 for its newest one. It is at `revisions` in turn when it hashes. */
function memberAt(...revisions: number[]) {
  const admin = {
    status: async () => ({ revision: 9 }) as MemberStatus,
    countKeys: async () => 0,
    hashKv: async (asked = 0) => ({
      memberId: 'm1',
      revision: revisions.shift() ?? 0,
      ...(asked === 0 ? { hash: 2, compactRevision: 9 } : { hash: 1, compactRevision: 4 }),
    }),
  };
  return { admin };
}

test('hashes the data of a quiet member, which remembers the hash of its last compaction', async () => {
  expect(await hashInTurn([memberAt(9, 9)])).toEqual([
    { hash: 2, compactRevision: 9, hashRevision: 9 },
  ]);
});

test.each([[[10]], [[9, 10]]])('takes no hash of a later revision: %j', async (revisions) => {
  expect(await hashInTurn([memberAt(...revisions)])).toEqual([
    { hash: 1, compactRevision: 4, hashRevision: 9 },
  ]);
});

test.each([
  [0, 2, 4, [undefined, undefined]],
  [1, 2, 4, [1, 2]],
  [NaN, 2, 4, [1, 2]],
  [0, 1, 4, [1, 1]],
  [0, 2, -1, [1, 2]],
])(
  'beside an empty member, one has %d keys and the hash %d, compacted to %d',
  async (keys, otherHash, compactRevision, expected) => {
    const member = (count: number, hash: number) => ({
      admin: {
        ...memberAt().admin,
        countKeys: async (revision: number) =>
          Number.isNaN(count) || revision !== 9 ? Promise.reject(new Error('no answer')) : count,
        hashKv: async () => ({ memberId: 'm1', revision: 9, hash, compactRevision }),
      },
    });
    const hashes = await hashInTurn([member(0, 1), member(keys, otherHash)]);
    expect(hashes.map(({ hash }) => hash)).toEqual(expected);
  },
);
