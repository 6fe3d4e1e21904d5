import { expect, test } from 'vitest';
import { deadline } from '../../src/facts/deadline.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import { fault } from '../assertions/support/cases.ts';
import { onlyLinks, runOf } from '../fixtures/run-builder.ts';

const cut = (...times: [number, number]) => fault('cut', times, { cut: onlyLinks([]) });
const lossy = (...times: [number, number]) => fault('drop', times, { lossy: onlyLinks([]) });

/** A wait from 10 s to 20 s. */
test.for<[string, JournalEvent[], number, string, number]>([
  ['exactly the limit is in time', [], 10_000, 'in-time', 10_000],
  ['more is late', [], 9999, 'late', 10_000],
  ['time without a quorum does not count', cut(5000, 16_000), 4000, 'in-time', 4000],
  ['unknown time is never late', lossy(5000, 15_900), 4000, 'unknown', 10_000],
  ['but the rest may be', lossy(5000, 15_900), 3999, 'late', 10_000],
  ['and both together may be in time', lossy(5000, 15_900), 10_000, 'in-time', 10_000],
  [
    'a loss of the quorum for an election timeout restarts the clock',
    cut(14_000, 15_000),
    5000,
    'in-time',
    5000,
  ],
  ['a shorter one may or may not', cut(14_100, 15_000), 5000, 'unknown', 9100],
])('%s', ([, events, limitMs, status, mostMs]) => {
  const wait = { startMs: 10_000, endMs: 20_000 };
  expect(deadline(runOf({ events }), wait, limitMs)).toMatchObject({ status, mostMs });
});
