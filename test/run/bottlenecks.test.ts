import { expect, test } from 'vitest';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import { bottlenecksIn } from '../../src/run/bottlenecks.ts';
import { runOf, three } from '../fixtures/run-builder.ts';

/** After `t` ms a member has synced 100 times, each within this bucket. */
const synced = (member: string, t: number, upToSeconds: number): JournalEvent => {
  const counts = [0.008, 0.128, Infinity].map((le): [string, number] => [
    `etcd_disk_wal_fsync_duration_seconds_bucket{le="${le === Infinity ? '+Inf' : le}"}`,
    le >= upToSeconds ? t / 10 : 0,
  ]);
  return { type: 'metrics', t, member, values: Object.fromEntries(counts) };
};

test('names the disk that was slow before the fault', () => {
  const events = (slow: string): JournalEvent[] =>
    three.flatMap((member) =>
      [0, 1000, 2000].map((t) => synced(member, t, member === slow ? 0.128 : 0.008)),
    );
  expect(bottlenecksIn(runOf({ events: events('m2') }))).toEqual([
    'During the run, the disk of m2 is slow: half of its syncs take about 68 ms (others: 4 ms).',
  ]);
  expect(bottlenecksIn(runOf({ events: events('none') }))).toEqual([]);
  // One reading tells nothing about the syncs after it.
  const once = events('m3').filter(({ t }, index) => index < 6 || t === 0);
  expect(bottlenecksIn(runOf({ events: once }))).toEqual([]);
});
