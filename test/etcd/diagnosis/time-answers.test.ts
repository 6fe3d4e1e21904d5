import { once } from 'node:events';
import { createServer } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { outageMs } from '../../../src/etcd/diagnosis/compare-members.ts';
import {
  awakeClock,
  outagesIn,
  type Probe,
  timeAnswers,
  withEarlierWait,
} from '../../../src/etcd/diagnosis/time-answers.ts';

/** A probe without an answer takes 5 s, and all others take 1 s. */
function probes(outcomes: string): Probe[] {
  let nowMs = 0;
  return (outcomes.split(' ') as Probe['outcome'][]).map((outcome) => {
    const askedMs = nowMs;
    nowMs += outcome === 'hung' || outcome === 'silent' ? 5000 : 1000;
    return { askedMs, endedMs: nowMs, awakeMs: [askedMs, nowMs], outcome };
  });
}

test.each([
  ['answered answered', { silentMs: 1000, hungMs: 0, leaderlessMs: 0, starts: 0, downMs: [] }],
  ['answered hung silent closed answered', { hungMs: 11_000, starts: 1, downMs: [[1000, 13_000]] }],
  ['answered closed silent silent answered', { silentMs: 11_000, hungMs: 0, starts: 1 }],
  ['answered closed lost closed answered', { silentMs: 1000, unreachedMs: 3000 }],
  ['answered closed closed closed', { unreachedMs: 3000 }],
  [
    'answered closed answered',
    {
      absentMs: [
        [1000, 3000],
        [0, 1000],
      ],
    },
  ],
  ['silent silent closed answered', { hungMs: 11_000, starts: 1 }],
  ['closed answered lost answered closed leaderless closed', { starts: 2 }],
  [
    'leaderless answered leaderless leaderless answered',
    { leaderlessMs: 2000, allLeaderlessMs: 3000, downMs: [] },
  ],
])('the outages in: %s', (outcomes, outages) => {
  expect(outagesIn(probes(outcomes))).toMatchObject(outages);
});

test('a stall of drill itself adds little to the time of an answer', () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  using now = vi.spyOn(performance, 'now').mockReturnValue(0);
  using awake = awakeClock();
  const readings = [3, 250, 10_250, 10_500].map((ms, index) => {
    now.mockReturnValue(ms);
    if (index > 0) vi.advanceTimersToNextTimer();
    return awake.read();
  });
  expect(readings).toEqual([3, 250, 750, 1000]);
});

test('the last probe of a watch waits long enough to show an outage', async () => {
  await using server = createServer();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const [only] = await timeAnswers({ member: 'm1', address }, performance.now() + 100);
  expect(only?.outcome).toBe('hung');
  expect(only && only.endedMs - only.askedMs).toBeGreaterThan(outageMs + 250);
}, 30_000);

test('a restart that spans the end of a watch is counted', async () => {
  const server = createServer((request, answer) => {
    answer.writeHead(200, { 'grpc-status': '12' }).end(() => {
      request.stream.session?.close();
      server.close();
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const probed = timeAnswers(
    { member: 'm1', address: `127.0.0.1:${port}` },
    performance.now() + 1000,
  );
  await once(server, 'close');
  await pause(2000);
  server.listen(port, '127.0.0.1');
  expect(outagesIn(await probed).starts).toBe(1);
}, 30_000);

test('a member is asked after the end for as long as another one is awaited', async () => {
  await using server = createServer((_, answer) =>
    answer.writeHead(200, { 'grpc-status': '12' }).end(),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const awaited = new Set([{ member: 'm2', address: '' }]);
  const probed = timeAnswers({ member: 'm1', address }, -Infinity, awaited);
  await once(server, 'request');
  await once(server, 'request');
  awaited.clear();
  expect(await probed).toHaveLength(2);
});

test.for([
  [4000, -6000, 10_000],
  [4000, undefined, 4000],
  [2, -6000, 2],
] as const)(
  'a first answer after %i ms, hung since %s, is a silence of %i ms',
  ([ms, sinceMs, silentMs]) => {
    const first: Probe = { askedMs: 0, endedMs: ms, awakeMs: [0, ms], outcome: 'answered' };
    expect(outagesIn(withEarlierWait([first], sinceMs))).toMatchObject({ silentMs });
  },
);
