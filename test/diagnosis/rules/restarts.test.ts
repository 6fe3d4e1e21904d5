import { expect, test } from 'vitest';
import { down, findingOf, probes, verdict, type Case } from '../../fixtures/cluster-state.ts';

const twice = { restarted: true, probes: probes([5, 6, 'refused'], [20, 21, 'refused']) };

test.for<Case>([
  ['none', {}, 'passed'],
  ['one too quick for the probes', { m2: { restarted: true } }, 'warning restarted m2'],
  ['two', { m2: twice }, 'failure restarted m2'],
  ['two of a learner', { m2: { ...twice, isLearner: true } }, 'warning restarted m2'],
  ['refusals of a tunnel', { m2: { ...twice, restarted: false } }, 'passed'],
  [
    'refusals without metrics',
    { m2: { ...twice, restarted: { unseen: 'none' } } },
    'failure restarted m2',
    'unseen restarted',
  ],
  ['a member that stays down', { m2: down }, 'unseen status'],
])('%s', ([, changes, ...expected]) => {
  expect(verdict('restarts', changes)).toEqual(expected);
});

test('counts them', () => {
  expect(findingOf('restarts', { m2: twice })).toMatchObject({
    why: 'm2 restarted 2 times while drill watched',
  });
});
