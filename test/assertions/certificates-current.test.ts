import { expect, test } from 'vitest';
import { certificatesCurrent } from '../../src/assertions/certificates-current.ts';
import { excuse } from '../../src/assertions/time/excuses.ts';
import { runOf } from '../fixtures/run-builder.ts';

const judged = (...shown: readonly { client: string; peer: string; wasKept?: true }[]) =>
  certificatesCurrent().judge(
    runOf({
      events: shown.map((ports, t) => ({
        type: 'observation',
        t,
        name: 'certificate',
        member: 'm1',
        data: { expected: 'B2', ...ports },
      })),
    }),
  );

test('compares both ports', () => {
  expect(judged({ client: 'B2', peer: 'B2' }, { client: 'B2', peer: 'B2' })).toMatchObject({
    status: 'held',
    counts: { compared: 4 },
  });
});

test('rejects an old certificate, and a port without one', () => {
  expect(judged({ client: 'B2', peer: 'A1' })).toMatchObject({
    status: 'violated',
    summary: 'the peer port of m1 showed A1 instead of B2',
  });
  expect(judged({ client: '', peer: 'B2' })).toMatchObject({ status: 'violated' });
  expect(judged({ client: 'B2', peer: 'no certificate' })).toMatchObject({
    status: 'violated',
    summary: 'the peer port of m1 showed no certificate instead of B2',
  });
});

test('is inconclusive if a peer port was not reached', () => {
  expect(judged({ client: 'B2', peer: 'B2' }, { client: 'B2', peer: '' })).toMatchObject({
    status: 'inconclusive',
    summary: 'The peer port of m1 could not be reached',
  });
});

test('is inconclusive without a rotation', () => {
  expect(judged()).toMatchObject({ status: 'inconclusive' });
});

test('a stall of the machine explains a missing certificate, but no old one', () => {
  const stalled = runOf({ events: [{ type: 'stall', t: 0, where: 'drill', lastedMs: 2900 }] });
  const statusOf = (client: string) => excuse(stalled, judged({ client, peer: 'B2' })).status;
  expect(statusOf('no certificate')).toBe('inconclusive');
  expect(statusOf('A1')).toBe('violated');
});

test('says if no connection could be reset', () => {
  expect(judged({ client: 'B2', peer: 'B2' }).summary).not.toContain('Not checked');
  expect(judged({ client: 'B2', peer: 'B2', wasKept: true }).summary).toContain('Not checked');
});
