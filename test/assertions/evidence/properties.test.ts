import { expect, test } from 'vitest';
import { historyAssertion } from '../../../src/assertions/history-checks.ts';
import type { JournalEvent } from '../../../src/record/journal/events.ts';
import {
  faultEvents,
  keyValue,
  load,
  membersDown,
  membership,
  memberState,
  ok,
  put,
  putEvent,
  runOf,
  stream,
} from '../../fixtures/run-builder.ts';

/** A serializable read of `k`, which the write at `revision` was the last to change. */
const readAt = (revision: number, at: number) =>
  ok(
    { kind: 'range', key: 'k', serializable: true },
    {
      kind: 'range',
      revision,
      count: 1,
      kvs: [{ ...keyValue('k', revision), createRevision: 2, version: revision - 1 }],
    },
    { at, member: 'm2' },
  );
const judged = (...events: JournalEvent[]) =>
  historyAssertion('kv.serializable-monotonic').judge(
    runOf({
      events,
      operations: [
        put('k', 2, { at: 1000 }),
        put('k', 3, { at: 2000 }),
        readAt(3, 3000),
        readAt(2, 5000),
      ],
    }),
  );

test('serializable reads may go back when a member exits, and its owner starts it again', () => {
  expect(judged().status).toBe('violated');
  const exit = memberState('m2', 'exited', 4000);
  expect(judged(exit, memberState('m2', 'running', 4500)).status).not.toBe('violated');
});

test('no watch is expected on a member of an external cluster that has never started', () => {
  const watch = stream('m1', [putEvent('k', 2)]).map((record) => ({ ...record, stream: 'm1#1' }));
  const run = runOf({
    members: ['m1'],
    events: [membership('8e9e', 'voter', 0)],
    operations: [put('k', 2, { at: 1000 })],
    watch,
  });
  const began = { kind: 'shared', startedMs: 0, restoredRevision: 1, state: () => [] } as const;
  const { judge } = historyAssertion('watch.reliable');
  expect(judge(run)).toMatchObject({
    status: 'inconclusive',
    summary: expect.stringContaining('on 8e9e') as string,
  });
  expect(judge({ ...run, history: { ...run.history, began } }).status).toBe('held');
});

test.for([
  ['stopped', 'held'],
  ['exited', 'inconclusive'],
] as const)('without a watch on a member that a fault has left %s: %s', ([state, status]) => {
  const watch = stream('m1', [putEvent('k', 2)]).map((record) => ({ ...record, stream: 'm1#1' }));
  const events = [
    ...load({ endMs: 15_000 }),
    ...faultEvents({ cut: membersDown(['m2']) }),
    memberState('m2', state, 9990),
  ];
  const operations = [put('k', 2, { at: 1000 })];
  const run = runOf({ members: ['m1', 'm2'], events, operations, watch });
  expect(historyAssertion('watch.reliable').judge(run).status).toBe(status);
});
