import { expect, test } from 'vitest';
import { judgeHistory } from '../../src/checker/judge.ts';
import type { KeyValue, Operation } from '../../src/record/history/operation.ts';
import { deleteEvent, keyValue, ok, stream } from '../fixtures/run-builder.ts';
import { ampleBudget } from './support/budget.ts';

const lease = '7';
const attach = (revision: number, at: number): Operation =>
  ok({ kind: 'put', key: 'a', value: `v${revision}`, lease }, { kind: 'put', revision }, { at });
const grant = (revision: number, at: number): Operation =>
  ok(
    { kind: 'lease-grant', ttlSeconds: 60, lease },
    { kind: 'lease-grant', revision, lease, ttlSeconds: 60 },
    { at },
  );

/** The keys of the lease are deleted at revision 102. */
function attachments(kvs: readonly KeyValue[], ...operations: Operation[]) {
  const watchRecords = stream('m1', [deleteEvent('a', 102)], { from: 102, at: 25 });
  const initial = { revision: 100, kvs };
  return judgeHistory({ operations, watchRecords, initial }, ampleBudget()).find(
    ({ property }) => property === 'lease.attach-valid',
  )?.state;
}

test('the id of a lease from before a restore may be granted again', () => {
  const revoke = ok(
    { kind: 'lease-revoke', lease },
    { kind: 'lease-revoke', revision: 102 },
    { at: 20 },
  );
  const again = [grant(102, 30), attach(103, 40)];
  expect(attachments([], attach(101, 10), revoke, ...again)).toBe('legal');
  expect(attachments([{ ...keyValue('a', 5), lease }], attach(101, 10), ...again)).toBe('legal');
  expect(attachments([], grant(100, 1), attach(101, 10), revoke, attach(103, 40))).toBe('illegal');
});
