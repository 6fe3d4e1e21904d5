import { expect, test } from 'vitest';
import { fsyncTimes } from '../../../src/assertions/evidence/fsync-times.ts';
import type { JournalEvent } from '../../../src/record/journal/events.ts';
import { runOf } from '../../fixtures/run-builder.ts';

const bucket = (le: string): string => `etcd_disk_wal_fsync_duration_seconds_bucket{le="${le}"}`;

/** Cumulative counts: syncs within 1 ms, within 2 ms, and all. */
const sample = (t: number, oneMs: number, twoMs: number, all: number): JournalEvent => ({
  type: 'metrics',
  t,
  member: 'm1',
  values: { [bucket('0.001')]: oneMs, [bucket('0.002')]: twoMs, [bucket('+Inf')]: all },
});

test.each([
  ['fewer', 1200],
  ['more', 1000],
])('counts all syncs of a restarted member if it reports %s than before', (_, before) => {
  const run = runOf({ events: [sample(1000, 0, 1000, before), sample(5000, 900, 1100, 1101)] });
  expect(fsyncTimes(run, 'm1', { startMs: 0, endMs: 6000 })).toMatchObject({
    syncs: 1101,
    p99Ms: expect.closeTo(1 + (1101 * 0.99 - 900) / 200, 6) as number,
  });
});

test('counts only new syncs of a member that kept running', () => {
  const run = runOf({ events: [sample(1000, 100, 1000, 1000), sample(5000, 200, 1100, 1100)] });
  expect(fsyncTimes(run, 'm1', { startMs: 0, endMs: 6000 })).toMatchObject({ syncs: 100 });
});
