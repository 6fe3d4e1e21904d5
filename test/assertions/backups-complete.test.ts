import { expect, test } from 'vitest';
import { backupsComplete } from '../../src/assertions/backups-complete.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import type { Operation, WatchRecord } from '../../src/record/history/operation.ts';
import { putEvent, runOf, stream } from '../fixtures/run-builder.ts';

const { judge } = backupsComplete();

type Row = readonly [key: string, value: string, modRevision: number];

/** A backup of m2, started 2 s into the run. */
const backup = (revision: number, rows: readonly Row[]): JournalEvent => ({
  type: 'observation',
  t: 3000,
  name: 'backup',
  member: 'm2',
  data: { beganMs: 2000, revision, contents: JSON.stringify(rows) },
});
const refused: JournalEvent = {
  type: 'observation',
  t: 4000,
  name: 'backup-refused',
  member: 'm3',
  data: { beganMs: 3500, reason: 'm3 lags' },
};

const put = (key: string, value: string, revision: number, returnedMs: number): Operation => ({
  client: 1,
  member: 'm1',
  invokedMs: returnedMs - 10,
  returnedMs,
  request: { kind: 'put', key, value },
  outcome: { status: 'ok', result: { kind: 'put', revision } },
});
/**
 * a = 1 at revision 2 and b = 2 at revision 3, both before the backup; a = 3 at revision 4, after
 * it started.
 */
const operations = [put('a', '1', 2, 1000), put('b', '2', 3, 1500), put('a', '3', 4, 2500)];
const watch: WatchRecord[] = [
  {
    stream: 's1',
    member: 'm1',
    receivedMs: 10,
    kind: 'created',
    request: { key: '\0', end: '\0', startRevision: 1 },
    watchId: '0',
    revision: 1,
    events: [],
  },
  {
    stream: 's1',
    member: 'm1',
    receivedMs: 2600,
    kind: 'events',
    watchId: '0',
    revision: 4,
    events: operations.map(({ request, outcome }) => {
      if (request.kind !== 'put' || outcome.status !== 'ok') throw new Error('not a put');
      const { revision } = outcome.result;
      const { key, value } = request;
      return {
        type: 'put',
        kv: { key, value, createRevision: 2, modRevision: revision, version: 1 },
      };
    }),
  },
];
const whole: Row[] = [
  ['a', '1', 2],
  ['b', '2', 3],
];

test('passes if the backup has every earlier acknowledged write, as seen by the watchers', () => {
  const events = [backup(3, whole), refused];
  expect(judge(runOf({ events, operations, watch }))).toMatchObject({
    status: 'held',
    summary: '1 backup complete, 2 keys compared; 1 refused',
    counts: { backups: 1, refused: 1, keys: 2 },
  });
});

test('passes if the backup includes writes made after it started', () => {
  const rows: Row[] = [
    ['a', '3', 4],
    ['b', '2', 3],
  ];
  const events = [backup(4, rows)];
  expect(judge(runOf({ events, operations, watch }))).toMatchObject({ status: 'held' });
});

test('fails if the backup ends before an acknowledged write', () => {
  const events = [backup(2, [['a', '1', 2]])];
  expect(judge(runOf({ events, operations, watch }))).toMatchObject({
    status: 'violated',
    summary:
      '1 write acknowledged before the backup of m2 started is missing from it (revision 2), such as put #1 of client 1 (key "b", acknowledged at revision 3 by m1)',
    violations: [{ operations: [1] }],
  });
});

test.each<[string, Row[], string]>([
  [
    'a value differs',
    [
      ['a', 'X', 2],
      ['b', '2', 3],
    ],
    'Watchers last saw a put of "a" = "1" at revision 2, but the backup of m2 (revision 3) has another value from revision 2',
  ],
  [
    'a key is missing',
    [['a', '1', 2]],
    'Watchers last saw a put of "b" = "2" at revision 3, but the backup of m2 (revision 3) has no such key',
  ],
  [
    'there is an extra key',
    [...whole, ['c', '9', 3]],
    'The backup of m2 (revision 3) has key "c" from revision 3, but no watcher saw that write',
  ],
])('fails if %s', (_what, rows, why) => {
  // oxfmt-ignore
  const verdict = judge(runOf({ events: [backup(3, rows)], operations, watch }));
  expect(verdict).toMatchObject({ status: 'violated', violations: [{}] });
  expect(verdict.summary).toContain(why);
});

test('is inconclusive if no watcher saw every revision up to the backup', () => {
  expect(judge(runOf({ events: [backup(3, whole)], operations }))).toMatchObject({
    status: 'inconclusive',
    summary:
      'The backup of m2 (revision 3) cannot be checked: no watcher saw every revision up to it',
  });
});

test('is inconclusive if every backup was refused', () => {
  const events = [refused, { ...refused, t: 5000 }];
  expect(judge(runOf({ events, operations, watch }))).toMatchObject({
    status: 'inconclusive',
    summary: 'Every backup was refused (2 tried)',
    counts: { backups: 0, refused: 2, keys: 0 },
  });
});

test('is skipped if no backup was requested', () => {
  expect(judge(runOf({ operations, watch }))).toMatchObject({
    status: 'not-exercised',
    summary: 'No backup was taken',
  });
});

test('ignores what another drill calls a backup', () => {
  const other: JournalEvent = {
    type: 'observation',
    t: 3000,
    name: 'backup',
    data: { beganMs: 2000, revision: 3, contents: 'nightly.db' },
  };
  expect(judge(runOf({ events: [other] })).status).toBe('not-exercised');
});

test('compares a backup with the cluster that it is from, after a restore', () => {
  const kept = { key: 'a', value: '1', createRevision: 2, modRevision: 2, version: 1 };
  const restored = {
    kind: 'restore',
    startedMs: 3000,
    restoredRevision: 2,
    state: () => [kept],
  } as const;
  const later: JournalEvent = {
    type: 'observation',
    t: 6000,
    name: 'backup',
    member: 'm2',
    data: {
      beganMs: 5000,
      revision: 3,
      contents: [
        ['a', '1', 2],
        ['c', '9', 3],
      ],
    },
  };
  const written = { key: 'c', value: '9', createRevision: 3, modRevision: 3, version: 1 };
  const seen = stream('m1', [{ type: 'put', kv: written }], { from: 3, at: 3100 });
  const judged = (data: JournalEvent) =>
    judge(
      runOf({
        events: [data],
        operations: [...operations, put('c', '9', 3, 4000)],
        watch: [...watch, ...seen],
        epochStarts: [restored],
      }),
    );
  expect(judged(later)).toMatchObject({ status: 'held', counts: { backups: 1, keys: 2 } });
  expect(judged(backup(2, [['a', '1', 2]])).status).toBe('violated');
});

test('compares only the keys of drill if API servers write, too', () => {
  const statusOf = (...rows: Row[]) => {
    const { events, history } = runOf({
      events: [backup(3, [['/registry/a', 'x', 2], ...rows])],
      operations: [put('drill/a', '1', 3, 1000)],
      watch: stream('m1', [putEvent('drill/a', 3, '1')]),
    });
    const began = { kind: 'shared', startedMs: 0, restoredRevision: 1, state: () => [] } as const;
    return judge({ events, history: { ...history, began } }).status;
  };
  expect(statusOf(['drill/a', '1', 3])).toBe('held');
  expect(statusOf()).toBe('violated');
});

test('is inconclusive if the only backup was saved without its contents', () => {
  const saved = { type: 'observation', t: 3000, name: 'backup-saved', data: {} } as const;
  for (const events of [[saved], [refused, saved]])
    expect(judge(runOf({ events, operations, watch }))).toMatchObject({
      status: 'inconclusive',
      summary: '`saveBackup` does not record what a backup holds. Take one with `backUp`',
    });
  const checked = backup(2, [['a', '1', 2]]);
  const early = operations.slice(0, 1);
  expect(judge(runOf({ events: [saved, checked], operations: early, watch }))).toMatchObject({
    status: 'held',
    summary: expect.stringContaining('Not checked: 1 taken with `saveBackup`') as string,
  });
});
