import { expect, test } from 'vitest';
import { down, findingOf, verdict, type Case } from '../../fixtures/cluster-state.ts';

test.for<Case>([
  ['only voters', {}, 'passed'],
  ['a learner', { m3: { isLearner: true } }, 'warning learner m3'],
  [
    'one that is behind',
    { m3: { isLearner: true, status: { raftIndex: 5 } } },
    'warning behind m3',
  ],
  [
    'one beside wrong data',
    { m3: { isLearner: true }, m1: { data: { differsFrom: ['m2-id'] } } },
    'warning may-have-wrong-data m3',
  ],
  [
    'one that etcd lists as a voter',
    { m3: { isLearner: true, isForgotten: true } },
    'warning forgotten m3',
  ],
  ['one that is down, and must not be promoted', { m3: { ...down, isLearner: true } }],
])('%s', ([, changes, ...expected]) => {
  expect(verdict('learner', changes)).toEqual(expected);
});

test('promotes it through the leader', () => {
  expect(findingOf('learner', { m3: { isLearner: true } })).toMatchObject({
    commands: ['etcdctl member promote m3-id --endpoints m1:2379'],
  });
});
