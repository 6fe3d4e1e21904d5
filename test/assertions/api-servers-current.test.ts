import { expect, test } from 'vitest';
import { apiServersCurrent } from '../../src/assertions/api-servers-current.ts';
import { apiServer, storedObjects } from '../fixtures/objects.ts';
import { finalState, memberState, runOf } from '../fixtures/run-builder.ts';

const stored = { a: 5, b: 6 };
const running = ['m1', 'm2', 'm3'].map((member) => memberState(member, 'running', 0));
const judge = (...events: Parameters<typeof runOf>[0]['events'] & object) =>
  apiServersCurrent().judge(runOf({ events: [...running, storedObjects(stored), ...events] }));

test('passes if every list equals etcd', () => {
  expect(judge(apiServer('m1', stored), apiServer('m2', stored))).toMatchObject({
    status: 'held',
    summary: '2 API servers listed the 2 objects of etcd',
  });
});

test('fails for objects that are gone, old or missing, and names them', () => {
  const stale = { a: 4, c: 7, d: 8, e: 9, f: 10, g: 11, h: 12 };
  const names = 'c, d, e, f, g and 1 more';
  expect(
    judge(apiServer('m1', stale), apiServer('m2', stale), apiServer('m3', stored)),
  ).toMatchObject({
    status: 'violated',
    violations: [
      { message: `API servers of m1 and m2: 6 objects shown although gone: ${names}` },
      { message: 'API servers of m1 and m2: 1 object shown in another version: a' },
      { message: 'API servers of m1 and m2: 1 object missing: b' },
    ],
  });
});

test('fails if only cached reads are stale', () => {
  expect(judge(apiServer('m1', stored, { cached: { ...stored, c: 7 } }))).toMatchObject({
    status: 'violated',
    summary: 'API server of m1 in cached reads: 1 object shown although gone: c',
  });
});

test('names a restore that did not raise the revision as the cause', () => {
  const events = [...running, storedObjects(stored), apiServer('m1', { ...stored, c: 7 })];
  const start = { kind: 'restore', startedMs: 5, restoredRevision: 4, state: () => [] } as const;
  const summaryAfter = (more: object) =>
    apiServersCurrent().judge(runOf({ events, epochStarts: [{ ...start, ...more }] })).summary;
  expect(summaryAfter({})).toContain(
    'gone: c. The revision was not raised for epoch 2 (restored at revision 4)',
  );
  expect(summaryAfter({ bumpedTo: 1000 })).toMatch(/gone: c$/);
});

const silent = { consistent: undefined, cached: undefined, error: 'HTTP 500' };

test('fails if an API server does not answer although its member runs', () => {
  expect(judge(apiServer('m1', stored), apiServer('m2', stored, silent))).toMatchObject({
    status: 'violated',
    summary: 'The API server of m2 does not answer: HTTP 500',
  });
});

test('is inconclusive if an API server never started, because drill starts it', () => {
  const never = { ...silent, events: [] };
  expect(judge(apiServer('m1', stored), apiServer('m2', stored, never))).toMatchObject({
    status: 'inconclusive',
    summary: 'The API server of m2 does not answer: HTTP 500',
  });
});

test('is inconclusive if a member is down, and without any list', () => {
  const killed = memberState('m2', 'killed', 20_000);
  expect(judge(killed, apiServer('m1', stored), apiServer('m2', stored, silent)).status).toBe(
    'inconclusive',
  );
  expect(judge().status).toBe('inconclusive');
  expect(apiServersCurrent().judge(runOf({})).status).toBe('inconclusive');
});

test('is inconclusive if the member runs, but does not answer either', () => {
  const statusWith = (state: Parameters<typeof finalState>[1]) =>
    judge(apiServer('m1', stored), apiServer('m2', stored, silent), finalState('m2', state)).status;
  expect(statusWith({ error: 'Alarm on m2 failed: deadline exceeded' })).toBe('inconclusive');
  expect(statusWith({ revision: 6, healthy: true })).toBe('violated');
});
