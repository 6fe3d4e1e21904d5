import { expect, test } from 'vitest';
import { gapMemory } from '../../src/gameday/remember-gaps.ts';
import type { StageContext } from '../../src/gameday/run-stages.ts';
import type { ScrapeGap } from '../../src/gameday/scrape-gap.ts';

const quorum = { prometheus: 'p', query: 'sum(has_leader) or vector(0)', is: '>= 2' };
const broken = { state: 'broken', value: '0' } as const;
const withoutLookBack = {
  plan: { hypothesis: [] },
  day: { hypothesis: [] },
  rangeMs: async () => 0,
  lagMs: async () => 0,
  lingersMs: async () => 0,
  offsetsMs: async () => [0],
  comparesTimes: async () => true,
};

/** Scrapes fail from 10 s to 30 s, and Prometheus forgets that and its rules at 40 s. The condition is broken in these seconds. */
async function judged(fromSecond: number, toSecond: number, error?: Error, field = 'unreached') {
  let nowMs = 0;
  let questions = 0;
  const gaps = gapMemory(quorum, {
    ...withoutLookBack,
    stop: new AbortController(),
    clock: { nowMs: () => nowMs },
    comparesTimes: async () => false,
    rangeMs: async () => (nowMs < 40_000 ? 1000 : 0),
    async scrapeGap(): Promise<ScrapeGap | undefined> {
      questions += 1;
      if (nowMs >= 40_000)
        return { kind: 'blind', text: 'restarted', untried: [{ fromMs: -1000, toMs: 0 }] };
      if (error) throw error;
      const older = { fromMs: -nowMs, toMs: 26_000 - nowMs, leadMs: 1, text: 'an older gap' };
      const spans = [older, { fromMs: 10_000 - nowMs, toMs: Math.min(0, 30_000 - nowMs) }];
      return { kind: 'job', text: 'no target', [field]: spans };
    },
  } as unknown as StageContext);
  const brokenMs: number[] = [];
  for (; nowMs < 60_000; nowMs += 1000) {
    const isBroken = 1000 * fromSecond <= nowMs && nowMs <= 1000 * toSecond;
    if (isBroken) brokenMs.push(nowMs);
    gaps.note(isBroken ? broken : { state: 'holds', value: '3' }, nowMs);
    await new Promise(setImmediate);
  }
  return { ...(await gaps.judge(broken, brokenMs)), questions };
}

test.for(['unreached', 'untried'])(
  '%s targets explain a break although Prometheus has forgotten them',
  async (field) => {
    expect(await judged(10, 29, undefined, field)).toMatchObject({
      state: 'no data',
      value: '0; no target',
      questions: 4,
    });
  },
);

test('a remembered gap does not explain a break that outlasts it', async () => {
  expect((await judged(10, 38)).state).toBe('broken');
});

test('the error of an earlier question is not lost', async () => {
  await expect(judged(10, 29, new Error('early'))).rejects.toThrow('early');
});

test('a day that is stopped neither waits for an earlier question nor asks between readings', async () => {
  const stop = new AbortController();
  let questions = 0;
  const context = {
    ...withoutLookBack,
    stop,
    clock: { nowMs: () => 0 },
    // The first one hangs.
    scrapeGap: () => (++questions === 1 ? new Promise(() => undefined) : Promise.resolve()),
  } as unknown as StageContext;
  const gaps = gapMemory(quorum, context);
  gaps.note(broken, 0);
  await new Promise(setImmediate);
  stop.abort();
  gapMemory(quorum, context).note(broken, 0);
  expect(await gaps.judge(broken, [0])).toBe(broken);
  expect(questions).toBe(2);
});
