import { expect, test } from 'vitest';
import { openClient } from '../../src/etcd/client.ts';
import { isTooLarge } from '../../src/etcd/error.ts';
import { KV, RangeResponseSchema } from '../../src/etcd/proto/etcd_pb.js';
import { undecodedRpc } from '../../src/etcd/rpc.ts';
import { answer, startFakeEtcd } from '../fixtures/fake-etcd.ts';

test('ends a call at an answer that is larger than allowed, and keeps the connection', async () => {
  const kvs = [{ key: Buffer.from('k'), value: Buffer.alloc(1 << 20) }];
  await using etcd = await startFakeEtcd(() => answer(RangeResponseSchema, { kvs }));
  await using client = openClient({ member: 'm1', address: etcd.address });
  const read = (mostBytes?: number) => undecodedRpc(client, KV.method.range, {}, 10_000, mostBytes);
  const error: unknown = await read(1000).catch((reason: unknown) => reason);
  expect(isTooLarge(error)).toBe(true);
  expect((await read(2 << 20)).length).toBeGreaterThan(1 << 20);
  expect((await read()).length).toBeGreaterThan(1 << 20);
});
