import { describe, expect, test } from 'vitest';
import { judgeHistory } from '../../src/checker/judge.ts';
import type { PropertyName } from '../../src/checker/result.ts';
import type {
  KeyValue,
  Operation,
  WatchEvent,
  WatchRecord,
  WatchRequest,
} from '../../src/record/history/operation.ts';
import { deleteEvent, keyValue, notOk, ok, put, read, stream } from '../fixtures/run-builder.ts';
import { ampleBudget } from './support/budget.ts';

const [a, b, c, e] = [keyValue('a', 2), keyValue('b', 3), keyValue('c', 5), keyValue('e', 7)];

/**
 * No watches: a delete of unknown outcome made revision 4, and a put of unknown outcome made
 * revision 6.
 */
const history: readonly Operation[] = [
  put('a', 2, { at: 10 }),
  put('b', 3, { at: 20 }),
  notOk('unknown', { kind: 'delete', key: 'a' }, { at: 30, client: 2 }),
  put('c', 5, { at: 40 }),
  notOk('unknown', { kind: 'put', key: 'd', value: 'value-6' }, { at: 50, client: 3 }),
  put('e', 7, { at: 60 }),
];

function readAll(kvs: readonly KeyValue[], at: number, revision?: number): Operation {
  const request = { kind: 'range', key: '\0', end: '\0' } as const;
  return ok(
    revision === undefined ? request : { ...request, revision },
    { kind: 'range', revision: 7, kvs, count: kvs.length },
    { at },
  );
}

function judge(...reads: readonly Operation[]) {
  const results = judgeHistory(
    { operations: [...history, ...reads], watchRecords: [] },
    ampleBudget(),
  );
  return (property: PropertyName) => results.find((result) => result.property === property);
}

const d = { ...keyValue('d', 6), value: 'value-6' };
/** Lacks `c`, which was acknowledged earlier, and `d`, as if nothing had written revision 6. */
const stale = readAll([b, e], 70);
const current = readAll([b, c, d, e], 70);
const rightPast = readAll([b, c], 80, 5);
/** From a member that never applied the delete. */
const wrongPast = readAll([a, b, c], 80, 5);

test('detects a stale read if reads at old revisions are correct', () => {
  expect(judge(stale, rightPast)('kv.linearizable')?.state).toBe('illegal');
});

test('detects both a stale read and a wrong read at an old revision', () => {
  const told = judge(stale, wrongPast);
  expect(told('kv.serializable-snapshot')?.state).toBe('illegal');
  expect(told('kv.linearizable')).toMatchObject({
    state: 'illegal',
    first: { kind: 'state-mismatch' },
  });
});

test('a wrong read at an old revision does not violate linearizability', () => {
  const told = judge(current, wrongPast);
  expect(told('kv.serializable-snapshot')?.state).toBe('illegal');
  expect(told('kv.linearizable')?.state).toBe('legal');
  expect(judge(current, rightPast)('kv.serializable-snapshot')?.state).not.toBe('illegal');
});

test('is unknown for writes after an unexplained revision that the search did not reach', () => {
  const lease = '77';
  const put77 = { kind: 'put', key: 'a', value: 'value-2', lease } as const;
  const operations = [
    ok(put77, { kind: 'put', revision: 2 }, { at: 10 }),
    notOk('unknown', { kind: 'put', key: 'x', value: 'x' }, { at: 20, client: 2 }),
    put('c', 4, { at: 30 }),
    // The revoke was acknowledged, but its key still exists: a violation of the lease property.
    ok({ kind: 'lease-revoke', lease }, { kind: 'lease-revoke', revision: 4 }, { at: 40 }),
    ok(
      { kind: 'range', key: 'a' },
      { kind: 'range', revision: 4, kvs: [{ ...keyValue('a', 2), lease }], count: 1 },
      { at: 50 },
    ),
    notOk('unknown', { kind: 'put', key: 'y', value: 'y' }, { at: 60, client: 3 }),
    put('e', 6, { at: 70 }),
  ];
  const results = judgeHistory({ operations, watchRecords: [] }, ampleBudget());
  expect(results.find(({ property }) => property === 'kv.linearizable')).toMatchObject({
    state: 'unknown',
    reason: 'Writes after revision 4 are unknown',
  });
});

test('takes the cause of a revision from a watch that saw only a part of the keyspace', () => {
  const operations = [
    put('a', 2, { at: 10 }),
    // Either may have made revision 3, the last one.
    notOk('unknown', { kind: 'put', key: 'b', value: 'value-3' }, { at: 20, client: 2 }),
    notOk('unknown', { kind: 'delete', key: 'a' }, { at: 20, client: 3 }),
  ];
  const partial = { stream: 'watch-1', member: 'm1', watchId: '0' } as const;
  const watchRecords = [
    { ...partial, receivedMs: 5, kind: 'created', request: { key: 'a' }, revision: 1, events: [] },
    {
      ...partial,
      receivedMs: 30,
      kind: 'events',
      revision: 3,
      events: [
        { type: 'put', kv: a },
        { type: 'delete', key: 'a', modRevision: 3 },
      ],
    },
  ] as const;
  const results = judgeHistory({ operations, watchRecords }, ampleBudget());
  expect(results.filter(({ state }) => state === 'illegal')).toEqual([]);
});

describe.each(['a', 'b'])('of two writes of unknown outcome, that of %s came first', (first) => {
  const second = first === 'a' ? 'b' : 'a';
  const violated = (operations: readonly Operation[]) =>
    judgeHistory({ operations, watchRecords: [] }, ampleBudget())
      .filter(({ state }) => state === 'illegal')
      .map(({ property }) => property);
  const deletes = [
    put('a', 2, { at: 10 }),
    put('b', 3, { at: 20 }),
    notOk('unknown', { kind: 'delete', key: 'a' }, { at: 30 }),
    notOk('unknown', { kind: 'delete', key: 'b' }, { at: 30 }),
    put('c', 6, { at: 40 }),
  ];
  const gone = { kind: 'range', revision: 4, kvs: [], count: 0 } as const;

  test('as a serializable read shows', () => {
    const lagging = { at: 50, member: 'm2' };
    const [one, other] = [first, second].map((key) => read(key, 4, lagging, true));
    expect(violated([...deletes, one!])).toEqual([]);
    expect(violated([...deletes, one!, other!])).toEqual(['kv.serializable-snapshot']);
  });

  test('as a transaction shows that reads an old revision', () => {
    const success = [{ kind: 'range', key: first, revision: 4 }] as const;
    const past = ok(
      { kind: 'txn', compare: [], success, failure: [] },
      { kind: 'txn', revision: 6, succeeded: true, results: [{ ...gone, revision: 6 }] },
      { at: 50 },
    );
    expect(violated([...deletes, past])).toEqual([]);
  });

  test('as only the revision shows at which its key was created', () => {
    const kv = { ...keyValue(first, first === 'a' ? 4 : 5), createRevision: 2, version: 2 };
    const operations = [
      notOk('unknown', { kind: 'put', key: 'a', value: 'x' }, { at: 10 }),
      notOk('unknown', { kind: 'put', key: 'b', value: 'y' }, { at: 10 }),
      put('a', 4, { at: 20 }),
      put('b', 5, { at: 30 }),
      notOk('unknown', { kind: 'put', key: 'c', value: 'z' }, { at: 40 }),
      ok(
        { kind: 'range', key: first },
        { kind: 'range', revision: 6, kvs: [kv], count: 1 },
        { at: 50 },
      ),
    ];
    expect(violated(operations)).toEqual([]);
  });
});

describe.each(['a', 'b'])(
  'a write of %s of unknown outcome made the unwatched revision 4',
  (key) => {
    const operations = [
      put('a', 2, { at: 10 }),
      put('b', 3, { at: 20 }),
      notOk('unknown', { kind: 'put', key: 'a', value: 'value-4' }, { at: 30 }),
      notOk('unknown', { kind: 'put', key: 'b', value: 'value-4' }, { at: 30 }),
      ok({ kind: 'delete', key: 'a' }, { kind: 'delete', revision: 5, deleted: 1 }, { at: 40 }),
      put('b', 6, { at: 50 }),
    ];
    const violated = (watchRecords: readonly WatchRecord[], ...later: Operation[]) =>
      judgeHistory({ operations: [...operations, ...later], watchRecords }, ampleBudget())
        .filter(({ state }) => state === 'illegal')
        .map(({ property }) => property);
    const watch = (request: WatchRequest, ...events: WatchEvent[]) =>
      stream('m1', events, { progress: 6, at: 60 }).map((record) => ({ ...record, request }));

    test('as a later version shows', () => {
      const withVersion = (version: number) =>
        watch(
          { key: '\0', end: '\0', startRevision: 6 },
          { type: 'put', kv: { ...keyValue('b', 6), createRevision: 3, version } },
        );
      expect(violated(withVersion(key === 'b' ? 3 : 2))).toEqual([]);
      expect(violated(withVersion(4))).toEqual(['watch.reliable']);
    });

    test('as a later previous value shows', () => {
      const prev = key === 'a' ? { ...keyValue('a', 4), createRevision: 2, version: 2 } : a;
      const request = { key: 'a', startRevision: 5, prevKv: true };
      const records = watch(request, { ...deleteEvent('a', 5), prev });
      expect(violated(records)).toEqual([]);
      expect(violated(records, read('b', 6, { at: 70 }))).toEqual(['kv.linearizable']);
    });

    test('as a watch of the other key shows, which received no put', () => {
      const other = { key: key === 'a' ? 'b' : 'a', startRevision: 4, filter: 'nodelete' } as const;
      const last = {
        type: 'put',
        kv: { ...keyValue('b', 6), createRevision: 3, version: 2 },
      } as const;
      expect(violated(watch(other, ...(key === 'a' ? [last] : [])))).toEqual([]);
    });
  },
);

describe('a lease expires at an unwatched revision', () => {
  const leased = (key: string, lease: string, revision: number, ttlSeconds: number) => [
    ok(
      { kind: 'lease-grant', ttlSeconds },
      { kind: 'lease-grant', revision: revision - 1, lease, ttlSeconds },
      { at: revision * 20 },
    ),
    ok(
      { kind: 'put', key, value: key, lease },
      { kind: 'put', revision },
      { at: revision * 20 + 10 },
    ),
  ];
  const expiry = (...last: Operation[]) => {
    const operations = [...leased('a', '1', 2, 60), ...leased('b', '2', 3, 2), ...last];
    return judgeHistory({ operations, watchRecords: [] }, ampleBudget()).find(
      ({ property }) => property === 'lease.no-early-expiry',
    )?.state;
  };

  test('in time, if one of them was due', () => {
    expect(expiry(put('c', 5, { at: 3000 }))).toBe('legal');
  });

  test('in time, even if a later read is wrong', () => {
    expect(expiry(put('c', 5, { at: 3000 }), read('c', 5, { at: 3100 }))).toBe('legal');
  });

  test('early, if none was due, or if the keys of another are gone', () => {
    expect(expiry(put('c', 5, { at: 1000 }))).toBe('illegal');
    expect(expiry(read('a', 4, { at: 3000 }))).toBe('illegal');
  });
});
