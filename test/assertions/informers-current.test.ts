import { expect, test } from 'vitest';
import { informersCurrent } from '../../src/assertions/informers-current.ts';
import { excuse } from '../../src/assertions/time/excuses.ts';
import type { InformerEvent } from '../../src/record/objects.ts';
import { apiServer, storedObjects } from '../fixtures/objects.ts';
import { runOf } from '../fixtures/run-builder.ts';

const stored = { a: 5, b: 9 };
const told: readonly InformerEvent[] = [
  { kind: 'listed', t: 0, objects: { x: 2 } },
  { kind: 'listed', t: 10, objects: { a: 5, c: 6 } },
  { kind: 'changed', t: 20, name: 'b', revision: 8 },
  { kind: 'changed', t: 30, name: 'b', revision: 9 },
  { kind: 'deleted', t: 40, name: 'c' },
];
const judge = (events: readonly InformerEvent[]) =>
  informersCurrent().judge(
    runOf({ events: [storedObjects(stored), apiServer('m1', stored, { events })] }),
  );

test('passes if the events add up to what etcd has', () => {
  expect(judge(told)).toMatchObject({
    status: 'held',
    summary: '1 informer ended with the 2 objects of etcd',
    counts: { informers: 1, events: 5 },
  });
});

test('fails if an event is missing', () => {
  expect(judge(told.slice(0, -1))).toMatchObject({
    status: 'violated',
    summary: 'Informer of m1: 1 object shown although gone: c',
  });
});

test('is inconclusive without an informer, and if etcd was not read', () => {
  expect(informersCurrent().judge(runOf({ events: [storedObjects(stored)] })).status).toBe(
    'inconclusive',
  );
  expect(informersCurrent().judge(runOf({})).status).toBe('inconclusive');
});

test('is inconclusive if the machine was stalled for most of the time that was left', () => {
  const verdictAfter = (lastedMs: number) => {
    const stall = { type: 'stall', t: 29_000, where: 'Docker host', lastedMs } as const;
    const stale = apiServer('m1', stored, { events: told.slice(0, -1) });
    const run = runOf({ events: [stall, storedObjects(stored), stale] });
    return excuse(run, informersCurrent().judge(run)).status;
  };
  expect(verdictAfter(25_000)).toBe('inconclusive');
  expect(verdictAfter(10_000)).toBe('violated');
});
