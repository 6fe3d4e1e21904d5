import { fromBinary } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { openAdmin } from '../../src/etcd/admin.ts';
import { openClient } from '../../src/etcd/client.ts';
import {
  HashKVRequestSchema,
  HashKVResponseSchema,
  RangeRequestSchema,
  RangeResponseSchema,
} from '../../src/etcd/proto/etcd_pb.js';
import { answer, startFakeEtcd } from '../fixtures/fake-etcd.ts';

test('does not take the hash of `etcdctl compact 0` for the newest', async () => {
  await using etcd = await startFakeEtcd((_, request) =>
    answer(HashKVResponseSchema, {
      header: { revision: 4n },
      ...(fromBinary(HashKVRequestSchema, request).revision === 4n
        ? { hash: 7, compactRevision: 2n }
        : { hash: 1_084_519_789, compactRevision: -1n }),
    }),
  );
  await using client = openClient({ member: 'm1', address: etcd.address });
  expect(await openAdmin(client).hashKv()).toMatchObject({ hash: 7, compactRevision: 2 });
});

test('counts keys at one member, without their values', async () => {
  const asked: object[] = [];
  await using etcd = await startFakeEtcd((_, request) => {
    asked.push(fromBinary(RangeRequestSchema, request));
    return answer(RangeResponseSchema, { count: 3n });
  });
  await using client = openClient({ member: 'm1', address: etcd.address });
  expect(await openAdmin(client).countKeys(9)).toBe(3);
  expect(asked).toMatchObject([{ revision: 9n, countOnly: true, serializable: true }]);
});
