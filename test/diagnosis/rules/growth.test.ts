import { expect, test } from 'vitest';
import {
  agoMs,
  findingOf,
  kubernetes,
  minuteMs,
  verdict,
  type Case,
  type ClusterChanges,
  type MemberChanges,
} from '../../fixtures/cluster-state.ts';

/** By this many MiB in 40 s, with a quota of 2 GiB. */
const growing = (mebibytes: number, all: MemberChanges = {}): ClusterChanges => ({
  all: { ...all, activity: { grownBytes: mebibytes * 2 ** 20, ...all.activity } },
});
const never = { metrics: { compactedAtMs: 0, compactedRevision: -1 } };
const retention = (value: string, mode = 'periodic') => ({
  machine: { settings: { 'auto-compaction-retention': value, 'auto-compaction-mode': mode } },
});

test.for<Case>([
  ['no growth', {}, 'passed'],
  ['a few pages', growing(0.05), 'passed'],
  ['full in a day, and never compacted', growing(1, never), 'failure fills-up m1'],
  ['full in three days', growing(0.3, never), 'warning fills-up m1'],
  [
    'full in a day, shortly after a start',
    growing(1, { metrics: { ...never.metrics, startedAtMs: agoMs(minuteMs) } }),
    'warning fills-up m1',
  ],
  [
    'full in a day, unless a variable sets a retention',
    growing(1, { ...never, machine: { unseen: 'no `--on`' } }),
    'warning fills-up m1',
  ],
  ['a burst', growing(1, { ...never, activity: { slowestGrowth: 0 } }), 'unseen uneven-growth'],
  ['a retention that fits', growing(1, retention('1h')), 'passed'],
  [
    'a retention that keeps more than the quota',
    growing(50, retention('1h')),
    'failure fills-up m1',
  ],
  [
    'a retention that etcd has not followed',
    growing(1, { ...never, ...retention('1m') }),
    'failure fills-up m1',
  ],
  ['a retention of revisions that fits', growing(1, retention('1000', 'revision')), 'passed'],
  ['compactions by a client', growing(1), 'unseen next-compaction'],
  ['compactions by API servers', { ...growing(1), ...kubernetes }, 'passed'],
  [
    'API servers that have not compacted yet',
    {
      ...growing(300, { metrics: { ...never.metrics, startedAtMs: agoMs(9 * minuteMs) } }),
      ...kubernetes,
    },
    'warning fills-up m1',
  ],
  [
    'new keys in spite of compactions',
    growing(1, { ...retention('1h'), activity: { newKeys: 0.9 } }),
    'warning gains-keys m1',
  ],
  [
    'new leases in spite of compactions',
    growing(1, { ...retention('1h'), activity: { newLeases: 10_000 } }),
    'warning gains-leases m1',
  ],
  [
    'some new keys',
    growing(1, { ...retention('1h'), activity: { newKeys: 0.1 } }),
    'unseen lasting-growth',
  ],
  ['a compaction meanwhile', growing(-1), 'unseen freed-pages'],
  [
    'full in a day, although a compaction came meanwhile',
    growing(1, { ...retention('1m'), activity: { hasCompacted: true } }),
    'unseen lasting-growth',
  ],
  [
    'a compaction that may have hidden most of the growth',
    growing(0.3, { ...retention('1h'), activity: { hasCompacted: true } }),
    'unseen freed-pages',
  ],
  [
    'a retention that fits only if the keys, which drill may not read, are small',
    {
      ...growing(6, { ...retention('1h'), status: { dbSizeBytes: 2 ** 30, inUseBytes: 2 ** 30 } }),
      prefixes: { unseen: 'permission denied' },
    },
    'unseen next-compaction',
  ],
])('%s', ([, changes, ...expected]) => {
  expect(verdict('growth', changes)).toEqual(expected);
});

test('states the forecast and its assumption', () => {
  expect(findingOf('growth', growing(1, never))).toMatchObject({
    why: 'the database of m1 may reach its quota in about 23 hours: it grows by 25.6 KiB per second. This assumes that clients go on like this, and that no client compacts it before',
  });
});
