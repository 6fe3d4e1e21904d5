import { describe, expect, test } from 'vitest';
import { judgeHistory } from '../../src/checker/judge.ts';
import { judgeSearch } from '../../src/checker/search/judge-search.ts';
import { register, type RegisterCall } from '../../src/checker/search/register.ts';
import type { Operation } from '../../src/record/history/operation.ts';
import { notOk, put, putEvent, read, stream } from '../fixtures/run-builder.ts';
import { generate, watcherOf } from './support/generate.ts';
import { seeded } from './support/random.ts';

const { operations, watched } = generate(seeded(1), {
  operations: 40,
  keys: ['a', 'b'],
  unknown: 0,
  overlapMs: 2,
});
const input = { operations, watchRecords: watcherOf(watched) };

describe('is unknown beyond a limit, never a pass', () => {
  test('of memory', () => {
    const results = judgeHistory(input, { now: () => 0, deadlineMs: 1, memoryBytes: 1_000 });
    const reasons = new Set(results.map((result) => result.state === 'unknown' && result.reason));
    expect(reasons).toEqual(
      new Set(['Not enough memory for reading the history: 1 MB needed, 1 MB allowed']),
    );
  });

  test('of time', () => {
    const results = judgeHistory(input, { now: () => 5, deadlineMs: 5, memoryBytes: 2 ** 30 });
    const reasons = new Set(results.map((result) => result.state === 'unknown' && result.reason));
    expect(reasons).toEqual(new Set(['Time ran out while checking the watches']));
  });

  test('of time for a search', () => {
    const call: RegisterCall = { kind: 'read', value: 'x' };
    const history = [{ client: 1, key: '', invoked: 0, returned: 1, call }];
    const spent = { now: () => 5, deadlineMs: 5, memoryBytes: 2 ** 20 };
    expect(judgeSearch(history, register, spent)).toEqual({
      state: 'unknown',
      reason: 'Time ran out while searching for a linearizable order',
    });
  });

  test('of time to explain unwatched revisions', () => {
    const error = { code: 4, message: 'context deadline exceeded' };
    const lost = Array.from({ length: 3 }, (_, client): Operation => ({
      client,
      member: 'm1',
      invokedMs: 0,
      returnedMs: 9,
      request: { kind: 'put', key: 'a', value: `v${client}` },
      outcome: { status: 'unknown', error },
    }));
    const last: Operation = {
      client: 9,
      member: 'm1',
      invokedMs: 10,
      returnedMs: 11,
      request: { kind: 'range', key: 'zz' },
      outcome: { status: 'ok', result: { kind: 'range', revision: 3, kvs: [], count: 0 } },
    };
    let nowMs = 0;
    const late = { now: () => (nowMs += 1), deadlineMs: 1, memoryBytes: 2 ** 30 };
    const results = judgeHistory({ operations: [...lost, last], watchRecords: [] }, late);
    expect(results.find(({ property }) => property === 'kv.linearizable')).toMatchObject({
      state: 'unknown',
      reason: 'Time ran out while searching for the cause of unwatched revisions',
    });
  });
});

test('a violation that was found before time ran out still counts', () => {
  const stale = read('a', 1, { at: 1000 });
  const spent = { now: () => 5, deadlineMs: 5, memoryBytes: 2 ** 30 };
  const [linearizable] = judgeHistory({ ...input, operations: [...operations, stale] }, spent);
  expect(linearizable).toMatchObject({ state: 'illegal', first: { kind: 'stale-read' } });
});

test('the search for unwatched revisions leaves time for the other checks', () => {
  const lost = Array.from({ length: 20 }, (_, nth) =>
    notOk('unknown', { kind: 'put', key: `k${nth}`, value: `v${nth}` }, { at: 10 }),
  );
  // Contradicts every order of the writes, of which there are too many to try.
  const history = [put('a', 2, { at: 1 }), ...lost, read('a', 12, { at: 20 })];
  const watchRecords = stream('m1', [putEvent('a', 2), putEvent('a', 2)], { at: 5 });
  let nowMs = 0;
  const budget = { now: () => (nowMs += 1), deadlineMs: 1000, memoryBytes: 2 ** 30 };
  const results = judgeHistory({ operations: history, watchRecords }, budget);
  expect(results.find(({ property }) => property === 'watch.unique')?.state).toBe('illegal');
});

test('a history without operations skips every property', () => {
  const clock = { now: () => 0, deadlineMs: 1, memoryBytes: 2 ** 30 };
  const results = judgeHistory({ operations: [], watchRecords: [] }, clock);
  expect(new Set(results.map(({ state }) => state))).toEqual(new Set(['not-exercised']));
});
