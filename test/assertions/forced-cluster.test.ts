import { expect, test } from 'vitest';
import { durable } from '../../src/assertions/durable.ts';
import { objectsKept } from '../../src/assertions/objects-kept.ts';
import type { EpochStart } from '../../src/record/history/epoch.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import { apiServer, objectWrite, storedObjects } from '../fixtures/objects.ts';
import { deleteEvent, finalRead, keyValue, put, runOf, stream } from '../fixtures/run-builder.ts';

/** Revisions 2 to 8 each put a key. Those of 2 and 3 share a lease, and that of 4 has its own. */
const written = ['77', '77', '88', '0', '0', '0', '0'].map((lease, index) => ({
  ...keyValue(`k/${index + 2}`, index + 2),
  lease,
}));

function runKeeping(
  revisions: number[],
  restoredRevision: number,
  watchedTo = 8,
  kind: EpochStart['kind'] = 'force-new-cluster',
  events: JournalEvent[] = [],
) {
  const kept = written.filter(({ modRevision }) => revisions.includes(modRevision));
  const puts = written.map(({ key, modRevision }) =>
    put(key, modRevision, { at: modRevision * 10 }),
  );
  const watched = written.filter(({ modRevision }) => modRevision <= watchedTo);
  return runOf({
    events,
    operations: [...puts, finalRead(kept, restoredRevision)],
    watch: stream(
      'm1',
      watched.map((kv) => ({ type: 'put', kv })),
    ),
    epochStarts: [{ kind, startedMs: 1000, restoredRevision, state: () => kept }],
  });
}

const { judge } = durable({ allowedLoss: 'after-restore' });

test.each([
  ['one lease', runKeeping([4, 5, 6], 7)],
  ['two leases', runKeeping([5, 6], 8)],
  ['leases, after the last watch event', runKeeping([5, 6], 8, 5)],
])(
  'writes that the survivor lacked count as RPO if their revisions were reused by %s',
  (_, run) => {
    expect(judge(run)).toMatchObject({ status: 'held', counts: { lost: 0, leftBehind: 2 } });
    expect(durable().judge(run).summary).toBe('2 acknowledged writes were lost');
  },
);

test.each([
  ['no lease ended', runKeeping([2, 3, 4, 5, 6], 7)],
  ['too few leases ended', runKeeping([4, 5, 6], 8)],
  ['the lease still has a key', runKeeping([3, 4, 5, 6], 7)],
  ['a later write was kept', runKeeping([4, 5, 7], 7)],
  ['the survivor had its revision', runKeeping([4, 6], 7)],
  ['a backup was restored', runKeeping([4, 5, 6], 7, 8, 'restore')],
])('a missing write is lost if %s', (_, run) => {
  expect(judge(run).status).toBe('violated');
});

test.for([
  [[4, 5, 6], 'held'],
  [[2, 3, 4, 5, 6], 'violated'],
] as const)('an object at the last revision is missing, and %j were kept: %s', ([kept, status]) => {
  const writes = [
    objectWrite('create', 'a', 50, { revision: 5 }),
    objectWrite('create', 'b', 70, { revision: 7 }),
  ];
  const events = [apiServer('m1', { a: 5 }, { writes }), storedObjects({ a: 5 })];
  expect(objectsKept().judge(runKeeping([...kept], 7, 8, undefined, events)).status).toBe(status);
});

test.for([
  [[4, 5, 6], 'held'],
  [[2, 3, 4, 5, 6], 'violated'],
] as const)(
  'a second survivor of the first cluster kept %j at revision 7: %s',
  ([kept, status]) => {
    const run = runKeeping([...kept], 7);
    const starts = run.history.epochStarts ?? [];
    const epochStarts = starts.flatMap((start) => [
      { ...start, startedMs: 500, restoredRevision: 5, state: () => written.slice(0, 4) },
      { ...start, takenMs: 400 },
    ]);
    expect(judge({ ...run, history: { ...run.history, epochStarts } }).status).toBe(status);
  },
);

test.for([
  ['the survivor had the delete', [4, 5, 6, 8], 9, 'violated'],
  ['the survivor lacked the delete', [4, 5, 6, 7, 8], 9, 'held'],
  ['one more revision follows', [4, 5, 6, 8], 10, 'held'],
] as const)(
  'the keys of a lease are missing, revision 9 deleted another key, and %s',
  ([, kept, revision, status]) => {
    const run = runKeeping([...kept], revision);
    const puts = written.map((kv) => ({ type: 'put', kv }) as const);
    const watchRecords = () =>
      stream('m1', [...puts, deleteEvent('k/7', 9), deleteEvent('k/8', 10)]);
    expect(judge({ ...run, history: { ...run.history, watchRecords } }).status).toBe(status);
  },
);
