import { expect, test } from 'vitest';
import type { Condition } from '../../src/gameday/plan.ts';
import type { StageContext } from '../../src/gameday/run-stages.ts';
import type { ScrapeGap } from '../../src/gameday/scrape-gap.ts';
import { unlessBlind } from '../../src/gameday/unless-blind.ts';

const nowMs = 100_000;
/** From 40 s to 50 s, or this many minutes earlier. */
const gapTimes = (minutes = 0) => [
  { fromMs: -60_000 - 60_000 * minutes, toMs: -50_000 - 60_000 * minutes },
];
const restart: ScrapeGap = { kind: 'blind', text: 'restarted', untried: gapTimes() };
const failed: ScrapeGap = { kind: 'job', text: 'no target', unreached: gapTimes() };

type Spans = readonly { readonly fromMs: number; readonly toMs?: number }[];
type Lapsed = Condition & {
  readonly broken?: Spans;
  readonly missing?: Spans;
  readonly doubtful?: Spans;
};

/** The data is 2 s old. Breaks begin at these seconds. */
async function stateOf(given: Lapsed, gap: ScrapeGap, ...seconds: number[]) {
  const { broken, missing, doubtful, ...fields } = given;
  const condition = { prometheus: 'p', ...fields };
  const context = {
    plan: { hypothesis: [condition] },
    day: { hypothesis: [{ broken, missing, doubtful }] },
    lingersMs: async ({ query = '' }: Condition) => (query.includes('[10m') ? 40_000 : 0),
    clock: { nowMs: () => nowMs },
    rangeMs: async ({ query = '' }: Condition) => (query.includes('[20s') ? 20_000 : 0),
    offsetsMs: async ({ query = '' }: Condition) => [
      0,
      60_000 * Number(/offset (\d+)m/.exec(query)?.[1] ?? 0),
    ],
    comparesTimes: async ({ query = '' }: Condition) => query.includes('offset'),
    lagMs: async ({ alert }: Condition) => (alert === undefined ? 2000 : 32_000),
    // It also counts the time since drill last asked.
    dataAgeMs: async () => 300_000,
    scrapeGap: async (_: Condition, lastedMs: number, __: boolean, steps = 200) =>
      (gap.untried ?? gap.unreached)?.some(({ toMs }) => toMs >= -lastedMs) && steps > 200
        ? gap
        : undefined,
  } as unknown as StageContext;
  const beganMs = seconds.map((second) => 1000 * second);
  const reading = { state: 'broken', value: '1' } as const;
  return (await unlessBlind(condition, reading, beganMs, context)).state;
}

const rate = { query: 'sum(rate(puts[20s]))', is: '> 12' };
const quorum = { query: 'sum(has_leader)', is: '>= 2' };

test.for([
  [rate, 75, 'no data'],
  [rate, 76, 'broken'],
  [rate, 36, 'broken'],
  [quorum, 37, 'no data'],
  [quorum, 55, 'no data'],
  [quorum, 56, 'broken'],
  [{ alert: 'NoQuorum' }, 85, 'no data'],
  [{ alert: 'NoQuorum' }, 86, 'broken'],
] as const)('scrapes fail, and %j breaks at %i s: %s', async ([condition, second, state]) => {
  expect(await stateOf(condition, failed, second)).toBe(state);
});

test('one break that no gap explains is enough', async () => {
  expect(await stateOf(quorum, failed, 39, 70)).toBe('broken');
  expect(await stateOf(quorum, failed, 10, 39)).toBe('broken');
  expect(await stateOf(rate, restart, 45, 90)).toBe('broken');
  expect(await stateOf(rate, restart, 45, 70)).toBe('no data');
});

test.for([
  [rate.query, rate.is, 'no data'],
  ['puts - puts offset 10s', '> 100', 'no data'],
  [quorum.query, quorum.is, 'broken'],
  ['max(changes(leader_changes[20s]))', '== 0', 'broken'],
  ['sum by (job) (rate(errors[20s]))', '< 1', 'broken'],
  ['increase(job:changes[20s])', '< 1', 'no data'],
  ['min(min_over_time(has_leader[20s]))', '>= 1', 'broken'],
  ['max_over_time(pending[20s])', '< 1', 'broken'],
  ['max_over_time(has_leader[20s])', '>= 1', 'no data'],
  ['min_over_time(pending[20s])', '< 1', 'no data'],
  ['sum(min_over_time(has_leader[20s]))', '>= 2', 'no data'],
  ['max_over_time(is_leader[20s])', '!= 0', 'no data'],
  ['min_over_time(is_leader[20s])', '!= 1', 'no data'],
  ['1 - rate(served[20s])', '< 0.1', 'no data'],
  ['rate(sum(errors)[20s:1s])', '< 1', 'no data'],
  ['absent_over_time(puts[20s])', '== 0', 'no data'],
] as const)('a restart of Prometheus, and %s %s breaks: %s', async ([query, is, state]) => {
  expect(await stateOf({ query, is }, restart, 45)).toBe(state);
});

test('two separate gaps explain two breaks', async () => {
  const unreached = [...(failed.unreached ?? []), { fromMs: -10_000, toMs: -5000 }];
  expect(await stateOf(quorum, { ...failed, unreached }, 40, 90)).toBe('no data');
});

test.for<[string, Partial<Lapsed>, number, string]>([
  ['began in the gap', { broken: [{ fromMs: 45_000 }] }, 95, 'no data'],
  ['should have ended', { broken: [{ fromMs: 45_000 }] }, 96, 'broken'],
  ['began later', { broken: [{ fromMs: 45_000, toMs: 60_000 }, { fromMs: 70_000 }] }, 70, 'broken'],
  [
    'the stage before excused',
    { missing: [{ fromMs: 45_000, toMs: 70_000 }], broken: [{ fromMs: 70_000 }] },
    70,
    'no data',
  ],
])('a break that may linger for 40 s and %s', async ([, spans, second, state]) => {
  const lowest = { query: 'min_over_time(job:with_leader[10m])', is: '>= 2', ...spans };
  expect(await stateOf(lowest, failed, second)).toBe(state);
});

test('a break lingers up to the very end of its span', async () => {
  const lowest = { query: 'min_over_time(job:with_leader[10m])', is: '>= 2' };
  const broken = [{ fromMs: 45_000, toMs: 80_000 }];
  expect(await stateOf({ ...lowest, broken }, failed, 80)).toBe('no data');
});

test('a restart explains no break that came before it', async () => {
  expect(await stateOf(rate, restart, 36)).toBe('broken');
  expect(await stateOf(rate, restart, 37)).toBe('no data');
});

test.for([
  [5, 0, 'no data'],
  [5, 2, 'broken'],
  [5, 5, 'no data'],
  [5, 6, 'broken'],
  [60, 60, 'no data'],
  [61, 61, 'broken'],
] as const)(
  'a baseline with `offset %im` breaks %i min after a gap: %s',
  async ([offset, minutes, state]) => {
    const ratio = { query: `puts / puts offset ${offset}m`, is: '< 2' };
    expect(await stateOf(ratio, { ...restart, untried: gapTimes(minutes) }, 45)).toBe(state);
    expect(await stateOf(ratio, { ...failed, unreached: gapTimes(minutes) }, 45)).toBe(state);
  },
);

test.for([
  [45, 59_999, 'broken'],
  [45, 60_000, 'no data'],
  [41, 70_000, 'broken'],
] as const)(
  'Prometheus starts empty at 60 s, and a break lasts from %i s to %i ms: %s',
  async ([second, toMs, state]) => {
    const unreached = [{ fromMs: -40_000, toMs: -30_000, leadMs: 15_000 }];
    const broken = [{ fromMs: 1000 * second, toMs }];
    expect(await stateOf({ ...quorum, broken }, { ...restart, unreached }, second)).toBe(state);
  },
);

test('a gap that began long ago is looked for from the beginning of the break', async () => {
  const ongoing = { ...failed, unreached: [{ fromMs: -60_000, toMs: 0 }] };
  expect(await stateOf({ ...quorum, doubtful: [{ fromMs: 41_000 }] }, ongoing, 99)).toBe('no data');
});
