import { expect, test } from 'vitest';
import type { JudgeInput } from '../../src/checker/input.ts';
import { judgeHistory } from '../../src/checker/judge.ts';
import { keyValue, ok, put, putEvent, stream } from '../fixtures/run-builder.ts';
import { ampleBudget } from './support/budget.ts';

const stateOf = (input: JudgeInput) =>
  judgeHistory(input, ampleBudget()).find(({ property }) => property === 'kv.revision-integrity')
    ?.state;

test.for([
  [2, 3, 'legal'],
  [0, 0, 'illegal'],
  [1, 3, 'illegal'],
  [2, 2, 'illegal'],
  [2, 4, 'illegal'],
] as const)('revision 3 with a read at %i and a put at %i is %s', ([read, written, state]) => {
  const success = [
    { kind: 'range', key: 'a' },
    { kind: 'put', key: 'b', value: 'v' },
  ] as const;
  const results = [
    { kind: 'range', revision: read, kvs: [keyValue('a', 2)], count: 1 },
    { kind: 'put', revision: written },
  ] as const;
  const txn = ok(
    { kind: 'txn', compare: [], success, failure: [] },
    { kind: 'txn', revision: 3, succeeded: true, results },
    { at: 100 },
  );
  expect(stateOf({ operations: [put('a', 2, { at: 10 }), txn], watchRecords: [] })).toBe(state);
});

test.for([
  [1, 'illegal'],
  [2, 'legal'],
] as const)('an event of revision 2 in a response of revision %i is %s', ([revision, state]) => {
  const watchRecords = stream('m1', [putEvent('a', 2)]).map((record) =>
    record.kind === 'events' ? { ...record, revision } : record,
  );
  expect(stateOf({ operations: [put('a', 2, { at: 1 })], watchRecords })).toBe(state);
});
