import { create } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { requireRightData } from '../../src/cli/replace-data.ts';
import { statusOf } from '../../src/etcd/admin-answers.ts';
import { HashKVResponseSchema, StatusResponseSchema } from '../../src/etcd/proto/etcd_pb.js';
import type { Standing } from '../../src/repair/replace/read-standing.ts';
import { answer, startFakeEtcd } from '../fixtures/fake-etcd.ts';

interface Situation {
  /** m3 answers and follows this leader. Without one, it is down and m1 leads. */
  readonly leader?: bigint;
  /** Above 20, the cluster began with a restore. */
  readonly revision?: bigint;
  readonly differ?: boolean;
  readonly isTrusted?: boolean;
}

/** Asks whether m3 may be replaced. No member has a host, so no disk can be read. */
async function clear({ leader, revision = 9n, differ = false, isTrusted = false }: Situation) {
  await using servers = new AsyncDisposableStack();
  const start = async (memberId: bigint) => {
    const header = { clusterId: 7n, memberId, revision };
    const raft = { leader: leader ?? 1n, raftIndex: 20n, raftAppliedIndex: 20n };
    const told = { header, version: '3.7.5', ...raft };
    const hash = differ ? Number(memberId) : 5;
    const { address } = servers.use(
      await startFakeEtcd((method) => {
        if (memberId === 3n && leader === undefined) return { code: 14, details: 'down' };
        if (method === 'Status') return answer(StatusResponseSchema, told);
        if (method === 'HashKV') return answer(HashKVResponseSchema, { header, hash });
        return { code: 12, details: `${method} is not expected` };
      }),
    );
    const [name, status] = [`m${memberId}`, statusOf(create(StatusResponseSchema, told))];
    const info = { id: status.memberId, name, isLearner: false, peerUrls: [], clientUrls: [] };
    return { name, status, info, target: { member: name, address } };
  };
  const [m1, m2, m3] = [await start(1n), await start(2n), await start(3n)];
  const standing: Standing = { entry: m3.info, voters: [m1, m2] };
  const question = { name: 'm3', place: m3, others: [m1, m2], standing, clusterFile: 'c.yaml' };
  return await requireRightData(question, isTrusted);
}

test('a member that follows the leader is replaced without a look at its disk', async () => {
  expect((await clear({ leader: 1n })).verdict?.status).toBe('held');
});

test('a member whose disk cannot be read is kept if the others may have begun empty', async () => {
  await expect(clear({})).rejects.toThrow(/m3 may have the only copy.*`--trust-leader`/s);
  expect((await clear({ isTrusted: true })).verdict?.status).toBe('inconclusive');
});

test('after a restore it is replaced, but not with a pass', async () => {
  const { verdict, notices } = await clear({ revision: 3_200_000_000_000n });
  expect(verdict?.status).toBe('inconclusive');
  expect(notices).toEqual([expect.stringMatching(/^WARNING: The data of m3 was not compared/)]);
});

test('`--trust-leader` copies the leader, and never moves its data aside', async () => {
  const trusted = { differ: true, isTrusted: true };
  expect((await clear({ ...trusted, leader: 2n })).standing.voters[0].name).toBe('m2');
  await expect(clear({ ...trusted, leader: 3n })).rejects.toThrow(
    /m3 is the leader.*`etcdctl move-leader ID`.*1 for m1 and 2 for m2/,
  );
});
