import { expect, test } from 'vitest';
import type { Condition } from '../../src/gameday/plan.ts';
import type { StageContext } from '../../src/gameday/run-stages.ts';
import type { ScrapeGap } from '../../src/gameday/scrape-gap.ts';
import { unlessBlind } from '../../src/gameday/unless-blind.ts';

const nowMs = 100_000;
const restart: ScrapeGap = { kind: 'blind', text: 'Prometheus restarted' };
/** From 40 s to 50 s. */
const failed: ScrapeGap = {
  kind: 'job',
  text: 'no target',
  unreached: [{ fromMs: -60_000, toMs: -50_000 }],
};

/** The data is 2 s old. `breaks` are in seconds. */
async function stateOf(condition: Condition, gap: ScrapeGap, ...breaks: [number, number?][]) {
  const context = {
    clock: { nowMs: () => nowMs },
    rangeMs: async ({ query = '' }: Condition) => (query.includes('[20s') ? 20_000 : 0),
    comparesTimes: async ({ query = '' }: Condition) => query.includes('offset'),
    dataAgeMs: async () => 2000,
    scrapeGap: async (_: Condition, lastedMs: number) => (lastedMs >= 50_000 ? gap : undefined),
  } as unknown as StageContext;
  const spans = breaks.map(([from, to]) => ({ fromMs: 1000 * from, toMs: to && 1000 * to }));
  const reading = { state: 'broken', value: '1' } as const;
  return (await unlessBlind({ prometheus: 'p', ...condition }, reading, spans, context)).state;
}

const rate = { query: 'sum(rate(puts[20s]))', is: '> 12' };
const quorum = { query: 'sum(has_leader)', is: '>= 2' };

test.for([
  [rate, 75, 80, 'no data'],
  [rate, 76, 80, 'broken'],
  [rate, 10, 36, 'broken'],
  [quorum, 10, 37, 'no data'],
  [quorum, 10, undefined, 'no data'],
  [quorum, 55, 57, 'no data'],
  [quorum, 56, 57, 'broken'],
] as const)(
  'failed scrapes, and %j breaks from %i s to %s s: %s',
  async ([is, from, to, state]) => {
    expect(await stateOf(is, failed, to ? [from, to] : [from])).toBe(state);
  },
);

test('one break that no failed scrape explains is enough', async () => {
  expect(await stateOf(quorum, failed, [39, 40], [70, 80])).toBe('broken');
  expect(await stateOf(quorum, failed, [10, 20], [39, 40])).toBe('broken');
});

test.for([
  [rate.query, rate.is, 'no data'],
  ['puts - puts offset 10s', '> 100', 'no data'],
  [quorum.query, quorum.is, 'broken'],
  ['max(changes(leader_changes[20s]))', '== 0', 'broken'],
  ['sum by (job) (rate(errors[20s]))', '< 1', 'broken'],
  ['1 - rate(served[20s])', '< 0.1', 'no data'],
  ['rate(sum(errors)[20s:1s])', '< 1', 'no data'],
  ['absent_over_time(puts[20s])', '== 0', 'no data'],
] as const)('a restart of Prometheus, and %s %s breaks: %s', async ([query, is, state]) => {
  expect(await stateOf({ query, is }, restart, [45, 60])).toBe(state);
});
