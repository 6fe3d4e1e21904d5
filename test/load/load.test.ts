import { expect, test } from 'vitest';
import { AuthenticateResponseSchema, PutResponseSchema } from '../../src/etcd/proto/etcd_pb.js';
import { nextTurn, startLoad } from '../../src/load/load.ts';
import { loadSpec } from '../../src/load/spec.ts';
import type { Operation } from '../../src/record/history/operation.ts';
import { answer, startFakeEtcd } from '../fixtures/fake-etcd.ts';

const nowMs = () => performance.now();

test('waits for a write that was sent afterwards, at most for the time it gets', async () => {
  let isRefused = false;
  await using etcd = await startFakeEtcd(() =>
    isRefused
      ? { code: 14, details: 'etcdserver: no leader' }
      : answer(PutResponseSchema, { header: { revision: 7n } }),
  );
  const operations: Operation[] = [];
  const load = startLoad({
    members: [{ name: 'm1', address: etcd.address }],
    spec: loadSpec({ mix: { put: 1 }, clients: 2, ratePerSecond: 50 }),
    seed: 7,
    nowMs,
    sink: { operation: (operation) => void operations.push(operation), watch: () => undefined },
  });
  const sinceMs = nowMs();
  await load.nextWrite(30_000);
  expect(
    operations.some(({ invokedMs, outcome }) => invokedMs >= sinceMs && outcome.status === 'ok'),
  ).toBe(true);
  isRefused = true;
  const refusedMs = nowMs();
  await load.nextWrite(300);
  expect(nowMs() - refusedMs).toBeGreaterThanOrEqual(300);
  await load.stop();
});

test('logs in before it starts timing the first write', async () => {
  let loggedInMs = Infinity;
  await using etcd = await startFakeEtcd((method) => {
    if (method !== 'Authenticate') return answer(PutResponseSchema, { header: { revision: 7n } });
    loggedInMs = nowMs();
    return answer(AuthenticateResponseSchema, { token: 'token' });
  });
  const operations: Operation[] = [];
  const credentials = { user: 'drill', password: () => 'secret' };
  const load = startLoad({
    members: [{ name: 'm1', address: etcd.address, application: { credentials } }],
    spec: loadSpec({ mix: { put: 1 }, clients: 1, ratePerSecond: 50 }),
    seed: 7,
    nowMs,
    sink: { operation: (operation) => void operations.push(operation), watch: () => undefined },
  });
  await load.nextWrite(30_000);
  await load.stop();
  expect(operations[0]?.invokedMs).toBeGreaterThan(loggedInMs);
});

test.for([
  ['is answered at once', 30, 35, 130],
  ['wakes a little early', 29, 35, 130],
  ['waits for its answer', 30, 1000, 930],
  ['is held back', 1000, 1005, 1030],
] as const)('a client that %s keeps its rhythm', ([, invokedMs, returnedMs, nextMs]) => {
  expect(nextTurn(30, 100, { invokedMs, returnedMs })).toBe(nextMs);
});
