import { expect, test } from 'vitest';
import { findingOf, listed, verdict, type Case } from '../../fixtures/cluster-state.ts';

const sharing = { m1: { machine: { host: 'rack1' } }, m2: { machine: { host: 'rack1' } } };

test.for<Case>([
  ['three hosts', {}, 'passed'],
  ['one host in the cluster file', sharing, 'warning shared-host'],
  [
    'one peer address',
    { listed: [listed('m1'), listed('m2', { peerUrls: ['https://m1:2390'] })] },
    'warning shared-host',
  ],
])('%s', ([, changes, ...expected]) => {
  expect(verdict('shared-host', changes)).toEqual(expected);
});

test('names the host', () => {
  expect(findingOf('shared-host', sharing)).toMatchObject({
    why: 'm1 and m2 run on the same host, rack1, and fail with it',
  });
});
