import { describe, expect, test } from 'vitest';
import type { Followers } from '../../src/checker/input.ts';
import { judgeHistory } from '../../src/checker/judge.ts';
import type { Operation } from '../../src/record/history/operation.ts';
import { notOk, ok, put } from '../fixtures/run-builder.ts';
import { ampleBudget } from './support/budget.ts';

const lease = '7';
const steady: readonly Followers[] = [{ atMs: 0, members: ['m1', 'm2'] }];

/** The kinds of violations, or the state. Each operation takes 5 ms; the last write is late enough for all. */
function judge(operations: readonly Operation[], followers = steady) {
  const all = [granted, ...operations, put('last', lastRevision(operations) + 1, { at: 60_000 })];
  const sorted = all.toSorted((a, b) => a.returnedMs - b.returnedMs);
  const input = { operations: sorted, watchRecords: [], followers };
  const result = judgeHistory(input, ampleBudget()).find(
    ({ property }) => property === 'lease.time-to-live',
  );
  return result?.state === 'illegal' ? result.findings.map(({ kind }) => kind) : result?.state;
}

function lastRevision(operations: readonly Operation[]): number {
  const revisions = operations.map(({ outcome }) =>
    outcome.status === 'ok' ? outcome.result.revision : 1,
  );
  return Math.max(1, ...revisions);
}

const granted = ok(
  { kind: 'lease-grant', ttlSeconds: 10 },
  { kind: 'lease-grant', revision: 1, lease, ttlSeconds: 10 },
  { at: 10 },
);
const renewed = (at: number, ttlSeconds = 10) =>
  ok(
    { kind: 'lease-keepalive', lease },
    { kind: 'lease-keepalive', revision: 1, lease, ttlSeconds },
    { at },
  );
const revoke = { kind: 'lease-revoke', lease } as const;
const revoked = (at: number) => ok(revoke, { kind: 'lease-revoke', revision: 1 }, { at });
const answer = (at: number, ttlSeconds: number, keys: readonly string[] = [], revision = 1) =>
  ok(
    { kind: 'lease-timetolive', lease },
    {
      kind: 'lease-timetolive',
      revision,
      lease,
      ttlSeconds,
      grantedSeconds: ttlSeconds === -1 ? 0 : 10,
      keys,
    },
    { at, member: 'm2', client: 2 },
  );
const electedAt = (atMs: number): readonly Followers[] => [
  ...steady,
  { atMs, members: ['m1', 'm2'] },
];

describe('a revoked lease', () => {
  test('must not be found', () => {
    expect(judge([revoked(100), answer(200, 9)])).toEqual(['revoked-lease']);
    expect(judge([revoked(100), answer(200, -1)])).toBe('legal');
  });

  test('may be found by a call that was sent before the revoke returned', () => {
    expect(judge([revoked(100), answer(103, 9)])).toBe('legal');
  });

  test('may be found if the leader may have changed since, or if the member follows another one', () => {
    const answers = [revoked(100), answer(200, 9)];
    expect(judge(answers, electedAt(150))).toBe('not-exercised');
    expect(judge(answers, electedAt(1000))).toBe('not-exercised');
    expect(judge(answers, [{ atMs: 0, members: ['m1'] }])).toBe('not-exercised');
    expect(judge(answers, [])).toBe('not-exercised');
  });
});

describe('the remaining time', () => {
  test('must not exceed the granted time', () => {
    expect(judge([answer(100, 10)])).toBe('legal');
    expect(judge([answer(100, 11)])).toEqual(['too-long']);
  });

  test('may exceed it after an election, but not without limit', () => {
    expect(judge([answer(100, 11)], electedAt(50))).toBe('not-exercised');
    expect(judge([answer(100, 9_223_372_036)], electedAt(50))).toEqual(['endless']);
  });

  test('may be centuries', () => {
    const ttlSeconds = 9_000_000_000;
    const about = { revision: 1, lease: '8', ttlSeconds };
    const operations = [
      ok({ kind: 'lease-grant', ttlSeconds }, { kind: 'lease-grant', ...about }, { at: 50 }),
      ok(
        { kind: 'lease-timetolive', lease: '8' },
        { kind: 'lease-timetolive', ...about, grantedSeconds: ttlSeconds, keys: [] },
        { at: 100, member: 'm2', client: 2 },
      ),
    ];
    expect(judge(operations)).toBe('legal');
  });

  test('must not end before it has passed since the last renewal', () => {
    expect(judge([renewed(5000), answer(9000, 5)])).toBe('legal');
    expect(judge([renewed(5000), answer(9000, 4)])).toEqual(['too-short']);
    expect(judge([renewed(5000), answer(14_000, -1)])).toEqual(['too-short']);
    expect(judge([renewed(5000), answer(15_000, -1)])).toBe('legal');
  });

  test('may end early if a revoke may have been executed, or if the renewal was not answered yet', () => {
    expect(judge([notOk('unknown', revoke, { at: 50 }), answer(100, -1)])).toBe('legal');
    expect(judge([notOk('failed', revoke, { at: 50 }), answer(100, -1)])).toEqual(['too-short']);
    expect(judge([renewed(9000), answer(9003, 1)])).toBe('not-exercised');
  });
});

describe('the keys of a lease', () => {
  const attach = (at: number) =>
    ok({ kind: 'put', key: 'a', value: '1', lease }, { kind: 'put', revision: 2 }, { at });
  const detach = (at: number) => put('a', 3, { at });

  test('must have been attached to it', () => {
    expect(judge([attach(100), answer(200, 9, ['a'], 2)])).toBe('legal');
    expect(judge([attach(100), answer(200, 9, ['a', 'b'], 2)])).toEqual(['foreign-key']);
    expect(judge([answer(100, 9, ['a']), attach(200)])).toEqual(['foreign-key']);
  });

  test('must not have been detached', () => {
    expect(judge([attach(100), detach(200), answer(300, 9, ['a'], 3)])).toEqual(['foreign-key']);
  });

  test('may be attached or detached during the call', () => {
    expect(judge([answer(100, 9, ['a']), attach(103)])).toBe('legal');
    expect(judge([attach(100), detach(200), answer(203, 9, ['a'], 3)])).toBe('legal');
  });

  test('may be outdated if the leader may have changed since', () => {
    const answers = [attach(100), detach(200), renewed(300), answer(400, 9, ['a'], 3)];
    expect(judge(answers, electedAt(250))).toBe('legal');
  });
});

describe('a key that was attached during the whole call', () => {
  const attach = { kind: 'put', key: 'a', value: 'attached', lease } as const;
  const attached = ok(attach, { kind: 'put', revision: 2 }, { at: 100 });
  const without = answer(200, 9, [], 2);

  test('must be listed', () => {
    expect(judge([attached, without])).toEqual(['missing-key']);
    expect(judge([attached, without, put('b', 3, { at: 300 }), put('a', 4, { at: 400 })])).toEqual([
      'missing-key',
    ]);
  });

  test('may be missing if it came or went meanwhile, or if the leader may have changed', () => {
    expect(judge([attached, answer(103, 9, [], 2)])).toBe('legal');
    expect(judge([attached, without, put('a', 3, { at: 204 })])).toBe('legal');
    const again = ok({ ...attach, value: 'again' }, { kind: 'put', revision: 3 }, { at: 204 });
    expect(judge([attached, without, again])).toBe('legal');
    const lost = notOk('unknown', revoke, { at: 150 });
    expect(judge([attached, lost, without, put('b', 4, { at: 300 })])).toBe('legal');
    expect(judge([attached, without], electedAt(150))).toBe('not-exercised');
  });
});

describe('a keep-alive that finds no lease', () => {
  const lost = (at: number) =>
    ok(
      { kind: 'lease-keepalive', lease },
      { kind: 'lease-keepalive', revision: 1, lease, ttlSeconds: 0 },
      { at },
    );

  test('is wrong while the lease has time left', () => {
    expect(judge([lost(5000)])).toEqual(['too-short']);
    expect(judge([renewed(8000), lost(15_000)])).toEqual(['too-short']);
  });

  test('is right after its expiry or a revoke', () => {
    expect(judge([lost(10_010)])).toBe('legal');
    expect(judge([revoked(100), lost(200)])).toBe('legal');
    expect(judge([notOk('unknown', revoke, { at: 100 }), lost(200)])).toBe('legal');
  });

  test('is not judged if the leader may have changed', () => {
    expect(judge([lost(5000)], electedAt(4000))).toBe('not-exercised');
  });
});

test('a renewal lasts as long as its own answer says', () => {
  expect(judge([renewed(5000, 6), answer(7000, 3)])).toBe('legal');
  expect(judge([renewed(5000, 6), answer(7000, 2)])).toEqual(['too-short']);
});

test.for([
  [2000, 'illegal'],
  [4000, 'legal'],
] as const)('after a renewal for less than the grant, an expiry at %d ms is %s', ([at, state]) => {
  const attached = ok(
    { kind: 'put', key: 'k', value: 'v', lease },
    { kind: 'put', revision: 2 },
    { at: 30 },
  );
  const gone = ok(
    { kind: 'range', key: 'k' },
    { kind: 'range', revision: 3, kvs: [], count: 0 },
    { at },
  );
  const operations = [granted, attached, renewed(100, 3), gone, put('last', 4, { at: 20_000 })];
  expect(judgeHistory({ operations, watchRecords: [] }, ampleBudget())).toContainEqual(
    expect.objectContaining({ property: 'lease.no-early-expiry', state }),
  );
});

test('the leader may keep a lease for longer than a follower answered', () => {
  const result = { kind: 'lease-timetolive', revision: 1, lease, keys: [] } as const;
  const told = (grantedSeconds: number) =>
    ok(
      { kind: 'lease-timetolive', lease },
      { ...result, ttlSeconds: 14, grantedSeconds },
      { at: 200 },
    );
  expect(judge([told(15)])).toBe('legal');
  expect(judge([told(10)])).toEqual(['too-long']);
});
