import { expect, test } from 'vitest';
import { verdict, type Case } from '../../fixtures/cluster-state.ts';

test.for<Case>([
  ['none', {}, 'passed'],
  ['a brief one', { m2: { activity: { defragmentations: 1, defragmentedMs: 200 } } }, 'passed'],
  [
    'a long one',
    { m2: { activity: { defragmentations: 1, defragmentedMs: 1000 } } },
    'failure defragmented m2',
  ],
  ['one under way', { m2: { activity: { defragmentations: 1 } } }, 'failure defragmented m2'],
])('%s', ([, changes, ...expected]) => {
  expect(verdict('defragmentation', changes)).toEqual(expected);
});
