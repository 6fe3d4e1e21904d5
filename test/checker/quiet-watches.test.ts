import { expect, test } from 'vitest';
import { propertiesOf } from '../../src/assertions/evidence/properties.ts';
import { judgeHistory } from '../../src/checker/judge.ts';
import type { WatchRecord } from '../../src/record/history/operation.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import { put, putEvent, runOf, stream } from '../fixtures/run-builder.ts';
import { ampleBudget } from './support/budget.ts';

const operations = [put('a', 2, { at: 10 }), put('b', 3, { at: 20 }), put('c', 4, { at: 21_000 })];

/** A watch from `a` to `last` that got only the event of `a`. */
const watchTo = (last: string): WatchRecord[] =>
  stream('m1', [putEvent('a', 2)]).map((record) =>
    record.kind === 'created' ? { ...record, request: { key: 'a', end: `${last}~` } } : record,
  );

function stateOf(watchRecords: readonly WatchRecord[], untilMs: number | undefined) {
  const openUntilMs = untilMs === undefined ? {} : { 'm1-1': untilMs };
  const results = judgeHistory({ operations, watchRecords, openUntilMs }, ampleBudget());
  return results.find(({ property }) => property === 'watch.reliable')?.state;
}

test.for([
  ['b', Infinity, 'unknown'],
  ['b', 20_000, 'legal'],
  ['b', undefined, 'legal'],
  ['a', Infinity, 'legal'],
] as const)('a quiet watch up to %s that is open until %s is %s', ([last, untilMs, state]) =>
  expect(stateOf(watchTo(last), untilMs)).toBe(state),
);

test('a watch that etcd canceled may be quiet', () => {
  const records = watchTo('b');
  const canceled = { ...records[1]!, kind: 'canceled', events: [] } as const;
  expect(stateOf([...records, canceled], Infinity)).toBe('legal');
});

test.for([
  [[true], 'unknown'],
  [[true, false], 'legal'],
] as const)('the journal tells for how long a watch was open: %j', ([changes, state]) => {
  const events = changes.map((isOpen, t): JournalEvent => {
    return { type: 'observation', t, name: 'watch-stream', data: { stream: 'm1-1', isOpen } };
  });
  const results = propertiesOf(runOf({ events, operations, watch: watchTo('b') }));
  expect(results.find(({ property }) => property === 'watch.reliable')?.state).toBe(state);
});
