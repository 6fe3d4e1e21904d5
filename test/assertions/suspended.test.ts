import { afterEach, expect, test, vi } from 'vitest';
import { historyAssertion } from '../../src/assertions/history-checks.ts';
import { watchStalls } from '../../src/cluster/stalls.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import { deleteEvent, keyValue, ok, runOf, stream, view } from '../fixtures/run-builder.ts';

afterEach(() => void vi.useRealTimers());

/** What drill records if the time of day jumps, but its own clock does not. */
async function recorded(atMs: number, jumpMs: number): Promise<JournalEvent[]> {
  vi.useFakeTimers();
  const events: JournalEvent[] = [];
  await using _ = watchStalls({
    nowMs: () => performance.now(),
    write: (event) => events.push(event),
  });
  vi.advanceTimersByTime(atMs);
  vi.setSystemTime(Date.now() + jumpMs);
  vi.advanceTimersByTime(1000);
  return events;
}

// A lease of 10 s is granted at 1 s, and gone just after 3 s.
const lease = '7';
const gone = { revision: 3, lease, ttlSeconds: -1, grantedSeconds: 0, keys: [] };
const operations = [
  ok(
    { kind: 'lease-grant', ttlSeconds: 10 },
    { kind: 'lease-grant', revision: 1, lease, ttlSeconds: 10 },
    { at: 1000 },
  ),
  ok({ kind: 'put', key: 'a', value: '1', lease }, { kind: 'put', revision: 2 }, { at: 1100 }),
  ok({ kind: 'lease-timetolive', lease }, { kind: 'lease-timetolive', ...gone }, { at: 3020 }),
];
const attached = { type: 'put', kv: { ...keyValue('a', 2, '1'), lease } } as const;
const watch = stream('m1', [attached, deleteEvent('a', 3)], { at: 3010 });

test.each([
  ['for the rest of its time', 2000, 8000, 'held'],
  ['and notices it only after the expiry', 3005, 60_000, 'held'],
  ['too briefly', 2000, 5000, 'violated'],
  ['before the grant', 500, 60_000, 'violated'],
  ['after the expiry', 4000, 60_000, 'violated'],
])('a lease expires, and drill is suspended %s', async (_, atMs, jumpMs, status) => {
  const events = [view('m1', 'm1', 2, 0), ...(await recorded(atMs, jumpMs))];
  for (const name of ['lease.no-early-expiry', 'lease.time-to-live'] as const)
    expect(historyAssertion(name).judge(runOf({ operations, watch, events })).status).toBe(status);
});

test.each([0, 200, -60_000])('a clock correction of %i ms is not a suspension', async (jumpMs) => {
  expect(await recorded(1000, jumpMs)).toEqual([]);
});
