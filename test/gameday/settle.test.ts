import { expect, test } from 'vitest';
import type { Stage } from '../../src/gameday/plan.ts';
import {
  between,
  broken,
  hasLeader,
  holds,
  noErrors,
  pending,
  prometheus,
  virtualDay,
} from '../fixtures/virtual-day.ts';

const lagging = { delayMs: 20_000, rangeMs: 60_000 };

test.for([
  ['the delay and the range of the hypothesis', hasLeader, 90_000],
  ['only the delay of a stop condition', noErrors, 30_000],
] as const)('a stage of 10 s settles for %s', async ([, slow, endedMs]) => {
  const day = await virtualDay({ lag: (condition) => (condition === slow ? lagging : {}) });
  expect(day).toMatchObject({ state: 'passed', endedMs });
});

test('what shows while a stage settles fails that stage, not the next', async () => {
  const stages = [{ fault: 'stop' }, { fault: 'kill' }];
  const day = await virtualDay({
    stages,
    lag: () => lagging,
    says: between(80_000, 85_000, broken),
  });
  expect(day.stages).toMatchObject([{ state: 'failed' }, { state: 'passed' }]);
});

const expectAlert = { prometheus, name: 'Down', within: '5s' };

test.for<[Stage, Stage, number]>([
  [{ pause: 'Talk', for: '10s' }, { fault: 'stop' }, 10_000],
  [{ backup: 'x' }, { fault: 'stop' }, 10_000],
  [{ backup: 'x', settle: '5s' }, { fault: 'stop' }, 15_000],
  [{ fault: 'kill', settle: 0 }, { fault: 'stop' }, 10_000],
  [{ drill: 'kill' }, { backup: 'x' }, 90_000],
  [{ pause: 'Stop one', for: '10s' }, { fault: 'stop', expectAlert }, 90_000],
])('after %j, %j begins at %d ms', async ([first, next, startedMs]) => {
  const day = await virtualDay({ stages: [first, next], lag: () => lagging });
  expect(day.stages[1]?.startedMs).toBe(startedMs);
});

test('a stage settles for the range of the alert that the next one expects', async () => {
  const day = await virtualDay({
    stages: [{ fault: 'kill' }, { fault: 'stop', expectAlert }],
    lag: ({ alert }) => (alert === 'Down' ? lagging : {}),
  });
  expect(day.stages[1]?.startedMs).toBe(90_000);
});

test('a range of an hour needs `settle`', async () => {
  const lag = () => ({ rangeMs: 3_600_000 });
  expect((await virtualDay({ lag })).stages).toMatchObject([
    {
      state: 'inconclusive',
      findings: ['unsettled'],
      result:
        'The condition "has_leader == 1" needs 1 h to settle. Set `settle: 1h` in the stage, or less if that is enough.',
    },
  ]);
  expect(await virtualDay({ lag, stages: [{ fault: 'stop', settle: '2m' }] })).toMatchObject({
    state: 'passed',
    endedMs: 130_000,
  });
});

test('a stage is inconclusive if Prometheus does not tell how long it needs', async () => {
  const day = await virtualDay({
    lag() {
      throw new Error('Prometheus answers 503');
    },
  });
  expect(day.stages).toMatchObject([{ state: 'inconclusive', findings: ['no-answer'] }]);
});

test.for([
  ['clears', () => holds, 'passed'],
  ['fires', between(100_000, 102_000, broken), 'failed'],
  ['makes another rule fire one evaluation later', between(115_000, 117_000, broken), 'failed'],
  ['stays pending', () => pending, 'inconclusive'],
] as const)('a stage waits for a pending alert, which %s', async ([, then, state]) => {
  const says = (t: number) => (t < 100_000 ? between(5000, 100_000, pending)(t) : then(t));
  expect((await virtualDay({ says, lag: () => ({ delayMs: 20_000 }) })).state).toBe(state);
});

test('an alert that is still pending after `settle` makes the stage inconclusive', async () => {
  const stages = [{ fault: 'stop', settle: '5s' }];
  expect(await virtualDay({ stages, says: between(5000, 100_000, pending) })).toMatchObject({
    endedMs: 15_000,
    stages: [{ state: 'inconclusive', findings: ['pending'] }],
  });
});
