import { expect, test } from 'vitest';
import { findingOf, member, verdict, type Case } from '../../fixtures/cluster-state.ts';

const commandLine = ['--initial-cluster=m1=https://m1:2380,m2=https://m2:2380'];
const restored = { members: [member('m1', { commandLine })] };

test.for<Case>([
  ['three', {}, 'passed'],
  ['two and a learner', { m3: { isLearner: true } }, 'warning even'],
  ['one', { members: [member('m1')] }, 'warning single'],
  ['one that was started as one of two', restored, 'warning restored-alone m1'],
])('%s', ([, changes, ...expected]) => {
  expect(verdict('voters', changes)).toEqual(expected);
});

test('compares with one voter less', () => {
  expect(findingOf('voters', { m3: { isLearner: true } })).toMatchObject({
    why: '2 voters tolerate no failure, like 1',
    remedy: 'Use 3 voters',
  });
});

test('looks at the old cluster first', () => {
  expect(findingOf('voters', restored)).toMatchObject({
    commands: ['drill diagnose --endpoints m2:2379'],
  });
});
