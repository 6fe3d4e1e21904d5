import { expect, test } from 'vitest';
import { access } from '../../src/assertions/access.ts';
import type { RecordedEpochStart } from '../../src/record/history/epoch.ts';
import type { Operation, Request, WatchRecord } from '../../src/record/history/operation.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import { notOk, ok, runOf } from '../fixtures/run-builder.ts';

const grants = {
  reader: [{ type: 'read', key: 'a' }],
  writer: [{ type: 'write', key: 'b', end: 'd' }],
  nobody: 'anonymous',
};
const users = Object.entries(grants).map(([user, permissions]): JournalEvent => ({
  type: 'observation',
  t: 0,
  name: 'user',
  data: { user, permissions },
}));

let clock = 0;
const when = () => ({ at: (clock += 10) });
const revision = 5;
const put = (key: string, others: object = {}): Request => ({
  kind: 'put',
  key,
  value: 'v',
  ...others,
});
const txn = (...success: Request[]): Request =>
  ({ kind: 'txn', compare: [], success, failure: [] }) as Request;

/** The same results for all: only their kind matters. */
const executed = (user: string, request: Request): Operation => ({
  ...ok(request, resultOf(request) as never, when()),
  user,
});
const resultOf = (request: Request): object => {
  if (request.kind !== 'txn')
    return { kind: request.kind, revision, kvs: [], count: 0, deleted: 0 };
  return { kind: 'txn', revision, succeeded: true, results: request.success.map(resultOf) };
};
const refused = (user: string, request: Request): Operation => ({
  ...notOk('failed', request, when()),
  outcome: { status: 'failed', error: { code: 7, message: 'etcdserver: permission denied' } },
  user,
});
const call = (user: string, needs: string, error?: string): JournalEvent => ({
  type: 'observation',
  t: 1,
  name: 'call',
  member: 'm1',
  data: { user, call: 'member list', needs, ...(error !== undefined && { error }) },
});

/** One request that was allowed and one that was not, both answered correctly. */
const right = [executed('writer', put('b')), refused('writer', put('a'))];
const judged = (
  operations: readonly Operation[],
  others: {
    events?: readonly JournalEvent[];
    watch?: readonly WatchRecord[];
    epochStarts?: readonly RecordedEpochStart[];
    version?: string;
  } = {},
) => {
  const { events = [], watch = [], epochStarts = [], version = '3.6.16' } = others;
  const run = runOf({
    epochStarts,
    operations: [...right, ...operations],
    events: [...users, ...events],
    watch,
  });
  const versions = run.events.map((event) =>
    event.type === 'cluster.started'
      ? { ...event, members: event.members.map((member) => ({ ...member, version })) }
      : event,
  );
  return access().judge({ ...run, events: versions });
};

test('accepts what is granted, and refusals of the rest', () => {
  expect(judged([executed('reader', { kind: 'range', key: 'a' })])).toMatchObject({
    status: 'held',
    counts: { executed: 2, refused: 1 },
    summary: '3 users: 2 requests executed and 1 refused, as granted',
  });
});

test.each<[string, Request, string]>([
  ['a write without permission', put('d'), 'who may not write d'],
  [
    'the previous value of a key that may only be written',
    put('b', { prevKv: true }),
    'who may not read b',
  ],
  [
    'a range that is granted in part',
    { kind: 'delete', key: 'b', end: 'e' },
    'who may not write [b, e)',
  ],
  [
    'a read to the end',
    { kind: 'range', key: 'b', end: '\0' },
    'who may not read every key from b on',
  ],
  ['a transaction', txn(put('a')), 'who may not write a in a transaction'],
  ['a nested transaction', txn(txn(put('a'))), 'who may not write a in a nested transaction'],
  ['a compaction', { kind: 'compact', revision: 1 }, 'which requires the role root'],
])('rejects %s', (_name, request, message) => {
  expect(judged([executed('writer', request)])).toMatchObject({
    status: 'violated',
    summary: `m1 executed a ${request.kind} for writer, ${message}`,
  });
});

test('rejects a refusal of what is granted', () => {
  expect(judged([refused('writer', put('c'))])).toMatchObject({
    status: 'violated',
    summary: 'm1 refused a put to writer, whose role grants it',
  });
});

test('a request without a user is refused, too', () => {
  const unnamed = refused('nobody', put('b'));
  const outcome = {
    status: 'failed',
    error: { code: 3, message: 'etcdserver: user name is empty' },
  } as const;
  expect(judged([{ ...unnamed, outcome }])).toMatchObject({
    status: 'held',
    counts: { executed: 1, refused: 2 },
  });
  expect(judged([{ ...unnamed, user: 'writer', outcome }])).toMatchObject({
    status: 'violated',
    summary: 'm1 refused a put to writer, whose role grants it',
  });
});

test('judges nothing after the start of an epoch with an unknown state, and says so', () => {
  const late = executed('writer', put('a'));
  const epoch = {
    kind: 'restore',
    startedMs: late.invokedMs - 1,
    restoredRevision: 1,
    state: () => [],
  } as const;
  expect(judged([late], { epochStarts: [epoch] })).toMatchObject({ status: 'violated' });
  const unknown = { ...epoch, unknownBecause: 'no member answered' };
  expect(judged([late], { epochStarts: [unknown] })).toMatchObject({
    status: 'inconclusive',
    summary: expect.stringMatching(/^Requests after .* the keys of the new cluster are unknown$/),
  });
});

test('follows which keys are attached to a lease', () => {
  const revoke: Request = { kind: 'lease-revoke', lease: '7' };
  const attach = executed('reader', put('a', { lease: '7' }));
  const ofRoot: Operation = { ...attach, user: 'root' };
  expect(judged([ofRoot, executed('writer', revoke)])).toMatchObject({
    summary: 'm1 executed a lease-revoke for writer, who may not write the keys of lease 7',
  });
  // The key is attached to another lease meanwhile.
  const moved: Operation = { ...executed('reader', put('a', { lease: '8' })), user: 'root' };
  expect(judged([ofRoot, moved, executed('writer', revoke)])).toMatchObject({ status: 'held' });
  // Nobody knows whether the key was attached.
  const perhaps: Operation = {
    ...notOk('unknown', put('a', { lease: '9' }), when()),
    user: 'root',
  };
  const both = { ...revoke, lease: '9' } as Request;
  expect(judged([perhaps, executed('writer', both)])).toMatchObject({ status: 'held' });
  expect(judged([perhaps, refused('writer', both)])).toMatchObject({ status: 'held' });
});

test.each([
  ['a', 'held'],
  ['z', 'violated'],
])('a lease of key a is revoked after the scenario has deleted key %s: %s', (key, status) => {
  const operations = [
    executed('root', put('a', { lease: '7' })),
    ok({ kind: 'delete', key }, { kind: 'delete', revision, deleted: 1 }, when()),
    executed('writer', { kind: 'lease-revoke', lease: '7' }),
  ];
  expect(judged(operations)).toMatchObject({ status });
});

test('a key that is attached again after such a deletion is certain', () => {
  const operations = [
    executed('root', put('a', { lease: '7' })),
    ok({ kind: 'delete', key: 'a' }, { kind: 'delete', revision, deleted: 1 }, when()),
    executed('root', put('a', { lease: '7' })),
    executed('writer', { kind: 'lease-revoke', lease: '7' }),
  ];
  expect(judged(operations)).toMatchObject({ status: 'violated' });
});

test('rejects calls without a user, and administration by others than root', () => {
  expect(judged([], { events: [call('nobody', 'user-at-least')] })).toMatchObject({
    summary: 'm1 executed `member list` for nobody, which requires a user',
  });
  expect(judged([], { events: [call('writer', 'root')] })).toMatchObject({ status: 'violated' });
  const denied = 'etcdserver: permission denied';
  for (const event of [call('writer', 'user-at-least'), call('writer', 'user-at-least', denied)])
    expect(judged([], { events: [event] })).toMatchObject({ status: 'held' });
});

test('rejects a watch beyond the one key that a user may read, and names the published flaw', () => {
  const watch = (end?: string): WatchRecord => ({
    stream: 'reader-3',
    member: 'm1',
    receivedMs: 1,
    kind: 'created',
    request: { key: 'a', ...(end !== undefined && { end }) },
    watchId: '0',
    revision,
    events: [],
  });
  expect(judged([], { watch: [watch()] })).toMatchObject({ status: 'held' });
  const beyond = 'm1 executed a watch for reader, who may not read every key from a on';
  expect(judged([], { watch: [watch('\0')] })).toMatchObject({ summary: beyond });
  expect(judged([], { watch: [watch('\0')], version: '3.6.13' })).toMatchObject({
    summary: `${beyond} (known etcd flaw: GHSA-xg4h-6gfc-h4m8, fixed in 3.5.33, 3.6.14, 3.7.1)`,
  });
});

test('does not apply without users, and proves nothing if nothing was refused', () => {
  expect(access().judge(runOf({}))).toMatchObject({ status: 'not-exercised' });
  const run = runOf({ events: users, operations: [executed('writer', put('b'))] });
  expect(access().judge(run)).toMatchObject({
    status: 'inconclusive',
    summary: 'No request was refused',
  });
});

test('names the flaw of an active alarm only if the database was full', () => {
  const data = { to: '3.5.35' };
  const version = { type: 'observation', t: 0, name: 'version', member: 'm1', data } as const;
  const summaryAfter = (...earlier: Operation[]): string => {
    const operations = [...earlier, executed('reader', { kind: 'delete', key: 'z' })];
    return access().judge(runOf({ events: [...users, version], operations })).summary;
  };
  const full = { code: 8, message: 'etcdserver: mvcc: database space exceeded' };
  expect(summaryAfter(notOk('unknown', put('k'), when(), full))).toContain('#22386');
  expect(summaryAfter()).toBe('m1 executed a delete for reader, who may not write z');
});

test('puts a call that needs root down to the same flaw', () => {
  const seen = (name: string, data: Record<string, string>) =>
    ({ type: 'observation', t: 100, name, member: 'm1', data }) as const;
  const listed = seen('call', { user: 'reader', call: 'user list', needs: 'root' });
  const full = { code: 8, message: 'etcdserver: mvcc: database space exceeded' };
  const events = [...users, seen('version', { to: '3.5.35' }), listed];
  const operations = [notOk('unknown', put('k'), { at: 100 }, full)];
  expect(access().judge(runOf({ events, operations })).summary).toContain('#22386');
  expect(access().judge(runOf({ events })).summary).toMatch(/requires the role root$/);
});

test('rejects a removal that only failed because the member is unknown', () => {
  const events = [call('reader', 'root', 'etcdserver: member not found')];
  expect(judged([], { events }).status).toBe('violated');
});
