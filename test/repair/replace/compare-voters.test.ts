import { create } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { statusOf } from '../../../src/etcd/admin-answers.ts';
import { StatusResponseSchema } from '../../../src/etcd/proto/etcd_pb.js';
import { compareVoters } from '../../../src/repair/replace/compare-voters.ts';
import { answer, startFakeEtcd } from '../../fixtures/fake-etcd.ts';

test('voters that neither hash nor serve their keys do not count as the same', async () => {
  await using servers = new AsyncDisposableStack();
  const refusal = { code: 11, details: 'etcdserver: mvcc: required revision has been compacted' };
  const voters = [1n, 2n].map(async (memberId) => {
    const told = {
      header: { memberId, revision: 9n },
      version: '3.7.5',
      raftIndex: 20n,
      raftAppliedIndex: 20n,
    };
    const { address } = servers.use(
      await startFakeEtcd((method) =>
        method === 'Status' ? answer(StatusResponseSchema, told) : refusal,
      ),
    );
    const [name, status] = [`m${memberId}`, statusOf(create(StatusResponseSchema, told))];
    return { name, status, target: { member: name, address } };
  });
  expect(await compareVoters(await Promise.all(voters))).toEqual({
    result: 'unknown',
    summary: expect.stringMatching(
      /^the data of m1 and m2 could not be compared: Range .*compacted/,
    ),
  });
});
