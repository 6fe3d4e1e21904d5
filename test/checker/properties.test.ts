import { describe, expect, test } from 'vitest';
import type { JudgeInput } from '../../src/checker/input.ts';
import { judgeHistory } from '../../src/checker/judge.ts';
import type { PropertyName } from '../../src/checker/result.ts';
import type { Operation, WatchEvent, WatchRecord } from '../../src/record/history/operation.ts';
import {
  deleteEvent,
  keyValue,
  notOk,
  ok,
  put,
  putEvent,
  read,
  stream,
} from '../fixtures/run-builder.ts';
import { ampleBudget } from './support/budget.ts';

/** The kinds of violations of a property, or its state if there are none. */
function judge(property: PropertyName, input: Partial<JudgeInput>) {
  const results = judgeHistory({ operations: [], watchRecords: [], ...input }, ampleBudget());
  const result = results.find((each) => each.property === property);
  return result?.state === 'illegal' ? result.findings.map(({ kind }) => kind) : result?.state;
}

const a = keyValue('a', 2);
const writes = [put('a', 2, { at: 10 }), put('b', 3, { at: 20 })];

test('only checks that something could have failed pass', () => {
  const operations = [put('a', 2, { at: 10 })];
  const watchRecords = stream('m1', [putEvent('a', 2)], { at: 100, progress: 2 });
  const results = judgeHistory({ operations, watchRecords }, ampleBudget());
  const passed = results.filter(({ state }) => state === 'legal').map(({ property }) => property);
  expect(passed).toEqual([
    'kv.linearizable',
    'kv.revision-integrity',
    'watch.unique',
    'watch.reliable',
    'watch.bookmarkable',
    'watch.is-create',
  ]);
  expect(results.filter(({ state }) => state === 'not-exercised')).toHaveLength(14);
});

test('a read of a revision after its compaction exercises the check', () => {
  const compact = ok(
    { kind: 'compact', revision: 3 },
    { kind: 'compact', revision: 3 },
    { at: 30 },
  );
  const past = { kind: 'range', key: 'a', revision: 2 } as const;
  const refusal = { code: 11, message: 'etcdserver: mvcc: required revision has been compacted' };
  const refused = (at: number) => notOk('failed', past, { at }, refusal);
  const states = [[compact], [refused(20), compact], [compact, refused(40)]].map((more) =>
    judge('compaction.monotone', { operations: [...writes, ...more] }),
  );
  expect(states).toEqual(['not-exercised', 'not-exercised', 'legal']);
});

describe('linearizability', () => {
  test('rejects a response with a revision higher than all writes can reach', () => {
    const far = ok(
      { kind: 'range', key: 'a' },
      { kind: 'range', revision: 50, kvs: [a], count: 1 },
      { at: 20 },
    );
    const operations = [put('a', 2, { at: 10 }), far];
    const [result] = judgeHistory({ operations, watchRecords: [] }, ampleBudget());
    expect(result).toMatchObject({
      state: 'illegal',
      first: {
        message: expect.stringContaining('higher than the number of writes allows') as string,
      },
    });
  });

  test('does not explain an observed revision with a later write', () => {
    const gone = ok(
      { kind: 'range', key: 'a' },
      { kind: 'range', revision: 3, kvs: [], count: 0 },
      { at: 20 },
    );
    const later = notOk('unknown', { kind: 'delete', key: 'a' }, { at: 40, client: 2 });
    const operations = [put('a', 2, { at: 10 }), gone, later];
    const watchRecords = stream('m1', [putEvent('a', 2), deleteEvent('a', 3)]);
    expect(judge('kv.linearizable', { operations, watchRecords })).toEqual([
      'delete-without-cause',
    ]);
  });

  test('rejects a lock that two clients have at once', () => {
    const take = (client: number, revision: number, at: number) =>
      ok(
        {
          kind: 'txn',
          compare: [{ key: 'lock', target: 'create', is: '=', value: 0 }],
          success: [{ kind: 'put', key: 'lock', value: `client ${client}` }],
          failure: [],
        },
        { kind: 'txn', revision, succeeded: true, results: [{ kind: 'put', revision }] },
        { at, client },
      );
    const released = ok(
      { kind: 'delete', key: 'lock' },
      { kind: 'delete', revision: 3, deleted: 1 },
      { at: 20 },
    );
    const both = [take(1, 2, 10), take(2, 3, 30)];
    expect(judge('kv.linearizable', { operations: both })).toEqual(['lost-update']);
    const inTurn = [take(1, 2, 10), released, take(2, 4, 30)];
    expect(judge('kv.linearizable', { operations: inTurn })).toBe('legal');
  });

  test('applies a write of unknown outcome at most once', () => {
    const operations = [notOk('unknown', { kind: 'put', key: 'a', value: 'v' }, { at: 10 })];
    const again = { ...keyValue('a', 3, 'v'), createRevision: 2, version: 2 };
    const watchRecords = stream('m1', [putEvent('a', 2, 'v'), { type: 'put', kv: again }]);
    expect(judge('kv.linearizable', { operations, watchRecords })).toContain('double-apply');
  });
});

describe('serializable reads', () => {
  const readAt = (revision: number, at: number): Operation =>
    ok(
      { kind: 'range', key: 'a', serializable: true },
      { kind: 'range', revision, kvs: [a], count: 1 },
      { at, member: 'm2' },
    );
  const operations = [...writes, readAt(3, 30), readAt(2, 60), readAt(2, 80)];

  test('may go back only if the member restarted', () => {
    expect(judge('kv.serializable-monotonic', { operations })).toEqual(['went-back', 'went-back']);
    const restarts = [{ member: 'm2', atMs: 50 }];
    expect(judge('kv.serializable-monotonic', { operations, restarts })).toBe('legal');
  });

  test('cannot be checked before the first revision of the history', () => {
    const past = ok(
      { kind: 'range', key: 'a', revision: 5 },
      { kind: 'range', revision: 10, kvs: [], count: 0 },
      { at: 10 },
    );
    const initial = { revision: 10, kvs: [keyValue('a', 10)] };
    expect(judge('kv.serializable-snapshot', { operations: [past], initial })).toBe('unknown');
  });
});

test('a failed grant does not excuse an early expiry', () => {
  const request = { kind: 'lease-grant', lease: '7', ttlSeconds: 60 } as const;
  const operations = [
    notOk('failed', request, { at: 1 }),
    ok(request, { kind: 'lease-grant', revision: 1, lease: '7', ttlSeconds: 60 }, { at: 10 }),
    ok(
      { kind: 'put', key: 'a', value: 'value-2', lease: '7' },
      { kind: 'put', revision: 2 },
      { at: 20 },
    ),
  ];
  const attached = { type: 'put', kv: { ...a, lease: '7' } } as const;
  const watchRecords = stream('m1', [attached, deleteEvent('a', 3)]);
  expect(judge('lease.no-early-expiry', { operations, watchRecords })).toEqual(['early-expiry']);
});

test('a write without an answer explains no event with another lease, even if its value repeats', () => {
  const granted = ['7', '8'].map((lease, index) =>
    ok(
      { kind: 'lease-grant', lease, ttlSeconds: 60 },
      { kind: 'lease-grant', revision: 1, lease, ttlSeconds: 60 },
      { at: index },
    ),
  );
  const unsure = (lease: string, at: number) =>
    notOk('unknown', { kind: 'put', key: 'a', value: 'value-2', lease }, { at });
  const watchRecords = stream('m1', [{ type: 'put', kv: { ...a, lease: '7' } }]);
  const judged = (...leases: string[]) =>
    judge('kv.linearizable', {
      operations: [...granted, ...leases.map((lease, index) => unsure(lease, 10 + index))],
      watchRecords,
    });
  expect(judged('7', '8')).toBe('legal');
  expect(judged('8', '8')).not.toBe('legal');
});

describe('a keep-alive after the revoke was acknowledged', () => {
  const lease = '7';
  const grant = (at: number) =>
    ok(
      { kind: 'lease-grant', lease, ttlSeconds: 60 },
      { kind: 'lease-grant', revision: 1, lease, ttlSeconds: 60 },
      { at },
    );
  const revoke = ok(
    { kind: 'lease-revoke', lease },
    { kind: 'lease-revoke', revision: 1 },
    { at: 20 },
  );
  const renewed = (at: number, ttlSeconds: number) =>
    ok(
      { kind: 'lease-keepalive', lease },
      { kind: 'lease-keepalive', revision: 1, lease, ttlSeconds },
      { at, client: 2 },
    );

  test('must not renew the lease', () => {
    const operations = [grant(10), revoke, renewed(26, 60)];
    expect(judge('lease.revoke-complete', { operations })).toEqual(['renewed-after-revoke']);
    expect(
      judge('lease.revoke-complete', { operations: [...operations.slice(0, 2), renewed(26, 0)] }),
    ).toBe('legal');
  });

  test('may renew it if it was sent before, or if the lease was granted again', () => {
    const concurrent = [grant(10), revoke, renewed(25, 60)];
    expect(judge('lease.revoke-complete', { operations: concurrent })).toBe('not-exercised');
    const again = [grant(10), revoke, grant(30), renewed(40, 60)];
    expect(judge('lease.revoke-complete', { operations: again })).toBe('not-exercised');
  });
});

describe('watches', () => {
  const whole = stream('m1', [putEvent('a', 2), putEvent('b', 3)], { progress: 3 });

  test('must deliver the last event before the revision they reached', () => {
    const short = stream('m2', [putEvent('a', 2)], { progress: 3 });
    const watchRecords = [...whole, ...short];
    expect(judge('watch.reliable', { operations: writes, watchRecords })).toEqual([
      'bookmark-ahead',
    ]);
  });

  test('must deliver everything before an answer about all watches of a stream, unless canceled', () => {
    const [created, events] = stream('m2', [putEvent('a', 2)]);
    const answer = { ...created!, kind: 'progress', watchId: '-1', revision: 3 } as const;
    const judged = (...records: WatchRecord[]) =>
      judge('watch.reliable', { operations: writes, watchRecords: [...whole, ...records] });
    expect(judged(created!, events!, answer)).toEqual(['bookmark-ahead']);
    const canceled = { ...created!, kind: 'canceled', compactRevision: 3 } as const;
    expect(judged(created!, canceled, answer)).toBe('legal');
  });

  describe('that drill keeps open until the end', () => {
    /** The watch of m2 received only the first event. */
    const own = [...stream('m1', [putEvent('a', 2), putEvent('b', 3)]), ...stream('m2', [])].map(
      (record) => ({ ...record, stream: `${record.member}#1` }),
    );
    const watchedToEnd = ['m1', 'm2'];
    const onTwo = (at: number, revision: number) => ({
      ...read('x', revision, { at }),
      member: 'm2',
    });

    test('must reach the last write', () => {
      const judged = { operations: writes, watchRecords: own };
      expect(judge('watch.reliable', judged)).toBe('legal');
      expect(judge('watch.reliable', { ...judged, watchedToEnd })).toBe('unknown');
      expect(judge('watch.reliable', { ...judged, watchedToEnd: ['m1'] })).toBe('legal');
      expect(judge('watch.reliable', { ...judged, watchedToEnd: ['m1', 'm3'] })).toBe('unknown');
    });

    test('fail if their member served the missing events to clients long before', () => {
      const quiet = [...writes, onTwo(100, 3), onTwo(20_000, 3)];
      const judged = { operations: quiet, watchRecords: own, watchedToEnd };
      expect(judge('watch.reliable', judged)).toEqual(['event-missing', 'event-missing']);
    });

    test('are inconclusive if their member stopped answering', () => {
      const down = [...writes, onTwo(100, 3), put('c', 4, { at: 20_000 })];
      const delivered = { ...own[1]!, receivedMs: 20_000, events: [putEvent('c', 4)] };
      const judged = { operations: down, watchRecords: [...own, delivered], watchedToEnd };
      expect(judge('watch.reliable', judged)).toBe('unknown');
    });
  });

  test('that deliver an event twice in a row miss nothing', () => {
    const watchRecords = stream('m1', [putEvent('a', 2), putEvent('a', 2), putEvent('b', 3)]);
    const judged = { operations: writes, watchRecords };
    expect(judge('watch.unique', judged)).toEqual(['delivered-twice']);
    expect(judge('watch.reliable', judged)).toBe('legal');
    expect(judge('watch.atomic', judged)).toBe('not-exercised');
    expect(judge('kv.linearizable', judged)).toBe('legal');
  });

  test.for([
    [deleteEvent('a', 2), 'legal'],
    [putEvent('a', 2), ['delivered-twice']],
  ] as const)('replay a put from before the run, then %j: %j', ([second, expected]) => {
    const watchRecords = stream('m1', [putEvent('a', 2), second]);
    const initial = { revision: 5, kvs: [] };
    expect(judge('watch.unique', { initial, watchRecords })).toEqual(expected);
  });

  test('must not deliver an event at the revision of an earlier progress notification', () => {
    const later = (receivedMs: number, event: WatchEvent): WatchRecord => ({
      ...whole[1]!,
      receivedMs,
      events: [event],
    });
    const watchRecords = [...whole, later(8, putEvent('c', 4)), later(9, putEvent('b', 3))];
    const operations = [...writes, put('c', 4, { at: 30 })];
    expect(judge('watch.bookmarkable', { operations, watchRecords })).toEqual(['after-bookmark']);
  });

  test('may lack the previous value only once its compaction was sent', () => {
    const compact = ok(
      { kind: 'compact', revision: 3 },
      { kind: 'compact', revision: 3 },
      { at: 30 },
    );
    const operations = [put('a', 2, { at: 10 }), put('a', 3, { at: 20 })];
    const second = { ...keyValue('a', 3), createRevision: 2, version: 2 };
    const [created, events] = stream('m1', [putEvent('a', 2), { type: 'put', kv: second }]);
    const request = { ...created!.request!, prevKv: true };
    const watchRecords = [{ ...created!, request }, events!];
    expect(judge('watch.prevkv', { operations, watchRecords })).toEqual([
      'previous-missing-at-start',
    ]);
    const apart = [putEvent('a', 2), { type: 'put', kv: second } as const].map((event) => ({
      ...events!,
      events: [event],
    }));
    const later = { operations, watchRecords: [{ ...created!, request }, ...apart] };
    expect(judge('watch.prevkv', later)).toEqual(['previous-missing']);
    const receivedAt = (receivedMs: number) => ({
      operations: [...operations, compact],
      watchRecords: later.watchRecords.map((record) => ({ ...record, receivedMs })),
    });
    expect(judge('watch.prevkv', receivedAt(30))).toBe('not-exercised');
    expect(judge('watch.prevkv', receivedAt(29))).toEqual(['previous-missing-at-start']);
    const tooLate = { ...later, operations: [...operations, compact] };
    expect(judge('watch.prevkv', tooLate)).toEqual(['previous-missing']);
    const prev = keyValue('b', 2);
    const ofOther = {
      ...events!,
      events: [putEvent('a', 2), { type: 'put', kv: second, prev } as const],
    };
    expect(
      judge('watch.prevkv', { operations, watchRecords: [watchRecords[0]!, ofOther] }),
    ).toEqual(['previous-wrong']);
  });

  test('may lack previous values in several responses only until one has its value', () => {
    const operations = [2, 3, 4].map((revision) => put('a', revision, { at: revision * 10 }));
    const kv = (revision: number) => ({
      ...keyValue('a', revision),
      createRevision: 2,
      version: revision - 1,
    });
    const [created, events] = stream('m1', []);
    const request = { ...created!.request!, prevKv: true };
    const judgeThird = (third: WatchEvent) => {
      const all = [putEvent('a', 2), third, { type: 'put', kv: kv(4) } as const];
      const responses = all.map((event) => ({ ...events!, receivedMs: 51, events: [event] }));
      const watchRecords = [{ ...created!, receivedMs: 50, request }, ...responses];
      return judge('watch.prevkv', { operations, watchRecords });
    };
    const race = 'previous-missing-at-start';
    expect(judgeThird({ type: 'put', kv: kv(3) })).toEqual([race, race]);
    expect(judgeThird({ type: 'put', kv: kv(3), prev: kv(2) })).toEqual(['previous-missing']);
  });
});
