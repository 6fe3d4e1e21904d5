import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import { judgeWrites } from '../../src/gameday/judge-writes.ts';
import { judgeQuery, read } from '../../src/gameday/prometheus/read.ts';
import { wasBlind } from '../../src/gameday/prometheus/was-blind.ts';

test.for([
  [[], '< 1', 'no data'],
  [[NaN], '!= 1', 'no data'],
  [[0.001, NaN], '< 0.01', 'no data'],
  [[0.5, NaN], '< 0.01', 'broken'],
  [[Infinity], '> 5', 'holds'],
  [[1e-5], '< 1e-3', 'holds'],
  [[5], '<= 5', 'holds'],
  [[5], '< 5', 'broken'],
  [[5], '>= 5', 'holds'],
  [[5], '> 5', 'broken'],
  [[5], '!= 5', 'broken'],
  [[5, 4], '== 5', 'broken'],
  [[5], '< +Inf', 'holds'],
] as const)('%j %s: %s', ([values, is, state]) => {
  expect(judgeQuery({ values, warnings: [] }, is).state).toBe(state);
});

test('an answer with a warning can break a condition, but not meet it', () => {
  const warnings = ['a store is down'];
  expect(judgeQuery({ values: [1], warnings }, '== 1').state).toBe('no data');
  expect(judgeQuery({ values: [0], warnings }, '== 1').state).toBe('broken');
});

const now = { fromMs: 0, toMs: 0 };

test('a server that does not answer gives no data, and its password appears in no message', async () => {
  const condition = { prometheus: 'http://us:secret@127.0.0.1:1', query: 'up', is: '== 1' };
  const answers = [await read(condition, now), await wasBlind(condition, now)];
  expect(answers).toMatchObject([{ state: 'no data' }, { code: 'no-answer' }]);
  expect(JSON.stringify(answers)).not.toContain('secret');
});

test('behind a gateway that passes only queries, a silent alert holds but proves nothing', async () => {
  await using gateway = createServer(({ url = '', headers }, response) => {
    const isAllowed = url.includes('/query?') && headers.authorization === `Basic ${btoa('us:pw')}`;
    const result = url.endsWith('time()') ? [0, '1000'] : [];
    response.writeHead(isAllowed ? 200 : 403).end(JSON.stringify({ data: { result } }));
  });
  await once(gateway.listen(0, '127.0.0.1'), 'listening');
  const { port } = gateway.address() as AddressInfo;
  const condition = { prometheus: `http://us:pw@127.0.0.1:${port}`, alert: 'Down' };
  expect(await read(condition, now)).toEqual({ state: 'holds', value: 'silent' });
  expect(await wasBlind(condition, now)).toMatchObject({ code: 'no-rule' });
});

const pause = (lengthMs: number, stalledMs = 0) => ({ lengthMs, stalledMs });

test('writes may pause for as long as the plan says, at any time', () => {
  expect(judgeWrites([pause(2000), pause(200)], 2000)).toEqual({
    state: 'holds',
    value: 'writes paused for 2 s',
  });
  expect(judgeWrites([pause(2100), pause(2900), pause(200)], 2000)).toEqual({
    state: 'broken',
    pausedMs: 2900,
    value: 'writes paused for 2.9 s',
  });
  expect(judgeWrites([pause(Infinity)], 3_600_000)).toEqual({
    state: 'broken',
    pausedMs: Infinity,
    value: 'no write was acknowledged',
  });
});

test('a pause while this machine stalled says nothing, a longer one does', () => {
  expect(judgeWrites([pause(3000, 2500)], 2000).state).toBe('no data');
  expect(judgeWrites([pause(3000, 1000)], 2000).state).toBe('no data');
  expect(judgeWrites([pause(3000, 2500), pause(2100)], 2000).state).toBe('broken');
});
