import { describe, expect, test } from 'vitest';
import type { InitialState } from '../../src/checker/input.ts';
import { judgeHistory } from '../../src/checker/judge.ts';
import type { Compare, KeyValue, Operation } from '../../src/record/history/operation.ts';
import { keyValue, notOk, ok } from '../fixtures/run-builder.ts';
import { ampleBudget } from './support/budget.ts';

const violations = (initial: InitialState, ...operations: Operation[]): string[] =>
  judgeHistory({ operations, watchRecords: [], initial }, ampleBudget()).flatMap((result) =>
    result.state === 'illegal' ? result.first.message : [],
  );

describe.each([
  ['without a bump', 5, 7, 10],
  ['after a large bump', 5, 7, 1e10],
  ['after several bumps', 5, 3e9, 6e9],
  ['after bumps of 32 bits', 2 ** 32 + 5, 2 ** 33 + 5, 2 ** 34],
  ['after two restores by drill', 5, 3.1e12 + 1, 3.2e12 + 1],
])('%s', (_, older, newer, revision) => {
  const [a, b] = [keyValue('a', newer), keyValue('b', older)];
  const initial = { revision, kvs: [a, b] };

  test.each<[Compare, boolean]>([
    [{ key: 'a', target: 'mod', is: '=', value: newer }, true],
    [{ key: 'a', target: 'mod', is: '=', value: older }, false],
    [{ key: 'a', target: 'mod', is: '>', value: newer - 1 }, true],
    [{ key: 'b', target: 'create', is: '<', value: older + 1 }, true],
    [{ key: 'b', target: 'create', is: '>', value: 0 }, true],
    [{ key: 'c', target: 'create', is: '=', value: 0 }, true],
    [{ key: 'c', target: 'create', is: '>', value: -1 }, true],
    [{ key: 'c', target: 'mod', is: '<', value: 1 }, true],
    [{ key: 'a', target: 'mod', is: '<', value: Number.MAX_SAFE_INTEGER }, true],
    [{ key: 'a', target: 'version', is: '<', value: Number.MAX_SAFE_INTEGER }, true],
  ])('%j is %s', (compare, holds) => {
    const request = { kind: 'txn', compare: [compare], success: [], failure: [] } as const;
    const isWrong = (succeeded: boolean): boolean =>
      violations(initial, ok(request, { kind: 'txn', revision, succeeded, results: [] }, { at: 1 }))
        .length > 0;
    expect([isWrong(holds), isWrong(!holds)]).toEqual([false, true]);
  });

  test('keys are sorted by their revisions, and a large limit leaves none out', () => {
    const sort = { by: 'create', order: 'ascend' } as const;
    const request = { kind: 'range', key: 'a', end: 'z', sort, limit: 2 ** 32 + 1 } as const;
    const isWrong = (...kvs: KeyValue[]): boolean =>
      violations(initial, ok(request, { kind: 'range', revision, kvs, count: 2 }, { at: 1 }))
        .length > 0;
    expect([isWrong(b, a), isWrong(a, b)]).toEqual([false, true]);
  });
});

describe('revisions before the history', () => {
  const initial = { revision: 100, kvs: [] };
  const message = 'etcdserver: mvcc: required revision has been compacted';
  const asking = (revision: number) => ({ kind: 'range', key: 'a', revision }) as const;
  const refused = (revision: number) =>
    notOk('failed', asking(revision), { at: 1 }, { code: 11, message });
  const compacted = (revision: number) =>
    ok({ kind: 'compact', revision }, { kind: 'compact', revision: 100 }, { at: 1 });
  const served = (revision: number) =>
    ok(asking(revision), { kind: 'range', revision: 100, kvs: [], count: 0 }, { at: 10 });

  test.each([1, 98, 99])('the one after %d may be served', (revision) => {
    expect(violations(initial, refused(revision), served(revision + 1))).toEqual([]);
    expect(violations(initial, compacted(revision), served(revision))).toEqual([]);
  });

  test.each([1, 98, 99])('%d must stay compacted', (revision) => {
    const found = `client 1 read no a at revision 100 (as of revision ${revision}), although revisions below ${revision + 1} had been compacted`;
    expect(violations(initial, refused(revision), served(revision))).toEqual([found]);
    expect(violations(initial, compacted(revision + 1), served(revision))).toEqual([found]);
  });
});
