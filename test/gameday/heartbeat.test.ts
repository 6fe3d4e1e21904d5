import { setTimeout as pause } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { readCondition } from '../../src/gameday/read-condition.ts';
import { type Heartbeat, startHeartbeat } from '../../src/gameday/heartbeat.ts';
import { PutResponseSchema } from '../../src/etcd/proto/etcd_pb.js';
import { answer, startFakeEtcd } from '../fixtures/fake-etcd.ts';
import { until } from '../fixtures/until.ts';

const allDay = { fromMs: 0, toMs: Infinity };

/** A heartbeat starts after 3 s without a write, too, which a stall of this process can use up. */
const acknowledged = (heartbeat: Heartbeat): Promise<true> =>
  until(
    'an acknowledged write',
    20_000,
    () => heartbeat.pausesSince(0).every(({ lengthMs }) => lengthMs < Infinity) || undefined,
  );

test.concurrent('a cluster that has never acknowledged a write does not fulfil the hypothesis', async () => {
  await using heartbeat = await startHeartbeat([{ member: 'm1', address: '127.0.0.1:1' }]);
  const patient = { check: 'writes', maxGap: '1h' } as const;
  expect(await readCondition(patient, allDay, heartbeat)).toEqual({
    state: 'broken',
    pausedMs: Infinity,
    value: 'no write was acknowledged',
  });
  // The timeline shows the pause, although it has not ended.
  expect(heartbeat.gaps()).toHaveLength(1);
});

test.concurrent('a write that takes longer than a second counts', async () => {
  await using etcd = await startFakeEtcd((method) =>
    method === 'Put'
      ? pause(1100, answer(PutResponseSchema, { header: { revision: 2n } }))
      : { code: 12, details: 'not implemented' },
  );
  await using heartbeat = await startHeartbeat([{ member: 'm1', address: etcd.address }]);
  await acknowledged(heartbeat);
  const reading = await readCondition({ check: 'writes', maxGap: '1m' }, allDay, heartbeat);
  expect(reading.state).toBe('holds');
});

test.concurrent('writes that are lost, as on their way to a dead leader, do not hold up the next one', async () => {
  let puts = 0;
  const fourth = Promise.withResolvers<void>();
  await using etcd = await startFakeEtcd((method) => {
    if (method !== 'Put') return { code: 12, details: 'not implemented' };
    puts += 1;
    if (puts === 4) fourth.resolve();
    // Only the first is answered, and only once three more were sent while it was pending.
    return puts === 1
      ? fourth.promise.then(() => answer(PutResponseSchema, { header: {} }))
      : new Promise(() => undefined);
  });
  await using heartbeat = await startHeartbeat([{ member: 'm1', address: etcd.address }]);
  await acknowledged(heartbeat);
  expect(puts).toBeGreaterThan(3);
});
