import { expect, test } from 'vitest';
import { AuthUserListResponseSchema } from '../../../src/etcd/proto/etcd_pb.js';
import { readUsers } from '../../../src/diagnosis/upgrade/read-users.ts';
import { answer, startFakeEtcd } from '../../fixtures/fake-etcd.ts';

test.each([
  [true, answer(AuthUserListResponseSchema, { users: ['root'] })],
  [false, answer(AuthUserListResponseSchema, {})],
  ['unknown', { code: 14, details: 'etcdserver: no leader' }],
])('tells whether users are left without authentication: %s', async (hasUsers, said) => {
  await using etcd = await startFakeEtcd(() => said);
  const voter = { member: 'm1', address: etcd.address };
  expect(await readUsers({ clusterVersion: '3.5.0', hasAuth: false }, voter)).toEqual({ hasUsers });
});
