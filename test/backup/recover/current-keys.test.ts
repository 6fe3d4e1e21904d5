import { expect, test } from 'vitest';
import { storedOf } from '../../../src/backup/compare/key-record.ts';
import { readCurrent } from '../../../src/backup/recover/current-keys.ts';
import { openClient } from '../../../src/etcd/client.ts';
import { KeyValueSchema, RangeResponseSchema } from '../../../src/etcd/proto/etcd_pb.js';
import { create } from '@bufbuild/protobuf';
import { answer, startFakeEtcd } from '../../fixtures/fake-etcd.ts';

const withLease = (lease: bigint) =>
  create(KeyValueSchema, { key: Buffer.from('k'), value: Buffer.from('v'), lease });

test.for([
  [0n, 0n, 'kept'],
  [1n, 2n, 'kept'],
  [1n, 0n, 'kept'],
  [0n, 1n, 'changed'],
] as const)('a key that had the lease %s and has %s is %s', async ([before, now, fate]) => {
  await using etcd = await startFakeEtcd(() =>
    answer(RangeResponseSchema, { kvs: [withLease(now)] }),
  );
  await using client = openClient({ member: 'm1', address: etcd.address });
  const current = await readCurrent(client, Buffer.alloc(0));
  expect(current.fateOf(storedOf(withLease(before)))).toBe(fate);
});
