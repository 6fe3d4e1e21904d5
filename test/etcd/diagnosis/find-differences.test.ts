import { expect, test } from 'vitest';
import type { MemberStatus } from '../../../src/etcd/admin-answers.ts';
import { findDifferences } from '../../../src/etcd/diagnosis/find-differences.ts';

type Answer = readonly [revision: number, index: number, applied?: number];

const memberAt = (memberId: string, ...answers: readonly Answer[]) => {
  const left = [...answers];
  return {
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
};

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
  const found = await findDifferences(
    [memberAt('m1', ...m1), undefined, memberAt('m2', ...m2)],
    'c',
  );
  expect(found.map(({ differsFrom = [] }) => differsFrom)).toEqual(
    differ ? [['m2'], [], ['m1']] : [[], [], []],
  );
});

test('members of an empty cluster agree, also if one has not executed the last entry yet', async () => {
  const members = [memberAt('m1', [1, 9], [1, 9]), memberAt('m2', [1, 9, 8], [1, 9])];
  expect(await findDifferences(members, 'c')).toMatchObject([
    { differsFrom: [] },
    { differsFrom: [] },
  ]);
});
