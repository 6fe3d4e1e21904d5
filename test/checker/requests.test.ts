import { describe, expect, test } from 'vitest';
import { judgeHistory } from '../../src/checker/judge.ts';
import type {
  KeyValue,
  Operation,
  PutRequest,
  RangeRequest,
  Request,
  Result,
  TxnRequest,
  WatchEvent,
  WatchRecord,
} from '../../src/record/history/operation.ts';
import { deleteEvent, keyValue, ok, put, putEvent, stream } from '../fixtures/run-builder.ts';
import { ampleBudget } from './support/budget.ts';

/** Judges one request after `a` was written at revision 2 and `b` at revision 3 and 4. */
function judge(request: Request, result: Result) {
  const lease = { kind: 'lease-grant', ttlSeconds: 60, lease: '7' } as const;
  const granted = { kind: 'lease-grant', revision: 1, lease: '7', ttlSeconds: 60 } as const;
  const leased = { kind: 'put', key: 'a', value: 'value-2', lease: '7' } as const;
  const operations = [
    ok(lease, granted, { at: 1 }),
    ok(leased, { kind: 'put', revision: 2 }, { at: 10 }),
    put('b', 3, { at: 20 }),
    put('b', 4, { at: 30 }),
    ok(request, result, { at: 40 }),
  ];
  const [linearizable] = judgeHistory({ operations, watchRecords: [] }, ampleBudget());
  return linearizable?.state === 'illegal' ? linearizable.first.message : linearizable?.state;
}

const a: KeyValue = { ...keyValue('a', 2), lease: '7' };
const b: KeyValue = { ...keyValue('b', 4), createRevision: 3, version: 2 };

const range = (form: Partial<RangeRequest>, kvs: readonly KeyValue[], count = 2) =>
  judge({ kind: 'range', key: 'a', end: 'z', ...form }, { kind: 'range', revision: 4, kvs, count });

test('previous values', () => {
  const again = { kind: 'put', key: 'b', value: 'new', prevKv: true } as const;
  expect(judge(again, { kind: 'put', revision: 5, prev: b })).toBe('legal');
  expect(judge(again, { kind: 'put', revision: 5 })).toBe(
    'client 1 put b=new (previously nothing) at revision 5, but b was value-4 at revision 4 (version 2, written at revision 4): client 1 had put b=value-4 at revision 4',
  );
  const gone = { kind: 'delete', key: 'a', end: 'z', prevKv: true } as const;
  expect(judge(gone, { kind: 'delete', revision: 5, deleted: 2, prev: [a, b] })).toBe('legal');
  expect(judge(gone, { kind: 'delete', revision: 5, deleted: 2, prev: [a] })).toContain(
    'deleted 2 of [a, z) (previously a=value-2)',
  );
  const unasked = { kind: 'put', key: 'b', value: 'new' } as const;
  expect(judge(unasked, { kind: 'put', revision: 5, prev: b })).toContain('does not fit');
});

test('sorted and limited ranges', () => {
  const sort = { by: 'mod', order: 'descend' } as const;
  expect(range({ sort }, [b, a])).toBe('legal');
  expect(range({ sort }, [a, b])).toContain('does not match the state');
  expect(range({ sort, limit: 1 }, [b])).toBe('legal');
  expect(range({ sort, limit: 1 }, [a])).toContain('does not match the state');
  expect(range({ sort, limit: 1 }, [b], 1)).toContain('does not match the state');
  const byCreation = { by: 'create', order: 'ascend' } as const;
  expect(range({ sort: byCreation }, [a, a])).toContain('does not match the state');
});

test('ranges without values or without keys', () => {
  const bare = [a, b].map((kv) => ({ ...kv, value: '' }));
  expect(range({ keysOnly: true }, bare)).toBe('legal');
  expect(range({ keysOnly: true }, [a, b])).toContain('does not match the state');
  const { lease: _, ...detached } = bare[0]!;
  // etcd 3.7 leaves out the lease.
  expect(range({ keysOnly: true }, [detached, bare[1]!])).toBe('legal');
  expect(range({ keysOnly: true }, [{ ...detached, lease: '8' }, bare[1]!])).not.toBe('legal');
  expect(range({ keysOnly: true }, bare.slice(1))).toContain('b=');
  expect(range({ countOnly: true }, [])).toBe('legal');
  expect(range({ countOnly: true }, [], 3)).toContain('a count of 3 in [a, z)');
});

test('puts that keep the value or the lease', () => {
  const after = (change: Partial<PutRequest>, kv: KeyValue) => {
    const keep = { kind: 'put', key: 'a', value: '', ...change } as const;
    const read = { kind: 'range', key: 'a' } as const;
    const txn = { kind: 'txn', compare: [], success: [keep, read], failure: [] } as const;
    const results = [
      { kind: 'put', revision: 5 },
      { kind: 'range', revision: 5, kvs: [{ ...kv, modRevision: 5, version: 2 }], count: 1 },
    ] as const;
    return judge(txn, { kind: 'txn', revision: 5, succeeded: true, results });
  };
  const { lease: _, ...detached } = a;
  expect(after({ ignoreValue: true }, detached)).toBe('legal');
  expect(after({ ignoreValue: true }, { ...detached, value: '' })).not.toBe('legal');
  expect(after({ ignoreValue: true }, a)).not.toBe('legal');
  expect(after({ value: 'new', ignoreLease: true }, { ...a, value: 'new' })).toBe('legal');
  expect(after({ value: 'new', ignoreLease: true }, { ...detached, value: 'new' })).not.toBe(
    'legal',
  );
  const absent = { kind: 'put', key: 'c', value: '', ignoreValue: true } as const;
  expect(judge(absent, { kind: 'put', revision: 5 })).toContain('c did not exist');
});

test('compares of leases', () => {
  const compare = [{ key: 'a', target: 'lease', is: '=', value: '7' }] as const;
  const txn = {
    kind: 'txn',
    compare,
    success: [{ kind: 'range', key: 'a' }],
    failure: [],
  } as const;
  const results = [{ kind: 'range', revision: 4, kvs: [a], count: 1 }] as const;
  expect(judge(txn, { kind: 'txn', revision: 4, succeeded: true, results })).toBe('legal');
  expect(judge(txn, { kind: 'txn', revision: 4, succeeded: false, results: [] })).toContain(
    'failure branch',
  );
});

test('nested transactions, which take their branch by the state before the first write', () => {
  const inner: TxnRequest = {
    kind: 'txn',
    compare: [{ key: 'c', target: 'version', is: '=', value: 0 }],
    success: [{ kind: 'range', key: 'c' }],
    failure: [],
  };
  const write = { kind: 'put', key: 'c', value: 'new' } as const;
  const outer: TxnRequest = { kind: 'txn', compare: [], success: [write, inner], failure: [] };
  const answer = (succeeded: boolean): Result => {
    const c = { ...keyValue('c', 5), value: 'new' };
    const read = { kind: 'range', revision: 5, kvs: [c], count: 1 } as const;
    const nested = {
      kind: 'txn',
      revision: 5,
      succeeded,
      results: succeeded ? [read] : [],
    } as const;
    const results = [{ kind: 'put', revision: 5 }, nested] as const;
    return { kind: 'txn', revision: 5, succeeded: true, results };
  };
  expect(judge(outer, answer(true))).toBe('legal');
  expect(judge(outer, answer(false))).toContain('a nested transaction');
});

describe('a transaction that changes a key twice', () => {
  const remove = { kind: 'delete', key: 'b', end: '\0' } as const;
  const write = { kind: 'put', key: 'b', value: 'value-3' } as const;
  const resultOf = ({ kind }: typeof remove | typeof write) =>
    kind === 'put' ? { kind, revision: 3 } : { kind, revision: 3, deleted: 1 };
  /** The properties that do not hold, if a watch gets these events after the put of revision 2. */
  function brokenBy(
    success: readonly (typeof remove | typeof write)[],
    events: readonly WatchEvent[],
    ...later: readonly Operation[]
  ): string[] {
    const twice = ok(
      { kind: 'txn', compare: [], success, failure: [] },
      { kind: 'txn', revision: 3, succeeded: true, results: success.map(resultOf) },
      { at: 20 },
    );
    const prevKv = events.some((event) => 'prev' in event);
    const base = { stream: 'w', member: 'm1', watchId: '0', receivedMs: 30 };
    const request = { key: '\0', end: '\0', startRevision: 1, prevKv };
    const watchRecords: WatchRecord[] = [
      { ...base, kind: 'created', request, revision: 1, events: [] },
      { ...base, kind: 'events', revision: 3, events: [putEvent('b', 2), ...events] },
    ];
    const operations = [put('b', 2, { at: 10 }), twice, ...later];
    return judgeHistory({ operations, watchRecords }, ampleBudget())
      .filter(({ state }) => state === 'illegal' || state === 'unknown')
      .map(({ property }) => property);
  }
  const [deleted, created] = [deleteEvent('b', 3), putEvent('b', 3)];
  const prev = keyValue('b', 2);

  test('may delete it and write it again', () => {
    expect(brokenBy([remove, write], [deleted, created])).toEqual([]);
    expect(brokenBy([remove, write], [{ ...deleted, prev }, created])).toEqual([]);
  });

  test('may write it and delete it', () => {
    const kv = { ...keyValue('b', 3), createRevision: 2, version: 2 };
    const events = [{ type: 'put', kv, prev } as const, { ...deleted, prev }];
    expect(brokenBy([write, remove], events)).toEqual([]);
    const withOwnPut = events.with(1, { ...deleted, prev: kv });
    expect(brokenBy([write, remove], withOwnPut)).toEqual(['watch.prevkv']);
  });

  test.for([
    ['without the delete', [created], 'kv.linearizable'],
    ['without the put', [deleted], 'kv.linearizable'],
    ['in the wrong order', [created, deleted], 'watch.ordered'],
    ['with the put twice', [deleted, created, created], 'watch.unique'],
  ] as const)('must not be watched %s', ([, events, property]) => {
    expect(brokenBy([remove, write], events)).toContain(property);
  });

  test('must leave the key that it wrote', () => {
    const empty = { kind: 'range', revision: 3, kvs: [], count: 0, more: false } as const;
    const read = ok({ kind: 'range', key: 'b' }, empty, { at: 40 });
    expect(brokenBy([remove, write], [deleted, created], read)).toContain('kv.linearizable');
  });
});

test('a lease may be written in hexadecimal', () => {
  const leased = { kind: 'put', key: 'c', value: 'new', lease: '0x07' } as const;
  const read = { kind: 'range', key: 'c' } as const;
  const kvs = [{ ...keyValue('c', 5, 'new'), lease: '7' }];
  const results = [
    { kind: 'put', revision: 5 },
    { kind: 'range', revision: 5, kvs, count: 1 },
  ] as const;
  expect(
    judge(
      { kind: 'txn', compare: [], success: [leased, read], failure: [] },
      { kind: 'txn', revision: 5, succeeded: true, results },
    ),
  ).toBe('legal');
});

test('a watch of the empty key gets the events of the lowest key', () => {
  const watchRecords = stream('m1', [putEvent('\0', 2)]).map((record) =>
    record.kind === 'created' ? { ...record, request: { key: '' } } : record,
  );
  const operations = [put('\0', 2, { at: 0 })];
  const results = judgeHistory({ operations, watchRecords }, ampleBudget());
  expect(results.filter(({ state }) => state === 'illegal')).toEqual([]);
});

test('nested transactions may change a key twice, but only if both can be executed', () => {
  const write = { kind: 'put', key: 'b', value: 'value-3' } as const;
  const remove = { kind: 'delete', key: 'b', end: 'c' } as const;
  const txn = (
    success: TxnRequest['success'],
    failure: TxnRequest['failure'] = [],
  ): TxnRequest => ({
    kind: 'txn',
    compare: [],
    success,
    failure,
  });
  const judgeWith = (request: TxnRequest) => {
    const outcome = {
      status: 'unknown',
      error: { code: 4, message: 'deadline exceeded' },
    } as const;
    const operations = [put('b', 2, { at: 10 }), { ...put('b', 3, { at: 20 }), request, outcome }];
    const kv = { ...keyValue('b', 3), createRevision: 2, version: 2 };
    const events = [putEvent('b', 2), { type: 'put', kv } as const, deleteEvent('b', 3)];
    const watchRecords = stream('m1', events, { at: 30 });
    return judgeHistory({ operations, watchRecords }, ampleBudget()).map(({ state }) => state);
  };
  expect(judgeWith(txn([txn([write]), txn([remove])]))).not.toContain('illegal');
  expect(judgeWith(txn([txn([write], [remove])]))).toContain('illegal');
});
