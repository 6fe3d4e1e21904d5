import { expect, test } from 'vitest';
import { covers, eventLog } from '../../../src/assertions/evidence/event-log.ts';
import type { Operation, WatchRecord } from '../../../src/record/history/operation.ts';
import { ok, putEvent, stream } from '../../fixtures/run-builder.ts';

const logOf = (watch: readonly WatchRecord[], isShared = false, operations: Operation[] = []) =>
  eventLog({ watchRecords: () => watch, operations: () => operations, isShared });

test('merges the streams of all members, with each event once', () => {
  const log = logOf([
    ...stream('m1', [putEvent('a', 2), putEvent('b', 3)]),
    ...stream('m2', [putEvent('a', 2), putEvent('b', 3), putEvent('c', 4)]),
  ]);
  expect([...log.events]).toEqual([
    [2, [putEvent('a', 2)]],
    [3, [putEvent('b', 3)]],
    [4, [putEvent('c', 4)]],
  ]);
  expect(log.covered).toEqual([{ from: 1, through: 4 }]);
  expect(log.contradictions).toEqual([]);
});

test('overlapping streams cover a range, separate ones leave a gap', () => {
  const first = stream('m1', [putEvent('a', 2)], { progress: 5 });
  const second = stream('m2', [putEvent('b', 6), putEvent('b', 8)], { from: 6 });
  const third = stream('m3', [putEvent('c', 12)], { from: 12 });
  const log = logOf([...third, ...first, ...second]);
  expect(log.covered).toEqual([
    { from: 1, through: 8 },
    { from: 12, through: 12 },
  ]);
  expect([covers(log, 8), covers(log, 9), covers(log, 12)]).toEqual([true, false, true]);
});

test('a first revision without an event is covered only where others write, too', () => {
  const watch = stream('m1', [putEvent('a', 8)], { from: 6 });
  expect(logOf(watch, true).covered).toEqual([{ from: 6, through: 8 }]);
  expect(logOf(watch).covered).toEqual([{ from: 7, through: 8 }]);
});

test.each([true, false])(
  'a first revision lacks an acknowledged deletion; shared: %s',
  (isShared) => {
    const deleted = [
      ok({ kind: 'delete', key: 'b' }, { kind: 'delete', revision: 6, deleted: 1 }, { at: 1 }),
    ];
    for (const events of [[putEvent('a', 8)], [putEvent('a', 6), putEvent('a', 8)]]) {
      const watch = stream('m1', events, { from: 6 });
      expect(logOf(watch, isShared, deleted).covered).toEqual([{ from: 7, through: 8 }]);
      const earlier = stream('m2', events, { from: 1 });
      expect(covers(logOf([...watch, ...earlier], isShared, deleted), 6)).toBe(true);
    }
  },
);

test('a stream of some keys covers no revision', () => {
  const partial = stream('m1', [putEvent('a', 2)]).map((record) =>
    record.kind === 'created' ? { ...record, request: { key: 'a' } } : record,
  );
  expect(logOf(partial).covered).toEqual([]);
});

test('a stream without a start revision begins after its creation', () => {
  const now = stream('m1', [putEvent('a', 8), putEvent('a', 9)]).map((record) =>
    record.kind === 'created'
      ? { ...record, revision: 7, request: { key: '\0', end: '\0' } }
      : record,
  );
  expect(logOf(now).covered).toEqual([{ from: 8, through: 9 }]);
});

test('an incomplete response does not cover its last revision', () => {
  const cut = stream('m1', [putEvent('a', 2), putEvent('b', 3)]).map((record) =>
    record.kind === 'events' ? { ...record, fragment: true } : record,
  );
  expect(logOf(cut).covered).toEqual([{ from: 1, through: 2 }]);
});

test('progress covers nothing if the watch is then canceled before its first event', () => {
  const records = stream('m1', [], { progress: 5 });
  const canceled = { ...records.at(-1)!, kind: 'canceled', compactRevision: 4 } as const;
  expect(covers(logOf(records), 3)).toBe(true);
  expect(covers(logOf([...records, canceled]), 3)).toBe(false);
});
