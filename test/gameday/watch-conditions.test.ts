import { expect, test } from 'vitest';
import type { Reading } from '../../src/gameday/conditions.ts';
import type { Condition } from '../../src/gameday/plan.ts';
import type { StageContext } from '../../src/gameday/run-stages.ts';
import { watchHypothesis, watchStopConditions } from '../../src/gameday/watch-conditions.ts';

test.for([
  [5000, []],
  [22_000, [{ state: 'no data', value: 'there was no answer for 22 s', title: 'no alert Down' }]],
] as const)('an alert that was not asked for during %i ms', async ([stalledMs, lapses]) => {
  const ended = new AbortController();
  let nowMs = 0;
  const context = {
    plan: { hypothesis: [{ prometheus: 'http://p', alert: 'Down' }] },
    day: { hypothesis: [] },
    stop: new AbortController(),
    read: async () => ({ state: 'holds', value: 'silent' }),
    clock: {
      nowMs: () => nowMs,
      async sleep() {
        nowMs += stalledMs;
        ended.abort();
      },
    },
  } as unknown as StageContext;
  expect(await watchHypothesis(context, ended.signal, 0)).toEqual(lapses);
});

/** Every answer is "holds", except the one to the query `past`. */
function stalling(plan: object, past: string, answer: Reading, stalledMs = 9500) {
  const [ended, stop] = [new AbortController(), new AbortController()];
  let nowMs = 0;
  const context = {
    plan: { hypothesis: [], stopConditions: [], ...plan },
    day: { hypothesis: [] },
    stop,
    rangeMs: async () => 0,
    lagMs: async () => 0,
    lingersMs: async () => 0,
    offsetsMs: async () => [0],
    comparesTimes: async () => false,
    dataAgeMs: async () => 0,
    scrapeGap: async () => undefined,
    read: async ({ query }: Condition) =>
      query === past ? answer : { state: 'holds', value: '3' },
    clock: {
      nowMs: () => nowMs,
      async sleep() {
        if (!ended.signal.aborted) nowMs += stalledMs;
        ended.abort();
      },
    },
  } as unknown as StageContext;
  return { context, signal: ended.signal };
}

const down = { prometheus: 'http://p', alert: 'Down' };
const wasDown = 'max_over_time(ALERTS{alertname="Down",alertstate="firing"}[9s]) or vector(0)';
const allUp = { prometheus: 'http://p', query: 'sum(up)', is: '>= 3' };
const leastUp = 'min_over_time((sum(up)\n)[9s:1s])';

test.for([
  [down, wasDown, 'broken', 'firing'],
  [allUp, leastUp, 'broken', '2'],
  [allUp, leastUp, 'no data', 'there was no answer for 9.5 s'],
] as const)('asks what %j was during a short stall', async ([condition, past, state, value]) => {
  const { context, signal } = stalling({ hypothesis: [condition] }, past, { state, value: '2' });
  expect(await watchHypothesis(context, signal, 0)).toMatchObject([{ state, value }]);
});

test.for([
  ['broken', true],
  ['holds', false],
] as const)('a stop condition that %s during a stall stops the day: %s', async ([state, stops]) => {
  const { context, signal } = stalling({ stopConditions: [down] }, wasDown, { state, value: '1' });
  await watchStopConditions(context, signal);
  expect(context.stop.signal.aborted).toBe(stops);
});

test('the time for looking back is no time without an answer, and is looked at, too', async () => {
  const ranges: string[] = [];
  const ended = new AbortController();
  let nowMs = 0;
  const context = {
    plan: { hypothesis: [down] },
    day: { hypothesis: [] },
    async read({ query = '' }) {
      ranges.push(...(/\[\d+s\]/.exec(query) ?? []));
      nowMs += 8000;
      if (nowMs > 40_000) ended.abort();
      return { state: 'holds', value: 'silent' };
    },
    clock: { nowMs: () => nowMs, sleep: async () => undefined },
  } as unknown as StageContext;
  expect(await watchHypothesis(context, ended.signal, 0)).toEqual([]);
  expect(ranges.slice(0, 2)).toEqual(['[8s]', '[16s]']);
});

test.for([
  ['broken', 1],
  ['holds', 0],
  ['no data', 0],
] as const)(
  'a last look at the whole stage finds what no answer showed: %s',
  async ([state, lapses]) => {
    const past = leastUp.replace('9s', '2s');
    const { context, signal } = stalling(
      { hypothesis: [allUp] },
      past,
      { state, value: '2' },
      2000,
    );
    expect(await watchHypothesis(context, signal, 0)).toHaveLength(lapses);
  },
);

test('a hidden sample is dated when it ended, not when it was found', async () => {
  const [ended, hypothesis] = [new AbortController(), [{ broken: [], missing: [] }]];
  let nowMs = 0;
  const context = {
    plan: { hypothesis: [allUp] },
    day: { hypothesis },
    stop: new AbortController(),
    rangeMs: async () => 0,
    lagMs: async () => 0,
    lingersMs: async () => 0,
    offsetsMs: async () => [0],
    comparesTimes: async () => false,
    dataAgeMs: async () => 0,
    scrapeGap: async () => undefined,
    async read({ query = '' }: Condition) {
      const [, seconds = 0] = /\[(\d+)s/.exec(query) ?? [];
      return { state: Number(seconds) > 56 ? 'broken' : 'holds', value: '' };
    },
    clock: {
      nowMs: () => nowMs,
      async sleep() {
        nowMs += 1000;
        if (nowMs === 64_000) ended.abort();
      },
    },
  } as unknown as StageContext;
  await watchHypothesis(context, ended.signal, 0);
  expect(hypothesis[0]?.broken).toEqual([{ fromMs: 7000, toMs: 8000 }]);
});

test('a stage names its longest pause of writes, not its last', async () => {
  const { context, signal } = stalling({ hypothesis: [{ check: 'writes' }] }, '', {} as Reading);
  const pauses = [9000, 2100, 2200];
  const read = async () => ({ state: 'broken', value: '', pausedMs: pauses.shift() }) as const;
  const lapses = await watchHypothesis({ ...context, read } as StageContext, signal, 0);
  expect({ lapses, pauses }).toMatchObject({ lapses: [{ pausedMs: 9000 }], pauses: [] });
});

test('the time without an answer is shown from the last one', async () => {
  const { context, signal } = stalling(
    { hypothesis: [down] },
    '',
    { state: 'holds', value: '' },
    22_000,
  );
  context.day.hypothesis.push({
    title: 'Down',
    state: 'holds',
    value: '',
    broken: [],
    missing: [],
  });
  await watchHypothesis(context, signal, 0);
  expect(context.day.hypothesis[0]?.missing).toEqual([{ fromMs: 0, toMs: 22_000 }]);
});

test.for([
  [2000, []],
  [9500, [{ state: 'no data' }]],
] as const)(
  'does not look back with `@ end()`, after %i ms without an answer',
  async ([ms, lapses]) => {
    const query = 'sum(up @ end()) - sum(up)';
    const past = `min_over_time((${query}\n)[${Math.floor(ms / 1000)}s:1s])`;
    const { context, signal } = stalling(
      { hypothesis: [{ ...allUp, query }] },
      past,
      { state: 'broken', value: '1' },
      ms,
    );
    expect(await watchHypothesis(context, signal, 0)).toMatchObject(lapses);
  },
);

test.for([
  [20_000, 'blind', 'no data'],
  [20_000, 'some', 'broken'],
  [0, 'blind', 'broken'],
] as const)('a range of %i ms with a gap of the kind %s: %s', async ([keptMs, kind, state]) => {
  const { context, signal } = stalling(
    { hypothesis: [allUp] },
    allUp.query,
    { state: 'broken', value: '2' },
    1000,
  );
  const untried = kind === 'blind' ? [{ fromMs: -Infinity, toMs: 0 }] : [];
  const scrapeGap = async (_: Condition, lastedMs: number) =>
    lastedMs >= keptMs + 5000 ? { kind, text: 'restarted', untried } : undefined;
  context.day.hypothesis.push({ title: 'up', state: 'holds', value: '', broken: [], missing: [] });
  const asked = { rangeMs: async () => keptMs, lagMs: async () => 5000, scrapeGap };
  expect(await watchHypothesis({ ...context, ...asked }, signal, 0)).toMatchObject([{ state }]);
  const [spans, none] = [[{ fromMs: 0 }], []];
  expect(context.day.hypothesis[0]).toMatchObject(
    state === 'broken'
      ? { broken: spans, missing: none }
      : { broken: none, missing: none, doubtful: spans },
  );
});

test.for([
  [5000, 'no data'],
  [50_000, 'broken'],
] as const)('a break of %i ms from one gap to another: %s', async ([lastsMs, state]) => {
  const quorum = { prometheus: 'http://p', query: 'max(has_leader)', is: '>= 1' };
  const broken = { state: 'broken', value: '0' } as const;
  const { context, signal } = stalling({ hypothesis: [quorum] }, quorum.query, broken, lastsMs);
  const nowMs = () => context.clock.nowMs();
  const scrapeGap: StageContext['scrapeGap'] = async () => ({
    kind: 'job',
    text: 'no target',
    unreached: [
      { fromMs: -nowMs(), toMs: 3000 - nowMs() },
      { fromMs: -12_000, toMs: 0 },
    ],
  });
  context.day.hypothesis.push({ title: 'up', state: 'holds', value: '', broken: [], missing: [] });
  expect(await watchHypothesis({ ...context, scrapeGap }, signal, 0)).toMatchObject([{ state }]);
});
