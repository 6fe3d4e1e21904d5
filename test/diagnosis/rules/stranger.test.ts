import { expect, test } from 'vitest';
import { findingOf, verdict, type Case } from '../../fixtures/cluster-state.ts';

test.for<Case>([
  ['only members', {}, 'passed'],
  ['a silent address', { strangers: ['m4:2379'] }, 'warning removed'],
  [
    'a running member that is not listed',
    { unlisted: [{ address: 'm4:2379', id: '4' }] },
    'failure unlisted',
  ],
])('%s', ([, changes, ...expected]) => {
  expect(verdict('stranger', changes)).toEqual(expected);
});

test('adds it again as a learner', () => {
  expect(findingOf('stranger', { strangers: ['m4:2379'] })).toMatchObject({
    commands: ['etcdctl member add NAME --peer-urls=URL --learner --endpoints m1:2379'],
  });
});
