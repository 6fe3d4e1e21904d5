import { expect, test } from 'vitest';
import { judgeHistory } from '../../src/checker/judge.ts';
import { put, putEvent, stream } from '../fixtures/run-builder.ts';
import { ampleBudget } from './support/budget.ts';

test.for([
  ['b', Infinity, 'unknown'],
  ['b', 20_000, 'legal'],
  ['b', undefined, 'legal'],
  ['a', Infinity, 'legal'],
] as const)('a watch of %s that is open until %s and got only `a` is %s', ([key, ms, state]) => {
  const operations = [
    put('a', 2, { at: 10 }),
    put('b', 3, { at: 20 }),
    put('c', 4, { at: 21_000 }),
  ];
  const watchRecords = stream('m1', [putEvent('a', 2)]).map((record) =>
    record.kind === 'created' ? { ...record, request: { key: 'a', end: `${key}~` } } : record,
  );
  const openUntilMs = ms === undefined ? {} : { 'm1-1': ms };
  const results = judgeHistory({ operations, watchRecords, openUntilMs }, ampleBudget());
  expect(results.find(({ property }) => property === 'watch.reliable')?.state).toBe(state);
});
