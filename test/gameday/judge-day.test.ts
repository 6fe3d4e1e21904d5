import { expect, test } from 'vitest';
import type { Day } from '../../src/gameday/day.ts';
import { codeOfDay, judgeDay, withLeftCluster } from '../../src/gameday/judge-day.ts';
import { stageState } from '../../src/gameday/judge-stage.ts';
import { judgeWrites } from '../../src/gameday/judge-writes.ts';
import { withReading } from '../../src/gameday/watch-conditions.ts';

test.for([
  [0, false, 'passed'],
  [0, true, 'passed'],
  [1, false, 'failed'],
  [2, false, 'inconclusive'],
  [3, false, 'inconclusive'],
  [4, false, 'cleanup-failed'],
  [4, true, 'cleanup-failed'],
  [130, true, 'stopped'],
  [130, false, 'inconclusive'],
  [null, false, 'inconclusive'],
] as const)('exit code %j, day stopped: %j is %s', ([code, isStopped, state]) => {
  expect(stageState(code, isStopped)).toBe(state);
});

test('a backup that cannot be taken or is damaged has failed', () => {
  expect(stageState(3, false, true)).toBe('failed');
  expect(stageState(2, false, true)).toBe('inconclusive');
});

const part: Day['hypothesis'][number] = {
  title: 'writes',
  state: 'holds',
  value: '',
  broken: [],
  missing: [],
};

test('records when the hypothesis did not hold, and when nobody knew', () => {
  const states = ['holds', 'broken', 'broken', 'no data', 'holds', 'broken'] as const;
  let shown = part;
  for (const [t, state] of states.entries()) shown = withReading(shown, { state, value: '' }, t);
  expect(shown).toMatchObject({
    state: 'broken',
    broken: [{ fromMs: 1, toMs: 3 }, { fromMs: 5 }],
    missing: [{ fromMs: 3, toMs: 4 }],
  });
});

const stage = (state: Day['stages'][number]['state']) => ({ title: 'Drill kill', state });
const span = [{ fromMs: 1, toMs: 2 }];

test.for([
  [{ stages: [stage('passed')], hypothesis: [part] }, { state: 'passed' }],
  [
    { stages: [stage('failed')], hypothesis: [part] },
    { state: 'failed', reason: 'Drill kill failed' },
  ],
  [
    { stages: [stage('passed')], hypothesis: [{ ...part, broken: span }] },
    { state: 'failed', reason: 'The hypothesis did not hold: writes' },
  ],
  [
    { stages: [stage('inconclusive')], hypothesis: [part] },
    { state: 'inconclusive', reason: 'Drill kill was inconclusive' },
  ],
  [
    { stages: [stage('passed')], hypothesis: [{ ...part, missing: span }] },
    { state: 'inconclusive', reason: 'The hypothesis had no data for a while: writes' },
  ],
  [
    { stages: [stage('passed')], hypothesis: [{ ...part, doubtful: span }] },
    {
      state: 'inconclusive',
      reason: 'The hypothesis did not hold, perhaps only because of a gap in the scrapes: writes',
    },
  ],
  [
    { stages: [stage('planned')], hypothesis: [part] },
    { state: 'inconclusive', reason: 'Drill kill did not end' },
  ],
] as const)('%j is %j', ([{ stages, hypothesis }, end]) => {
  const day = { stages: [...stages], hypothesis: hypothesis.map((one) => structuredClone(one)) };
  expect(judgeDay(day as Day, undefined)).toEqual(end);
  // A failure comes before the stop.
  expect(judgeDay(day as Day, 'Ctrl-C')).toMatchObject(
    end.state === 'failed'
      ? { state: 'failed', reason: `${end.reason}; Ctrl-C` }
      : { state: 'stopped', reason: 'Ctrl-C' },
  );
});

test('a day that somebody stopped says that a fault is left', () => {
  expect(judgeDay({ stages: [stage('cleanup-failed')], hypothesis: [] }, 'Ctrl-C').reason).toBe(
    'Drill kill: something could not be reverted or removed; Ctrl-C',
  );
});

test.for([
  [{ state: 'passed' }, 'failed', 'Left.'],
  [{ state: 'inconclusive', reason: 'No data' }, 'failed', 'No data. Left.'],
  [{ state: 'stopped', reason: 'Ctrl-C' }, 'stopped', 'Ctrl-C. Left.'],
  [{ state: 'not-started', reason: 'It is down.' }, 'not-started', 'It is down. Left.'],
] as const)('a day that is %j and leaves its cluster is %s', ([end, state, reason]) => {
  const day = withLeftCluster(end, 'Left.');
  expect(day).toMatchObject({ state, reason });
  expect(codeOfDay({ ...day, stages: [] })).toBe(4);
});

test.for([
  ['passed', 'passed', 0],
  ['failed', 'failed', 1],
  ['stopped', 'stopped', 1],
  ['inconclusive', 'passed', 2],
  ['running', 'passed', 2],
  ['not-started', 'passed', 3],
  ['failed', 'cleanup-failed', 4],
] as const)('a day that is %s, with a stage that is %s, exits with %d', ([state, second, code]) => {
  expect(codeOfDay({ state, stages: [stage('passed'), stage(second)] })).toBe(code);
});

test.for([[[]], [[{ fromMs: 2500 }]], [[{ fromMs: 2000, toMs: 3000 }]]])(
  'a pause of writes that is over ends with its last write, after %j',
  ([broken = []]) => {
    const reading = judgeWrites([{ lengthMs: 1700, stalledMs: 0, endedMs: 3000 }], 700);
    const shown = withReading({ ...part, broken }, reading, 3900);
    expect(withReading(shown, { state: 'holds', value: '' }, 4900).broken).toEqual([
      { fromMs: 2000, toMs: 3000 },
    ]);
  },
);

test('a pause of writes continues a break that ended when it began', () => {
  const reading = judgeWrites([{ lengthMs: 1700, stalledMs: 0, endedMs: 3000 }], 700);
  const shown = withReading({ ...part, broken: [{ fromMs: 1000, toMs: 2000 }] }, reading, 3900);
  expect(shown.broken).toEqual([{ fromMs: 1000, toMs: 3000 }]);
});
