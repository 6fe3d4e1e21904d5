import { expect, test } from 'vitest';
import type { MemberStatus } from '../../src/etcd/admin-answers.ts';
import {
  type Comparison,
  addHashes,
  compareRevisions,
  compareUsersAndLeases,
} from '../../src/diagnosis/compare-data.ts';

type Answer = readonly [revision: number, index: number, applied?: number];

const memberAt = (memberId: string, ...answers: readonly Answer[]) => {
  const left = [...answers];
  const admin = {
    status: async (): Promise<MemberStatus> => {
      const [revision, index, applied = index] = left.shift() ?? [0, 0];
      return {
        memberId,
        clusterId: 'c',
        revision,
        version: '3.5.36',
        raftTerm: 2,
        raftIndex: index,
        appliedIndex: applied,
        dbSizeBytes: 0,
        isLearner: false,
        errors: [],
      };
    },
  };
  return { id: memberId, admin };
};

const differences = (found: Comparison) => [...found.values()].flatMap((each) => each.differsFrom);

test.each<[what: string, m1: readonly Answer[], m2: readonly Answer[], differ: boolean]>([
  [
    'other revisions after the same log',
    [
      [36, 13],
      [36, 13],
    ],
    [
      [76, 13],
      [76, 13],
    ],
    true,
  ],
  [
    'the same, while clients write',
    [
      [36, 13],
      [40, 17],
    ],
    [
      [77, 14],
      [81, 18],
    ],
    true,
  ],
  [
    'writes between two answers',
    [
      [36, 13],
      [46, 23],
    ],
    [
      [46, 23],
      [56, 33],
    ],
    false,
  ],
  [
    'one that lags',
    [
      [36, 13],
      [36, 13],
    ],
    [
      [76, 53],
      [76, 53],
    ],
    false,
  ],
  [
    'one that was started without the restored data',
    [
      [1, 13],
      [1, 13],
    ],
    [
      [76, 13],
      [76, 13],
    ],
    true,
  ],
  [
    'one that has just loaded a snapshot',
    [
      [1, 13],
      [76, 13],
    ],
    [
      [76, 13],
      [76, 13],
    ],
    false,
  ],
  [
    'one that loads a snapshot',
    [
      [1, 13, 9],
      [1, 13, 9],
    ],
    [
      [76, 13],
      [76, 13],
    ],
    false,
  ],
])('%s', async (_, m1, m2, differ) => {
  const found = await compareRevisions([memberAt('m1', ...m1), memberAt('m2', ...m2)]);
  expect(differences(found)).toEqual(differ ? ['m2', 'm1'] : []);
});

test('members of an empty cluster agree, also if one has not executed the last entry yet', async () => {
  const found = await compareRevisions([
    memberAt('m1', [1, 9], [1, 9]),
    memberAt('m2', [1, 9, 8], [1, 9]),
  ]);
  expect([found.size, differences(found)]).toEqual([2, []]);
});

const ids = ['m1', 'm2', 'm3'];
const agreeing: Comparison = new Map(ids.map((id) => [id, { revision: 9, differsFrom: [] }]));

test.for([
  ['has another hash', [2], 0, { hash: 2, differsFrom: ['m1', 'm2'] }],
  ['has another hash for a moment', [2, 1], 0, { hash: 1, differsFrom: [] }],
  ['has compacted further', [2], 5, { hash: undefined, differsFrom: [] }],
] as const)('a member that %s', async ([, hashes, compacted, found]) => {
  const left = [...hashes];
  const voters = ids.map((id) => ({
    id,
    admin: {
      status: async () => ({ revision: 9 }) as MemberStatus,
      countKeys: async () => 1,
      hashKv: async () => ({
        memberId: id,
        revision: 9,
        hash: id === 'm3' ? (left.shift() ?? hashes.at(-1) ?? 0) : 1,
        compactRevision: id === 'm3' ? compacted : 0,
      }),
    },
  }));
  expect((await addHashes(agreeing, voters)).get('m3')).toEqual({ revision: 9, ...found });
});

/** For each member, its leases at each call; the last answer repeats. A member without any refuses. */
test.for<[string, string[][][], object]>([
  [
    'lacks a lease',
    [[[]], [['10']], [['10']]],
    { differsFrom: ['m2', 'm3'], lacks: 'the lease 000000000000000a' },
  ],
  ['gets a lease meanwhile', [[[], ['1']], [['1']], [['1']]], { differsFrom: [] }],
  ['revokes a lease first', [[[]], [['1'], ['1'], []], [['1'], []]], { differsFrom: [] }],
  ['lists no leases', [[], [['1']], [['1']]], { differsFrom: [], hidesUsersOrLeases: true }],
])('a member that %s', async ([, answers, found]) => {
  const voters = answers.map((own, at) => ({
    id: `m${at + 1}`,
    admin: {
      users: async () => [],
      rolesOf: async () => [],
      authRevision: async () => undefined,
      permissionsOf: async () => [],
      leases: async () =>
        (own.length > 1 ? own.shift() : own[0]) ?? Promise.reject(new Error('no')),
    },
  }));
  expect((await compareUsersAndLeases(agreeing, voters)).get('m1')).toEqual({
    revision: 9,
    ...found,
  });
});
