import { setTimeout as pause } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { read } from '../../src/gameday/conditions.ts';
import { startHeartbeat } from '../../src/gameday/heartbeat.ts';
import { PutResponseSchema } from '../../src/etcd/proto/etcd_pb.js';
import { answer, startFakeEtcd } from '../fixtures/fake-etcd.ts';

test('a cluster that has never acknowledged a write does not fulfil the hypothesis', async () => {
  await using heartbeat = await startHeartbeat([{ member: 'm1', address: '127.0.0.1:1' }]);
  const patient = { check: 'writes', maxGap: '1h' } as const;
  expect(await read(patient, () => heartbeat.pausesSince(0))).toEqual({
    state: 'broken',
    value: 'no write was acknowledged',
  });
});

test('a write that takes longer than a second counts', async () => {
  await using etcd = await startFakeEtcd((method) =>
    method === 'Put'
      ? pause(1100, answer(PutResponseSchema, { header: { revision: 2n } }))
      : { code: 12, details: 'not implemented' },
  );
  await using heartbeat = await startHeartbeat([{ member: 'm1', address: etcd.address }]);
  const reading = await read({ check: 'writes', maxGap: '1m' }, () => heartbeat.pausesSince(0));
  expect(reading.state).toBe('holds');
});

test('writes that are lost, as on their way to a dead leader, do not hold up the next one', async () => {
  let puts = 0;
  await using etcd = await startFakeEtcd((method) => {
    if (method !== 'Put') return { code: 12, details: 'not implemented' };
    puts += 1;
    return puts <= 3 ? new Promise(() => undefined) : answer(PutResponseSchema, { header: {} });
  });
  await using _ = await startHeartbeat([{ member: 'm1', address: etcd.address }]);
  expect(puts).toBeGreaterThan(3);
});
