import { expect, test } from 'vitest';
import type { Condition } from '../../src/gameday/plan.ts';
import type { StageContext } from '../../src/gameday/run-stages.ts';
import { watchHypothesis } from '../../src/gameday/watch-conditions.ts';

test.for([
  [5000, []],
  [22_000, [{ state: 'no data', value: 'there was no answer for 22 s', title: 'no alert Down' }]],
] as const)('an alert that was not asked for during %i ms', async ([stalledMs, lapses]) => {
  const ended = new AbortController();
  let nowMs = 0;
  const context = {
    plan: { hypothesis: [{ prometheus: 'http://p', alert: 'Down' }] },
    day: { hypothesis: [] },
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

test.for([
  [{ alert: 'Down' }, 'max_over_time(ALERTS{alertname="Down",alertstate="firing"}[9s])', 'firing'],
  [{ query: 'sum(up)', is: '>= 3' }, 'min_over_time((sum(up)\n)[9s:1s])', '2'],
] as const)('asks what %j was during a short stall', async ([condition, past, value]) => {
  const ended = new AbortController();
  let nowMs = 0;
  const context = {
    plan: { hypothesis: [{ prometheus: 'http://p', ...condition }] },
    day: { hypothesis: [] },
    read: async ({ query }: Condition) => ({
      state: query === past ? 'broken' : 'holds',
      value: '2',
    }),
    clock: {
      nowMs: () => nowMs,
      async sleep() {
        nowMs += 9500;
        ended.abort();
      },
    },
  } as unknown as StageContext;
  expect(await watchHypothesis(context, ended.signal, 0)).toMatchObject([
    { state: 'broken', value },
  ]);
});
