import { expect, test } from 'vitest';
import { findingOf, probes, verdict, type Case } from '../../fixtures/cluster-state.ts';
import type { Activity } from '../../../src/diagnosis/state.ts';

const m2 = (activity: Partial<Activity>) => ({ m2: { activity } });
const slow = { count: 100, p50Ms: 120, p99Ms: 500 };
const stalling = { count: 1000, p50Ms: 5, p99Ms: 1500 };

test.for<Case>([
  ['fast disks', {}, 'passed'],
  ['a slow one', m2({ syncs: slow }), 'failure slow-syncs m2'],
  [
    'a slow one of a learner',
    { m2: { isLearner: true, activity: { syncs: slow } } },
    'warning slow-syncs m2',
  ],
  ['all slow', { all: { activity: { syncs: slow } } }, 'failure most-disks'],
  ['slow syncs of a starved member', m2({ syncs: slow, throttled: 0.9 }), 'unseen explained'],
  ['rare stalls of a follower', m2({ syncs: stalling }), 'warning slow-at-times m2'],
  [
    'rare stalls of the leader',
    { m1: { activity: { syncs: stalling } } },
    'failure slow-at-times m1',
  ],
  ['slow for half of the time', m2({ slowSyncing: 0.5 }), 'warning slow-at-times m2'],
  ['slow only while it answers late', m2({ slowSyncing: 0.3, late: 0.15 }), 'unseen slow-syncs'],
  ['a slow data disk', m2({ commits: slow }), 'failure slow-commits m2'],
  [
    'slow commits everywhere',
    { all: { activity: { commits: { ...slow, p50Ms: 300 } } } },
    'warning most-data-disks',
  ],
  ['one sync that hung', m2({ longestSyncMs: 4096 }), 'failure hung m2'],
  [
    'the same during a pause',
    { m2: { activity: { longestSyncMs: 4096 }, probes: probes([5, 11, 'hung']) } },
    'unseen slow-syncs',
  ],
  [
    'the same while drill stood still',
    { ...m2({ longestSyncMs: 4096 }), watch: { blindMs: 4000 } },
    'unseen slow-syncs',
  ],
  ['a frozen disk', m2({ longestCommitMs: 2048, readsStalled: 0.3 }), 'failure frozen m2'],
  ['waiting reads alone', m2({ readsStalled: 0.3 }), 'unseen waiting-reads'],
  [
    'few writes',
    { all: { activity: { syncs: { count: 3, p50Ms: 120, p99Ms: 120 } } } },
    'unseen few-syncs',
  ],
])('%s', ([, changes, ...expected]) => {
  expect(verdict('slow-disk', changes)).toEqual(expected);
});

test('moves the leadership to a member that does not stall', () => {
  expect(
    findingOf('slow-disk', { m1: { activity: { syncs: slow } }, ...m2({ longestSyncMs: 1024 }) }),
  ).toMatchObject({
    why: 'the disk of m1 is slow: half of its syncs take about 120 ms (others: 5 ms). It is the leader, so every write waits',
    commands: ['etcdctl move-leader m3-id --endpoints m1:2379'],
  });
});
