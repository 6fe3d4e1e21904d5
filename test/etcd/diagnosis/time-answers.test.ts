import { expect, onTestFinished, test, vi } from 'vitest';
import { awakeClock, outagesIn, type Probe } from '../../../src/etcd/diagnosis/time-answers.ts';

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
