import { expect, test } from 'vitest';
import { certificatesRefused } from '../../src/assertions/certificates-refused.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import { runOf } from '../fixtures/run-builder.ts';

const shown = (data: Record<string, string | boolean>): JournalEvent => ({
  type: 'observation',
  t: 1,
  name: 'certificate-shown',
  member: 'm1',
  data: { port: 'client', http: 'same', ...data },
});
const judged = (...events: JournalEvent[]) => certificatesRefused().judge(runOf({ events }));

const valid = shown({ certificate: 'valid' });
const expired = shown({ certificate: 'expired', error: 'alert certificate expired' });

test('accepts refusals, and a valid certificate', () => {
  expect(judged(valid, expired)).toMatchObject({
    status: 'held',
    summary: '1 certificate refused on client ports',
  });
});

test('rejects a member that accepts a flawed certificate, or refuses a valid one', () => {
  expect(judged(valid, expired, shown({ certificate: 'revoked' }))).toMatchObject({
    status: 'violated',
    summary: 'm1 accepted a client on its client port whose certificate is revoked',
  });
  const refused = shown({ certificate: 'valid', error: 'socket hang up' });
  expect(judged(refused, expired)).toMatchObject({
    status: 'violated',
    summary: 'm1 refused a valid certificate on its client port: socket hang up',
  });
});

test('is inconclusive if a port cannot be reached, or nothing was refused', () => {
  const unreachable = shown({ port: 'peer', unreachable: true });
  expect(judged(valid, expired, unreachable)).toMatchObject({
    status: 'inconclusive',
    summary: 'The peer port of m1 cannot be reached from this machine',
  });
  expect(judged()).toMatchObject({ status: 'inconclusive' });
});

test.for([
  ['revoked', 'no answer within 3000 ms'],
  ['valid', 'The operation was aborted'],
] as const)('a timeout is not a refusal of a %s certificate', ([certificate, error]) => {
  expect(judged(valid, expired, shown({ certificate, error }))).toMatchObject({
    status: 'inconclusive',
    summary: `The client port of m1 did not answer a client whose certificate is ${certificate}`,
  });
});
