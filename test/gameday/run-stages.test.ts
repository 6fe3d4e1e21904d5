import { expect, test } from 'vitest';
import type { Stage } from '../../src/gameday/plan.ts';
import {
  between,
  broken,
  hasLeader,
  holds,
  lost,
  noErrors,
  pending,
  virtualDay,
} from '../fixtures/virtual-day.ts';

const twoFaults = (): Stage[] => [{ fault: 'stop' }, { fault: 'kill' }];

test('a day on which everything holds passes', async () => {
  expect(await virtualDay()).toMatchObject({
    state: 'passed',
    stages: [{ state: 'passed', findings: [], startedMs: 0, endedMs: 10_000 }],
  });
});

test.for([
  [broken, 'this did not hold: has_leader == 1 (0)'],
  [lost, 'this had no data: has_leader == 1 (lost)'],
  [pending, 'this stayed pending: has_leader == 1'],
] as const)('a day does not start while its hypothesis says %j', async ([reading, why]) => {
  expect(await virtualDay({ says: () => reading })).toMatchObject({
    state: 'not-started',
    reason: `Before anything was broken, ${why}`,
    stages: [{ state: 'planned' }],
  });
});

test.for([
  [holds, 'passed', 5000],
  [broken, 'not-started', undefined],
] as const)('a day waits for a pending alert, which then says %j', async ([then, state, atMs]) => {
  const day = await virtualDay({ stopSays: (t) => (t < 5000 ? pending : then) });
  expect([day.state, day.stages[0]?.startedMs]).toEqual([state, atMs]);
});

test.for([0, 3000])('one lost answer at %d ms changes nothing', async (atMs) => {
  const says = between(atMs, atMs + 1, lost);
  expect((await virtualDay({ says, stopSays: says })).state).toBe('passed');
});

test.for([
  [broken, 3000],
  [lost, 4000],
] as const)('a stop condition that says %j at 3 s stops the day', async ([reading, endedMs]) => {
  const day = await virtualDay({ stages: twoFaults(), stopSays: between(3000, Infinity, reading) });
  expect(day).toMatchObject({
    state: 'stopped',
    reason: `Stop condition: no alert Errors (${reading.value})`,
    stages: [{ state: 'stopped', endedMs }, { state: 'planned' }],
  });
});

test('a stage that is stopped while it settles has not passed', async () => {
  const day = await virtualDay({ lag: () => ({ delayMs: 30_000 }), stoppedAtMs: 15_000 });
  expect(day).toMatchObject({
    endedMs: 15_000,
    stages: [{ state: 'stopped', findings: ['stopped'] }],
  });
});

test('a day that is stopped after a failure has failed', async () => {
  const end = () => ({ state: 'failed' }) as const;
  const stages = [{ drill: 'kill' }, { pause: 'Talk' }];
  expect(await virtualDay({ stages, end, stoppedAtMs: 15_000 })).toMatchObject({
    state: 'failed',
    reason: 'Drill kill failed; Ctrl-C',
    stoppedBy: 'Ctrl-C',
  });
});

test('a stage that drill cannot start stops the day', async () => {
  const day = await virtualDay({
    end() {
      throw new Error('spawn ENOMEM');
    },
  });
  expect(day).toMatchObject({
    state: 'stopped',
    stages: [{ state: 'stopped', result: 'The stage could not run: spawn ENOMEM' }],
  });
});

test('a fault that could not be reverted ends the day', async () => {
  const day = await virtualDay({ stages: twoFaults(), end: () => ({ state: 'cleanup-failed' }) });
  expect(day).toMatchObject({
    state: 'failed',
    reason: 'Fault stop on leader: something could not be reverted or removed',
    stages: [{ state: 'cleanup-failed' }, { state: 'planned' }],
  });
});

test.for([
  [broken, 'failed', 'broken'],
  [lost, 'inconclusive', 'no-data'],
] as const)('a hypothesis that says %j for a while makes one stage %s', async (row) => {
  const [reading, state, code] = row;
  expect(
    await virtualDay({ stages: twoFaults(), says: between(3000, 6000, reading) }),
  ).toMatchObject({ state, stages: [{ state, findings: [code] }, { state: 'passed' }] });
});

test('a break that only a look at the whole stage shows fails it', async () => {
  const over = { fromMs: 4000, toMs: 5000 };
  const day = await virtualDay({
    says: (t, { fromMs }) => (t - fromMs >= 10_000 ? { ...broken, over } : holds),
  });
  expect(day).toMatchObject({ state: 'failed', hypothesis: [{ state: 'holds', broken: [over] }] });
});

test('a stage fails if the hypothesis does not hold again within a minute', async () => {
  expect(await virtualDay({ says: between(5000, Infinity, broken) })).toMatchObject({
    endedMs: 71_000,
    stages: [{ state: 'failed', findings: ['not-recovered', 'broken'] }],
  });
});

test('a stage waits for a write, although the pause is within its limit', async () => {
  const day = await virtualDay({
    hypothesis: [{ check: 'writes', maxGap: '30s' }],
    lastWriteMs: (t) => (t < 20_000 ? 5000 : t),
  });
  expect(day).toMatchObject({ state: 'passed', endedMs: 20_000 });
});

test('a stage names its longest pause of writes, not its last', async () => {
  const paused = (pausedMs: number) => ({ ...broken, pausedMs, value: `${pausedMs}` });
  const says = (t: number) => ({ 3000: paused(9000), 6000: paused(3000) })[t] ?? holds;
  const day = await virtualDay({ hypothesis: [{ check: 'writes' }], says });
  expect(day.stages[0]?.result).toBe(
    'The hypothesis did not hold: writes pause for at most 2s (9000).',
  );
});

test.for(['no-answer', 'restart', 'no-rule', 'no-series', 'gap', 'target-down'] as const)(
  'a stage is inconclusive if any condition was blind: %s',
  async (code) => {
    for (const blind of [hasLeader, noErrors])
      expect(
        await virtualDay({ blindness: (condition) => (condition === blind ? code : undefined) }),
      ).toMatchObject({ state: 'inconclusive', stages: [{ findings: [code] }] });
  },
);

test.for([
  ['restart', 'inconclusive', 'doubtful'],
  ['gap', 'inconclusive', 'doubtful'],
  ['no-answer', 'failed', 'broken'],
  ['target-down', 'failed', 'broken'],
] as const)('a break during %s makes the day %s', async ([code, state, kind]) => {
  const blindness = (condition: unknown) => (condition === hasLeader ? code : undefined);
  expect(await virtualDay({ says: between(3000, 6000, broken), blindness })).toMatchObject({
    state,
    stages: [{ state, findings: [kind, code] }],
    hypothesis: [{ [kind]: [{ fromMs: 3000, toMs: 6000 }] }],
  });
});

test('a gap excuses no break of an earlier stage or of another condition', async () => {
  const says = between(3000, 6000, broken);
  const later = await virtualDay({
    stages: twoFaults(),
    says,
    blindness: (_, { fromMs }) => (fromMs > 0 ? 'gap' : undefined),
  });
  const other = await virtualDay({
    says,
    blindness: (each) => (each === noErrors ? 'gap' : undefined),
  });
  for (const day of [later, other]) expect(day.hypothesis[0]?.broken).toHaveLength(1);
  expect([later.state, other.state]).toEqual(['failed', 'failed']);
});

test('a target may stay down after a pause, but not after the last one', async () => {
  const stages = ['Stop one', 'Start it'].map((pause) => ({ pause, for: '10s' }));
  expect((await virtualDay({ stages, blindness: () => 'target-down' })).stages).toMatchObject([
    { state: 'passed' },
    { state: 'inconclusive' },
  ]);
});

test.for([
  ['staging.yaml', { drill: 'kill' }, { fault: 'kill' }, 'skipped'],
  ['staging.yaml', { rehearse: 'x' }, { drill: 'kill' }, 'skipped'],
  ['staging.yaml', { drill: 'kill' }, { backup: 'x' }, 'passed'],
  ['staging.yaml', { drill: 'kill' }, { drill: 'steady-state' }, 'passed'],
  ['staging.yaml', { exercise: 'x' }, { fault: 'kill' }, 'passed'],
  [{ members: 3 }, { drill: 'kill' }, { fault: 'kill' }, 'passed'],
] as const)('on %j, after %j has failed, %j is %s', async ([cluster, first, next, state]) => {
  const end = (stage: Stage) => (stage === first ? ({ state: 'failed' } as const) : {});
  expect(await virtualDay({ cluster, stages: [first, next], end })).toMatchObject({
    state: 'failed',
    stages: [{ state: 'failed' }, { state }],
  });
});
