import { expect, test } from 'vitest';
import { findingOf, verdict, type Case } from '../../fixtures/cluster-state.ts';

const heavy = { sentBytes: 5e9, cores: 0.9, slowRequests: 50 };

test.for<Case>([
  ['light reads', {}, 'passed'],
  ['large reads', { m2: { activity: heavy } }, 'failure large-reads m2'],
  [
    'as many bytes for watches',
    { m2: { activity: { ...heavy, streamedBytes: 5e9 } } },
    'unseen busy',
  ],
  [
    'large reads that only wait for a disk',
    { m2: { activity: { ...heavy, cores: 0.01 } } },
    'passed',
  ],
  [
    'a raised limit for slow requests',
    {
      m2: { activity: { ...heavy, slowRequests: 0 }, commandLine: ['--warning-apply-duration=5s'] },
    },
    'unseen busy',
  ],
])('%s', ([, changes, ...expected]) => {
  expect(verdict('heavy-requests', changes)).toEqual(expected);
});

test('says how much is read', () => {
  expect(findingOf('heavy-requests', { m2: { activity: heavy } })).toMatchObject({
    why: 'clients read too much at once from m2: about 119.2 MiB per second, and etcd counted 50 requests as slow',
  });
});
