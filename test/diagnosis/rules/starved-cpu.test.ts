import { expect, test } from 'vitest';
import { findingOf, verdict, type Case } from '../../fixtures/cluster-state.ts';
import type { Activity } from '../../../src/diagnosis/state.ts';

const m2 = (activity: Partial<Activity>) => ({ m2: { activity } });
const late = { count: 100, p50Ms: 120, p99Ms: 500 };

test.for<Case>([
  ['quick answers', {}, 'passed'],
  ['a CPU limit', m2({ throttled: 0.6 }), 'failure throttled m2'],
  ['late answers', m2({ answers: late }), 'failure late m2'],
  ['often late answers', m2({ late: 0.4 }), 'failure late m2'],
  ['late answers over a longer way', m2({ answers: late, wayMs: 30 }), 'unseen late-answers'],
  ['late answers of all', { all: { activity: { answers: late } } }, 'unseen late-answers'],
  ['stalls', m2({ stalled: 0.4 }), 'failure stalls m2'],
  ['stalls of all', { all: { activity: { stalled: 0.4 } } }, 'unseen late-answers'],
  [
    'late answers during a defragmentation',
    m2({ answers: late, defragmentations: 1 }),
    'unseen explained',
  ],
])('%s', ([, changes, ...expected]) => {
  expect(verdict('starved-cpu', changes)).toEqual(expected);
});

test('says how often the limit stops it', () => {
  expect(findingOf('starved-cpu', m2({ throttled: 0.6 }))).toMatchObject({
    why: 'm2 lacks CPU time: its limit stops it in 60% of all time slices',
  });
});
