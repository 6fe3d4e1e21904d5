import { expect, test } from 'vitest';
import { judgeHistory } from '../../src/checker/judge.ts';
import { ok, put } from '../fixtures/run-builder.ts';
import { ampleBudget } from './support/budget.ts';

test.for([
  ['long after its end', 17_000, 13_000, 0, 'illegal'],
  ['soon after its end', 15_000, 11_000, 0, 'not-exercised'],
  ['after an election', 17_000, 13_000, 9000, 'not-exercised'],
  ['after a time without writes', 17_000, 16_000, 0, 'not-exercised'],
] as const)('a lease of 2 s that is revoked %s', ([, at, writtenMs, electedMs, state]) => {
  const lease = '7';
  const operations = [
    ok(
      { kind: 'lease-grant', ttlSeconds: 2 },
      { kind: 'lease-grant', revision: 1, lease, ttlSeconds: 2 },
      { at: 10 },
    ),
    put('a', 2, { at: writtenMs }),
    ok({ kind: 'lease-revoke', lease }, { kind: 'lease-revoke', revision: 2 }, { at }),
  ];
  const followers = [{ atMs: electedMs, members: ['m1'] }];
  const results = judgeHistory({ operations, watchRecords: [], followers }, ampleBudget());
  expect(results.find(({ property }) => property === 'lease.eventual-expiry')?.state).toBe(state);
});
