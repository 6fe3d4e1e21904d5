import { expect, test } from 'vitest';
import { awaitFirstScrape, awaitWholeRange } from '../../src/gameday/await-prometheus.ts';
import type { StageContext } from '../../src/gameday/run-stages.ts';
import { virtualClock } from '../fixtures/virtual-clock.ts';

test('a day waits until a new Prometheus has tried every target', async () => {
  const clock = virtualClock();
  const scrapeGap = async () => ({
    unreached: [
      { fromMs: -5000 - clock.nowMs(), toMs: Math.min(0, 39_500 - clock.nowMs()), leadMs: 1 },
    ],
  });
  const context = { clock, stop: new AbortController(), dataAgeMs: async () => 0, scrapeGap };
  await clock.during(awaitFirstScrape(context as unknown as StageContext, [{ alert: 'Down' }]));
  expect(clock.nowMs()).toBe(42_000);
});

test.for([
  [60_000, -20_000, 42_000],
  [60_000, -60_001, 0],
  [0, 0, 0],
] as const)(
  'an alert has a range of %i ms, and a gap ended at %i ms: its stage waits %i ms',
  async ([rangeMs, toMs, waitsMs]) => {
    const clock = virtualClock();
    const scrapeGap = async (_: unknown, lastedMs: number) =>
      lastedMs < -toMs ? undefined : { untried: [{ fromMs: -Infinity, toMs }] };
    const stop = new AbortController();
    const context = { clock, stop, rangeMs: async () => rangeMs, scrapeGap, print() {} };
    await clock.during(awaitWholeRange(context as unknown as StageContext, { alert: 'Down' }));
    expect(clock.nowMs()).toBe(waitsMs);
  },
);
