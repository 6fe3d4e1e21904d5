import { expect, test } from 'vitest';
import { judgeHistory } from '../../src/checker/judge.ts';
import type { KeyValue, TxnOp, TxnOpResult } from '../../src/record/history/operation.ts';
import { keyValue, ok, put } from '../fixtures/run-builder.ts';
import { ampleBudget } from './support/budget.ts';

const local = { kind: 'range', key: 'a', serializable: true } as const;
const found = (...kvs: KeyValue[]): TxnOpResult[] => [
  { kind: 'range', revision: 2, kvs, count: kvs.length },
];
const right = found(keyValue('a', 2));

/** What is violated if `member` answers a transaction at revision 2, after m1 has acknowledged revision 3. */
function violated(member: string, success: TxnOp[], results: TxnOpResult[], failure: TxnOp[] = []) {
  const operations = [
    put('a', 2, { at: 10 }),
    put('b', 3, { at: 20 }),
    ok(
      { kind: 'txn', compare: [], success, failure },
      { kind: 'txn', revision: 2, succeeded: true, results },
      { at: 30, member },
    ),
  ];
  return judgeHistory({ operations, watchRecords: [] }, ampleBudget())
    .filter(({ state, property }) => state === 'illegal' && property !== 'kv.revision-integrity')
    .map(({ property }) => property);
}

test('a transaction of serializable reads may be stale, and so may one that only compares', () => {
  expect(violated('m2', [local], right)).toEqual([]);
  expect(violated('m2', [], [])).toEqual([]);
  expect(violated('m1', [], [])).toEqual(['kv.serializable-monotonic']);
});

test('it must match its revision, and its member must not go back', () => {
  expect(violated('m2', [local], found())).toEqual(['kv.serializable-snapshot']);
  expect(violated('m1', [local], right)).toEqual(['kv.serializable-monotonic']);
});

test.each<TxnOp>([
  { kind: 'range', key: 'a' },
  { kind: 'delete', key: 'a' },
  { kind: 'txn', compare: [], success: [local], failure: [] },
])('it must not be stale with a $kind in the other branch', (other) => {
  expect(violated('m2', [local], right, [other])).toEqual(['kv.linearizable']);
});

test('one that only compares must take the branch that fits its revision', () => {
  const compare = [{ key: 'a', target: 'mod', is: '=', value: 2 }] as const;
  const answer = { kind: 'txn', revision: 2, succeeded: false, results: [] } as const;
  const asked = ok({ kind: 'txn', compare, success: [], failure: [] }, answer, { at: 30 });
  const operations = [put('a', 2, { at: 10 }), asked];
  expect(judgeHistory({ operations, watchRecords: [] }, ampleBudget())).toContainEqual(
    expect.objectContaining({ property: 'kv.serializable-snapshot', state: 'illegal' }),
  );
});
