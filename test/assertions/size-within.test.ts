import { expect, test } from 'vitest';
import { sizeWithin } from '../../src/assertions/size-within.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import { runOf } from '../fixtures/run-builder.ts';

const mebibyte = 1024 ** 2;
const { judge } = sizeWithin({ bytes: 20 * mebibyte });

const size = (member: string, t: number, mebibytes: number): JournalEvent => ({
  type: 'metrics',
  t,
  member,
  values: { etcd_mvcc_db_total_size_in_bytes: mebibytes * mebibyte },
});
const written = (mebibytes: number): JournalEvent => ({
  type: 'observation',
  t: 9000,
  name: 'written',
  data: { bytes: mebibytes * mebibyte, puts: 1 },
});

test('passes if the data written exceeds the limit but the database does not', () => {
  const events = [written(40), size('m1', 9100, 5), size('m2', 9100, 12), size('m3', 9200, 8)];
  expect(judge(runOf({ events }))).toMatchObject({
    status: 'held',
    summary: 'Largest database 12 MiB (limit 20 MiB) after writing 40 MiB',
    measurements: [{ name: 'db.largest', value: 12 * mebibyte, bound: 20 * mebibyte }],
  });
});

test('rejects a database that exceeded the limit, even if it shrank again', () => {
  const events = [size('m2', 1000, 21), size('m2', 2000, 3), written(40)];
  expect(judge(runOf({ events }))).toMatchObject({
    status: 'violated',
    summary: 'Database of m2 reached 21 MiB at 1 s (limit 20 MiB)',
    violations: [{ moments: [{ t: 1000, member: 'm2', text: '21 MiB' }] }],
  });
});

test('is inconclusive if too little was written or a member reported no size', () => {
  const told = ['m1', 'm2', 'm3'].map((member) => size(member, 9100, 5));
  expect(judge(runOf({ events: [...told, written(20)] }))).toMatchObject({
    status: 'inconclusive',
    summary: 'Only 20 MiB written, less than the limit of 20 MiB',
  });
  expect(judge(runOf({ events: told })).summary).toBe(
    "The scenario did not record how much it wrote. Call `observe('written', { bytes })`",
  );
  expect(judge(runOf({ events: [written(40)] }))).toMatchObject({
    status: 'inconclusive',
    summary: 'm1, m2 and m3 did not report the size of the database after the last write',
  });
  expect(
    judge(runOf({ events: [size('m1', 9100, 5), size('m2', 1000, 5), written(40)] })),
  ).toMatchObject({
    status: 'inconclusive',
    summary: 'm2 and m3 did not report the size of the database after the last write',
  });
});

test('rejects a size that only a defragmentation saw', () => {
  const data = { startedMs: 9050, durationMs: 20, beforeBytes: 21 * mebibyte };
  const shrunk = {
    type: 'observation',
    t: 9070,
    name: 'defragmented',
    member: 'm1',
    data,
  } as const;
  const events = [written(40), shrunk, ...['m1', 'm2', 'm3'].map((name) => size(name, 9100, 5))];
  expect(judge(runOf({ events })).summary).toContain('Database of m1 reached 21 MiB');
});
