import { expect, test } from 'vitest';
import { findingOf, listed, verdict, type Case } from '../../fixtures/cluster-state.ts';

const added = (url: string, isLearner = false) => ({
  listed: [
    listed('m1'),
    listed('m2'),
    { id: 'new', name: '', peerUrls: [url], clientUrls: [], isLearner },
  ],
});

test.for<Case>([
  ['all have started', {}, 'passed'],
  ['a voter', added('https://m4:2380'), 'failure never-started'],
  ['a learner', added('https://m4:2380', true), 'warning never-started'],
])('%s', ([, changes, ...expected]) => {
  expect(verdict('never-started', changes)).toEqual(expected);
});

test('says how to start it, or remove it', () => {
  expect(findingOf('never-started', added('https://m4:2380'))).toMatchObject({
    remedy: expect.stringContaining(
      '--initial-cluster m1=https://m1:2380,m2=https://m2:2380,NAME=https://m4:2380',
    ),
    commands: ['etcdctl member remove new --endpoints m1:2379'],
  });
});

test('corrects the port for clients', () => {
  expect(findingOf('never-started', added('https://m4:2379'))).toMatchObject({
    commands: ['etcdctl member update new --peer-urls=https://m4:2380 --endpoints m1:2379'],
  });
});
