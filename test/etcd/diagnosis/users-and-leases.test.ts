import { expect, test } from 'vitest';
import { diagnose } from '../../../src/etcd/diagnosis/diagnose.ts';
import { compareUsersAndLeases } from '../../../src/etcd/diagnosis/find-differences.ts';

/** For each member, its leases at each call; the last answer repeats. A member without any refuses. */
async function diagnosed(...answers: string[][][]) {
  const same = { version: '3.6.16', isLearner: false, wasLearner: false, hash: 7, differsFrom: [] };
  const members = await compareUsersAndLeases(
    answers.map((_, at) => ({
      ...same,
      id: `${at}`,
      name: `m${at + 1}`,
      dbSizeBytes: 0,
      snapshotIndex: 0,
    })),
    answers.map((own) => ({
      admin: {
        users: async () => [],
        rolesOf: async () => [],
        authRevision: async () => undefined,
        permissionsOf: async () => [],
        leases: async () =>
          (own.length > 1 ? own.shift() : own[0]) ?? Promise.reject(new Error('no')),
      },
    })),
  );
  const state = { clusterVersion: '3.6.0', oldEntriesUpTo: 0, alarms: [], revision: 1, members };
  return diagnose(state, ['different-data']);
}

test('finds the member that lacks a lease', async () => {
  const { findings } = await diagnosed([[]], [['10']], [['10']]);
  expect(findings).toMatchObject([{ severity: 'failure', member: 'm1' }]);
  expect(findings[0]?.why).toContain('m1 lacks the lease 000000000000000a');
});

test('leases that are granted or revoked meanwhile are no difference', async () => {
  const granted = await diagnosed([[], ['1']], [['1']], [['1']]);
  const revoked = await diagnosed([[]], [['1'], ['1'], []], [['1'], []]);
  for (const result of [granted, revoked])
    expect(result).toMatchObject({ findings: [], unseen: [] });
});

test('does not pass a member that lists no leases', async () => {
  expect(await diagnosed([['1']], [['1']], [])).toMatchObject({
    findings: [],
    unseen: [{ what: 'the users and leases of m3' }],
  });
});

test('a member that lists no leases does not decide between two others', async () => {
  const { findings } = await diagnosed([['1']], [[]], []);
  expect(findings).toMatchObject([{ remedy: expect.not.stringContaining('Most members agree') }]);
});
