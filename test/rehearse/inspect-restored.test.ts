import { fromBinary } from '@bufbuild/protobuf';
import { afterAll, expect, test } from 'vitest';
import { openClient } from '../../src/etcd/client.ts';
import {
  AlarmResponseSchema,
  HashKVRequestSchema,
  HashKVResponseSchema,
  PutRequestSchema,
  PutResponseSchema,
  RangeResponseSchema,
  StatusResponseSchema,
} from '../../src/etcd/proto/etcd_pb.js';
import { openAdmin } from '../../src/etcd/admin.ts';
import { awaitHealth, inspectRestored, writeOnce } from '../../src/rehearse/inspect-restored.ts';
import { openSnapshot } from '../../src/backup/snapshot/open-snapshot.ts';
import { exitCode } from '../../src/lib/errors.ts';
import { answer, type FakeAnswer, startFakeEtcd } from '../fixtures/fake-etcd.ts';
import { goldenSnapshot, temporaryFolder, written } from '../fixtures/snapshots.ts';

const folder = temporaryFolder();
afterAll(() => folder[Symbol.dispose]());

const header = { clusterId: 1n, memberId: 2n, revision: 12n };
const answers: Readonly<Record<string, FakeAnswer>> = {
  Put: answer(PutResponseSchema, { header }),
  Range: answer(RangeResponseSchema, { header }),
  Status: answer(StatusResponseSchema, { header, dbSize: 4096n, leader: 2n }),
  HashKV: answer(HashKVResponseSchema, { header, hash: 77 }),
  Alarm: answer(AlarmResponseSchema, { header }),
};
const unimplemented: FakeAnswer = { code: 12, details: 'unknown method' };

test('a member that is down does not hide the answers of the others', async () => {
  await using alive = await startFakeEtcd((method) => answers[method] ?? unimplemented);
  await using dead = await startFakeEtcd(() => ({ code: 14, details: 'connection refused' }));
  await using first = openClient({ member: 'm1', address: alive.address });
  await using second = openClient({ member: 'm2', address: dead.address });
  const snapshot = await openSnapshot(written(folder.path, goldenSnapshot('3.5.35')));

  const write = await writeOnce(first, AbortSignal.timeout(30_000));
  expect(write).toEqual({ kind: 'found', value: 12 });
  const { members } = await inspectRestored(
    [
      { name: 'm1', client: first, admin: openAdmin(first) },
      { name: 'm2', client: second, admin: openAdmin(second) },
    ],
    snapshot,
    { prefixDepth: 3, showValues: false },
    { step: (_name, body) => body() },
  );
  const [m1, m2] = members;
  expect(m1).toEqual({
    name: 'm1',
    dbSizeBytes: { kind: 'found', value: 4096 },
    hash: { kind: 'found', value: 77 },
  });
  const reason = expect.stringContaining('connection refused') as string;
  expect(m2).toEqual({
    name: 'm2',
    dbSizeBytes: { kind: 'unknown', reason },
    hash: { kind: 'unknown', reason },
  });
});

test('hashes a fully compacted backup on a release that refuses the compacted revision', async () => {
  await using etcd = await startFakeEtcd((method, body) =>
    method === 'HashKV' && fromBinary(HashKVRequestSchema, body).revision === 10n
      ? { code: 11, details: 'etcdserver: mvcc: required revision has been compacted' }
      : (answers[method] ?? unimplemented),
  );
  await using client = openClient({ member: 'm1', address: etcd.address });
  const { members } = await inspectRestored(
    [{ name: 'm1', client, admin: openAdmin(client) }],
    await openSnapshot(written(folder.path, goldenSnapshot('3.5.35'))),
    { prefixDepth: 3, showValues: false },
    { step: (_name, body) => body() },
  );
  expect(members[0]?.hash).toEqual({ kind: 'found', value: 77 });
});

test('the backup of a rehearsed cluster has no key that the next rehearsal writes', async () => {
  const keys = new Set<string>();
  await using etcd = await startFakeEtcd((method, request) => {
    if (method === 'Put')
      keys.add(Buffer.from(fromBinary(PutRequestSchema, request).key).toString());
    return answers[method] ?? unimplemented;
  });
  await using client = openClient({ member: 'm1', address: etcd.address });
  for (const _ of [1, 2]) await writeOnce(client, AbortSignal.timeout(30_000));
  expect(keys.size).toBe(2);
});

test.for([
  ['NOSPACE', exitCode.violated],
  ['it has no leader', exitCode.inconclusive],
] as const)(
  'a restored member that stays unhealthy (%s) is the fault of the backup only with an alarm',
  async ([reason, code]) => {
    const member = { name: 'm1', health: async () => ({ healthy: false, reason }) };
    await expect(awaitHealth([member], AbortSignal.timeout(60_000), 100)).rejects.toMatchObject({
      code,
      message: `m1 is not healthy: ${reason}`,
    });
  },
);
