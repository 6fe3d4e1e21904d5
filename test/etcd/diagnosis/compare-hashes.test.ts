import { expect, test } from 'vitest';
import type { MemberStatus } from '../../../src/etcd/admin-answers.ts';
import { compareHashes } from '../../../src/etcd/diagnosis/compare-hashes.ts';
import { diagnose } from '../../../src/etcd/diagnosis/diagnose.ts';
import type { MemberState } from '../../../src/etcd/diagnosis/state.ts';

/** m1 and m2 have the hash 1. m3 answers `hashes` in turn, and then repeats the last one. */
async function diagnosed(hashes: readonly number[], m3: Partial<MemberState>, compacted = 0) {
  const left = [...hashes];
  const members = ['m1', 'm2', 'm3'].map((name) => ({
    name,
    id: name,
    version: '3.6.16',
    isLearner: false,
    wasLearner: false,
    dbSizeBytes: 1000,
    snapshotIndex: 0,
    differsFrom: [],
    ...(name === 'm3' && m3),
  }));
  const admins = members.map(({ name }) => ({
    admin: {
      status: async () => ({ revision: 9 }) as MemberStatus,
      countKeys: async () => 1,
      hashKv: async () => ({
        memberId: name,
        revision: 9,
        hash: name === 'm3' ? (left.shift() ?? hashes.at(-1) ?? 0) : 1,
        compactRevision: name === 'm3' ? compacted : 0,
      }),
    },
  }));
  const state = { clusterVersion: '3.6.0', oldEntriesUpTo: 0, alarms: [], revision: 9 };
  return diagnose({ ...state, members: await compareHashes(members, admins) }, ['different-data']);
}

test('finds other values at the same revision', async () => {
  expect((await diagnosed([2], {})).findings).toMatchObject([
    { severity: 'failure', member: 'm3', why: expect.stringContaining('m3 has the hash 2') },
  ]);
});

test.each([
  ['a hash that differs for a moment', [2, 1], {}, 0, 'the same keys'],
  ['a learner', [2], { isLearner: true }, 0, 'the same keys'],
])('%s is no difference', async (_, hashes, m3, compacted, why) => {
  expect((await diagnosed(hashes, m3, compacted)).passed[0]?.why).toContain(why);
});

test.each([
  [{ version: '3.6.17' }, 0, 'their releases may hash differently'],
  [{ dbSizeBytes: 2 ** 30 }, 0, 'more than 256 MiB'],
  [{}, 5, 'no comparable hashes'],
])('values that were not compared do not pass: %j, compacted to %i', async (m3, compacted, why) => {
  expect(await diagnosed([2], m3, compacted)).toMatchObject({
    findings: [],
    passed: [],
    unseen: [{ what: expect.stringContaining(why) }],
  });
});
