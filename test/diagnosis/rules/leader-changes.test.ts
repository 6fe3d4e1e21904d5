import { expect, test } from 'vitest';
import { findingOf, verdict, type Case } from '../../fixtures/cluster-state.ts';

const changed = (leaderChanges: number) => ({ activity: { leaderChanges } });

test.for<Case>([
  ['none', {}, 'passed'],
  ['one', { all: changed(1) }, 'passed'],
  ['three', { all: changed(3) }, 'failure elections'],
  ['three on one member alone', { m2: changed(3) }, 'passed'],
  ['three within one term', { all: changed(3), watch: { terms: 0 } }, 'passed'],
  ['three during a rolling restart', { all: { ...changed(3), restarted: true } }, 'passed'],
  [
    'three that a starved member explains',
    { all: changed(3), m2: { activity: { throttled: 0.9 } } },
  ],
])('%s', ([, changes, ...expected]) => {
  expect(verdict('leader-changes', changes)).toEqual(expected);
});

test('counts them', () => {
  expect(findingOf('leader-changes', { all: changed(3) })).toMatchObject({
    why: 'the leader changed 3 times in 40 s, and writes wait during each election',
  });
});
