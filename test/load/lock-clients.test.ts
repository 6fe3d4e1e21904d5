import { setTimeout as pause } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { openClient } from '../../src/etcd/client.ts';
import {
  LeaseGrantResponseSchema,
  LeaseRevokeResponseSchema,
  TxnResponseSchema,
} from '../../src/etcd/proto/etcd_pb.js';
import { useLock } from '../../src/load/lock-clients.ts';
import { answer, startFakeEtcd } from '../fixtures/fake-etcd.ts';
import { memorySink } from '../fixtures/memory-sink.ts';

test('each request of a turn has the whole deadline', { timeout: 30_000 }, async () => {
  const stopping = new AbortController();
  const header = { revision: 2n };
  await using etcd = await startFakeEtcd(async (method) => {
    stopping.abort(); // The turn goes on.
    await pause(600);
    if (method === 'LeaseGrant')
      return answer(LeaseGrantResponseSchema, { header, ID: 7n, TTL: 5n });
    return method === 'Txn'
      ? answer(TxnResponseSchema, {
          header,
          succeeded: true,
          responses: [{ response: { case: 'responsePut', value: { header } } }],
        })
      : answer(LeaseRevokeResponseSchema, { header });
  });
  await using client = openClient({ member: 'm1', address: etcd.address });
  const sink = memorySink();
  const recording = { nowMs: () => performance.now(), sink, deadlineMs: 2000 };
  await useLock([client], {
    ...recording,
    index: 0,
    prefix: 'k/',
    seed: 1,
    signal: stopping.signal,
  });
  expect(sink.operations.map(({ outcome }) => outcome.status)).toEqual(['ok', 'ok', 'ok', 'ok']);
});

test('timeouts have one message, so that a report counts them together', async () => {
  const stopping = new AbortController();
  await using etcd = await startFakeEtcd(async () => {
    stopping.abort();
    await pause(1500);
    return answer(LeaseGrantResponseSchema, { ID: 7n, TTL: 5n });
  });
  await using client = openClient({ member: 'm1', address: etcd.address });
  const sink = memorySink();
  const recording = { nowMs: () => performance.now(), sink, deadlineMs: 1000 };
  const turn = { index: 0, prefix: 'k/', seed: 1, signal: stopping.signal };
  await useLock([client], { ...recording, ...turn });
  expect(sink.operations[0]?.outcome).toMatchObject({ error: { message: 'Deadline exceeded' } });
}, 30_000);
