import { expect, test } from 'vitest';
import { awaitFirstScrape } from '../../src/gameday/await-prometheus.ts';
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
