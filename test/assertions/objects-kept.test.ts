import { expect, test } from 'vitest';
import { durable } from '../../src/assertions/durable.ts';
import { objectsKept } from '../../src/assertions/objects-kept.ts';
import type { ObjectWrite, Objects } from '../../src/record/objects.ts';
import { apiServer, objectWrite, storedObjects } from '../fixtures/objects.ts';
import { runOf } from '../fixtures/run-builder.ts';

const unknown = { outcome: 'unknown' } as const;
const refused = { outcome: 'refused' } as const;

const judge = (
  stored: Objects,
  writes: readonly ObjectWrite[],
  epochStarts: Parameters<typeof runOf>[0]['epochStarts'] = [],
) =>
  objectsKept().judge(
    runOf({ events: [apiServer('m1', stored, { writes }), storedObjects(stored)], epochStarts }),
  );

const restoreAt = (restoredRevision: number) =>
  ({ kind: 'restore', startedMs: 6000, restoredRevision, state: () => [] }) as const;

const written = [
  objectWrite('create', 'a', 1000, { revision: 5 }),
  objectWrite('create', 'b', 1200, { revision: 6 }),
  objectWrite('update', 'a', 4000, { revision: 9 }),
  objectWrite('delete', 'b', 4200),
];

test('passes if etcd has what was acknowledged, and measures the longest pause', () => {
  expect(judge({ a: 9 }, written)).toMatchObject({
    status: 'held',
    summary: 'No acknowledged object lost: 2 checked, at most 2.8 s without a write',
    measurements: [{ name: 'kubernetes.write-gap', value: 2800, unit: 'ms' }],
  });
});

test('counts an outage that lasts until clients stop', () => {
  const failing = [objectWrite('create', 'c', 9210, unknown)];
  expect(judge({ a: 9 }, [...written, ...failing]).measurements).toMatchObject([
    { value: 5000, label: 'Longest time without a write to Kubernetes, at least' },
  ]);
  const late = objectWrite('create', 'c', 4300, { returnedMs: 9000, revision: 10 });
  expect(judge({ a: 9, c: 10 }, [...written, late]).measurements).toMatchObject([{ value: 2800 }]);
});

test('gives only a lower bound if clients stopped during an outage', () => {
  const late = objectWrite('create', 'c', 9210, { returnedMs: 12_000, revision: 10 });
  expect(judge({ a: 9, c: 10 }, [...written, late]).summary).toBe(
    'No acknowledged object lost: 3 checked, at least 5 s without a write; clients stopped before writes resumed',
  );
});

test('judges the writes of many hours', () => {
  const many = Array.from({ length: 150_000 }, (_, index) =>
    objectWrite('update', 'a', 1000 + 100 * index, { revision: index }),
  );
  expect(judge({ a: 149_999 }, many).status).toBe('held');
});

test.each([
  ['a lost object', {}, 'a is lost: m1 acknowledged its update'],
  ['a lost update', { a: 5 }, 'a has revision 5 instead of 9: m1 acknowledged its update'],
  ['a lost deletion', { a: 9, b: 6 }, 'b is there: m1 acknowledged its deletion'],
])('fails for %s', (_, stored, message) => {
  expect(judge(stored as Objects, written)).toMatchObject({
    status: 'violated',
    violations: [{ message, moments: [{ member: 'm1' }] }],
  });
});

test('allows both results of a write with unknown outcome, but no loss of what was there before', () => {
  const updated = [written[0]!, objectWrite('update', 'a', 4000, unknown)];
  expect(judge({ a: 5 }, updated).status).toBe('held');
  expect(judge({ a: 9 }, updated).status).toBe('held');
  expect(judge({}, updated).status).toBe('violated');
  expect(judge({ a: 4 }, updated).status).toBe('violated');
  const deleted = [...written, written[1]!, objectWrite('delete', 'b', 5000, unknown)];
  expect(judge({ a: 9 }, deleted).status).toBe('held');
  expect(judge({ a: 9, b: 6 }, deleted).status).toBe('held');
});

test('ignores refused writes', () => {
  expect(judge({ a: 9 }, [...written, objectWrite('delete', 'a', 5000, refused)]).status).toBe(
    'held',
  );
});

test('expects the state of the backup after a restore, and everything since', () => {
  const restored = restoreAt(7);
  const later = objectWrite('create', 'c', 8000, { revision: 8 });
  const across = objectWrite('update', 'a', 5995, { revision: 8 });
  // The deletion of b may be older than the backup.
  expect(judge({ a: 5, c: 8 }, [...written, later], [restored]).status).toBe('held');
  expect(judge({ a: 5, b: 6, c: 8 }, [...written, later], [restored]).status).toBe('held');
  expect(judge({ a: 5 }, [...written, later], [restored]).status).toBe('violated');
  expect(judge({ c: 8 }, [...written, later], [restored]).status).toBe('violated');
  expect(judge({ a: 5 }, [...written, across], [restored]).status).toBe('held');
  expect(judge({ a: 8 }, [...written, across], [restored]).status).toBe('held');
});

test('says how many writes a restore undid', () => {
  const restored = restoreAt(5);
  expect(judge({ a: 5 }, written, [restored]).summary).toMatch(
    /^No object lost but by the recovery, which undid at least 2 writes: 1 checked/,
  );
});

test('is inconclusive without evidence', () => {
  expect(judge({}, []).status).toBe('inconclusive');
  expect(objectsKept().judge(runOf({})).status).toBe('inconclusive');
});

test('a new cluster may have kept what a later restore undoes', () => {
  const start = { startedMs: 6000, state: () => [] };
  const starts = [
    { ...start, kind: 'force-new-cluster', restoredRevision: 9 },
    { ...start, kind: 'restore', startedMs: 7000, restoredRevision: 7, takenMs: 3000 },
  ] as const;
  expect(judge({ a: 5 }, written, starts).status).toBe('held');
  expect(judge({ a: 5 }, written, starts.slice(0, 1)).status).toBe('violated');
});

test('a later restore may bring back what an earlier one has undone', () => {
  const start = { kind: 'restore', state: () => [], takenMs: 5000 } as const;
  const starts = [
    { ...start, startedMs: 6000, restoredRevision: 7 },
    { ...start, startedMs: 8000, restoredRevision: 9 },
  ];
  const between = objectWrite('create', 'c', 7000, { revision: 8 });
  expect(judge({ a: 9 }, [...written, between], starts).status).toBe('held');
  expect(judge({ a: 5 }, [...written, between], starts).status).toBe('violated');
});

test.for([
  ['none', true],
  [{ within: '2s' }, true],
  [{ within: '3s' }, false],
  ['after-restore', false],
] as const)(
  'objects that a restore undid exceed the allowed loss %j: %s',
  ([allowedLoss, fails]) => {
    const restored = restoreAt(5);
    const events = [apiServer('m1', {}, { writes: written })];
    const verdict = durable({ allowedLoss }).judge(runOf({ events, epochStarts: [restored] }));
    expect(verdict.status === 'violated').toBe(fails);
    expect(verdict.measurements).toMatchObject([{ value: 2 }, { value: 2800 }]);
  },
);

test('the number of lost writes is a lower bound, because deletions have no revision', () => {
  const events = [apiServer('m1', {}, { writes: written })];
  expect(durable().judge(runOf({ events, epochStarts: [restoreAt(5)] })).summary).toBe(
    'At least 2 acknowledged writes were lost',
  );
});

test('a forced cluster that was never read undid no known write', () => {
  const forced = { ...restoreAt(0), kind: 'force-new-cluster', unknownBecause: 'stopped' } as const;
  const events = [apiServer('m1', {}, { writes: written })];
  const { status, measurements } = durable().judge(runOf({ events, epochStarts: [forced] }));
  expect({ status, measurements }).toEqual({ status: 'inconclusive', measurements: [] });
});

test.each([
  ['etcdserver: mvcc: database space exceeded', 6000],
  ['etcdserver: request timed out', 3000],
])('with deletions after "%s", the longest pause is %d ms', (error, value) => {
  const writes = [
    objectWrite('create', 'a', 1000, { revision: 5 }),
    objectWrite('create', 'b', 1200, { ...unknown, error }),
    objectWrite('delete', 'a', 4000),
    objectWrite('create', 'c', 7000, { revision: 7 }),
    objectWrite('create', 'd', 7200, { revision: 8 }),
  ];
  expect(judge({ c: 7, d: 8 }, writes).measurements).toMatchObject([{ value }]);
});

test('a deletion counts as undone if its object is back', () => {
  const restored = restoreAt(9);
  expect(judge({ a: 9 }, written, [restored]).summary).toMatch(/^No acknowledged object lost/);
  expect(judge({ a: 9, b: 6 }, written, [restored]).summary).toContain('undid at least 1 write:');
});
