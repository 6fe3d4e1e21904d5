import { describe, expect, test } from 'vitest';
import { durable } from '../../src/assertions/durable.ts';
import { historyAssertion } from '../../src/assertions/history-checks.ts';
import { excuse } from '../../src/assertions/time/excuses.ts';
import type { EpochStart, RecordedEpochStart } from '../../src/record/history/epoch.ts';
import type { KeyValue, Operation, WatchEvent } from '../../src/record/history/operation.ts';
import { apiServer } from '../fixtures/objects.ts';
import {
  deleteEvent,
  finalRead,
  keyValue,
  notOk,
  ok,
  put,
  putEvent,
  runOf,
  stream,
} from '../fixtures/run-builder.ts';

const borderMs = 1000;

/** Epoch 1: k/2 to k/6 at the revisions in their names, 10 ms apart, all acknowledged. */
const before: readonly Operation[] = [2, 3, 4, 5, 6].map((revision) =>
  put(`k/${revision}`, revision, { at: revision * 10, client: revision }),
);
const watchedBefore = stream(
  'm1',
  [2, 3, 4, 5, 6].map((revision) => putEvent(`k/${revision}`, revision)),
);
const upTo4 = [2, 3, 4].map((revision) => keyValue(`k/${revision}`, revision));

function startOf(
  state: readonly KeyValue[] = upTo4,
  more: Partial<EpochStart> = {},
): RecordedEpochStart {
  const start = { kind: 'restore', startedMs: borderMs, restoredRevision: 4 } as const;
  return { ...start, ...more, state: () => state };
}

/** Epoch 2, restored at revision 4: revision 5 is reused for another key. */
const afterwards = [put('k/new', 5, { at: 1100 }, 'new'), finalRead([...upTo4, newKey(5)], 5)];
const watchedAfterwards = stream('m1', [putEvent('k/new', 5, 'new')], { from: 5, at: 1050 });

function newKey(revision: number): KeyValue {
  return keyValue('k/new', revision, 'new');
}

function restoredRun(
  parts: {
    readonly start?: RecordedEpochStart;
    readonly plus?: readonly Operation[];
    readonly afterwards?: readonly Operation[];
    readonly watch?: ReturnType<typeof stream>;
  } = {},
) {
  return runOf({
    operations: [...before, ...(parts.plus ?? []), ...(parts.afterwards ?? afterwards)],
    watch: [...watchedBefore, ...(parts.watch ?? watchedAfterwards)],
    epochStarts: [parts.start ?? startOf()],
  });
}

const durableAllowing = (allowedLoss: 'none' | 'after-restore' | { within: string }) =>
  durable({ allowedLoss }).judge;

describe('checks each epoch separately', () => {
  test('reused revisions do not conflict', () => {
    const verdict = historyAssertion('kv.linearizable').judge(restoredRun());
    expect(verdict.status).toBe('held');
    expect(verdict.counts).toMatchObject({
      epochs: 2,
      operations: 7,
      writes: 6,
      'epoch 1: writes': 5,
      'epoch 2: writes': 1,
      'epoch 2: revisions': 1,
    });
    expect(historyAssertion('watch.reliable').judge(restoredRun()).status).toBe('held');
  });

  test('reused revisions conflict without an epoch start between them', () => {
    const { events, history } = restoredRun();
    const { status } = historyAssertion('kv.linearizable').judge({
      events,
      history: { ...history, epochStarts: [] },
    });
    expect(status).toBe('violated');
  });

  test('reading a value that only the old epoch wrote after the snapshot is a violation', () => {
    const old = ok(
      { kind: 'range', key: 'k/6' },
      { kind: 'range', revision: 5, kvs: [keyValue('k/6', 6)], count: 1 },
      { at: 1200, client: 7 },
    );
    const verdict = historyAssertion('kv.linearizable').judge(restoredRun({ plus: [old] }));
    if (verdict.status !== 'violated') throw new Error(verdict.status);
    expect(verdict.violations[0]).toEqual({
      message:
        'Phantom value: in epoch 2 (restored at revision 4), client 7 read k/6=value-6, written at revision 6, which no client had written',
      operations: [6],
      moments: [{ t: 1205, text: 'phantom value noticed' }],
    });
  });

  test('a read that misses a restored value is a violation', () => {
    const blind = ok(
      { kind: 'range', key: 'k/3' },
      { kind: 'range', revision: 5, kvs: [], count: 0 },
      { at: 1200, client: 7 },
    );
    expect(historyAssertion('kv.linearizable').judge(restoredRun({ plus: [blind] })).status).toBe(
      'violated',
    );
  });

  test('a read at an old revision may return values overwritten before the snapshot', () => {
    const past = (value: string) =>
      ok(
        { kind: 'range', key: 'k/2', revision: 3 },
        { kind: 'range', revision: 5, kvs: [keyValue('k/2', 2, value)], count: 1 },
        { at: 1200, client: 7 },
      );
    const overwritten = { ...keyValue('k/2', 4, 'newer'), createRevision: 2, version: 2 };
    const run = (plus: Operation) =>
      restoredRun({
        start: startOf([overwritten, keyValue('k/3', 3)]),
        plus: [plus],
        afterwards: afterwards.slice(0, 1),
      });
    expect(historyAssertion('kv.linearizable').judge(run(past('value-2'))).status).toBe('held');
    const present = ok(
      { kind: 'range', key: 'k/2' },
      { kind: 'range', revision: 5, kvs: [keyValue('k/2', 2)], count: 1 },
      { at: 1200, client: 7 },
    );
    expect(historyAssertion('kv.linearizable').judge(run(present)).status).toBe('violated');
  });

  test('a watch may start before the snapshot', () => {
    const old = [2, 3, 4].map((revision) => putEvent(`k/${revision}`, revision));
    const sent = (events: readonly WatchEvent[]) =>
      restoredRun({
        watch: stream('m1', [...events, putEvent('k/new', 5, 'new')], {
          from: 2,
          at: 1050,
          progress: 5,
        }),
      });
    const statuses = (run: ReturnType<typeof runOf>) =>
      [
        () => historyAssertion('watch.ordered'),
        () => historyAssertion('watch.bookmarkable'),
        () => historyAssertion('watch.reliable'),
      ].map((each) => each().judge(run).status);
    expect(statuses(sent(old))).toEqual(['held', 'held', 'held']);
    expect(statuses(sent(old.toReversed()))).toEqual(['violated', 'held', 'held']);
  });

  test('operations in flight during the restore are evidence in neither epoch', () => {
    const across = put('k/7', 7, { at: 990, tookMs: 30 });
    const lostRead = ok(
      { kind: 'range', key: 'k/2' },
      { kind: 'range', revision: 6, kvs: [keyValue('k/2', 2)], count: 1 },
      { at: 990, tookMs: 40 },
    );
    const run = restoredRun({ plus: [across, lostRead] });
    expect(historyAssertion('kv.linearizable').judge(run).status).toBe('held');
    expect(durableAllowing('after-restore')(run).counts).toMatchObject({
      leftBehind: 2,
      unknown: 2,
    });
  });

  test('a write that ended with unknown outcome in the old epoch cannot appear in the new one', () => {
    const unsure = { kind: 'put', key: 'k/late', value: 'late' } as const;
    const late = ok(
      { kind: 'range', key: 'k/late' },
      { kind: 'range', revision: 6, kvs: [keyValue('k/late', 6, 'late')], count: 1 },
      { at: 1200 },
    );
    const run = (at: number) =>
      restoredRun({
        plus: [notOk('unknown', unsure, { at, tookMs: 50 }), late],
        afterwards: afterwards.slice(0, 1),
      });
    expect(historyAssertion('kv.linearizable').judge(run(900)).status).toBe('violated');
    expect(historyAssertion('kv.linearizable').judge(run(990)).status).toBe('held');
  });

  test('with a revision bump, new writes continue from the bumped revision and keys keep theirs', () => {
    const bumpedTo = 1_000_000_004;
    const run = restoredRun({
      start: startOf(upTo4, { bumpedTo, compactRevision: bumpedTo }),
      afterwards: [
        put('k/new', bumpedTo + 1, { at: 1100 }, 'new'),
        finalRead([...upTo4, newKey(bumpedTo + 1)], bumpedTo + 1),
      ],
      watch: stream('m1', [putEvent('k/new', bumpedTo + 1, 'new')], {
        from: bumpedTo + 1,
        at: 1050,
      }),
    });
    expect(historyAssertion('kv.linearizable').judge(run).status).toBe('held');
    expect(durableAllowing('after-restore')(run).status).toBe('held');
  });

  test('an empty restored keyspace may have leases granted before the restore', () => {
    const leased: Operation = {
      ...put('k/new', 5, { at: 1100 }, 'new'),
      request: { kind: 'put', key: 'k/new', value: 'new', lease: '77' },
    };
    const event: WatchEvent = { type: 'put', kv: { ...newKey(5), lease: '77' } };
    const watch = stream('m1', [event], { from: 5, at: 1050 });
    const run = restoredRun({ start: startOf([]), afterwards: [leased], watch });
    expect(historyAssertion('lease.attach-valid').judge(run)).toMatchObject({ status: 'held' });
  });

  test('a violation in one epoch does not hide that another was not judged', () => {
    const start = startOf([], { unknownBecause: 'the read timed out' });
    const stale = ok(
      { kind: 'range', key: 'k/2' },
      { kind: 'range', revision: 6, kvs: [], count: 0 },
      { at: 500, client: 7 },
    );
    const { judge } = historyAssertion('kv.linearizable');
    expect(judge(restoredRun({ start, plus: [stale] }))).toMatchObject({
      status: 'violated',
      gaps: [expect.stringContaining('the read timed out')],
    });
    expect(judge(restoredRun({ plus: [stale] }))).not.toHaveProperty('gaps');
  });

  test('an epoch with an unknown initial state is inconclusive', () => {
    const start = startOf([], { unknownBecause: 'nobody answered' });
    expect(historyAssertion('kv.linearizable').judge(restoredRun({ start }))).toMatchObject({
      status: 'inconclusive',
      summary: 'In epoch 2 (restored at revision 4): The initial state is unknown: nobody answered',
    });
    expect(durableAllowing('after-restore')(restoredRun({ start }))).toMatchObject({
      status: 'inconclusive',
    });
  });
});

describe('writes lost in a restore', () => {
  test('are a lower bound with Kubernetes, whose deletions are not counted', () => {
    const run = restoredRun();
    const events = [...run.events, apiServer('m1', {})];
    const [total] = durableAllowing('after-restore')({ ...run, events }).measurements;
    expect(total).toMatchObject({ value: 2, label: 'RPO: acknowledged writes lost, at least' });
  });

  test('are counted and listed if the drill allows loss after the snapshot', () => {
    expect(durableAllowing('after-restore')(restoredRun())).toMatchObject({
      status: 'held',
      summary:
        'No write lost beyond what this drill allows: 6 checked. 2 acknowledged writes of the last 20 ms not in epoch 2 (restored at revision 4): put #3 of client 5 (key "k/5", acknowledged at revision 5 by m1) at 55 ms, put #4 of client 6 (key "k/6", acknowledged at revision 6 by m1) at 65 ms',
      counts: { epochs: 2, leftBehind: 2, lost: 0, 'epoch 1: leftBehind': 2 },
      measurements: [
        { name: 'rpo.writes', value: 2 },
        { name: 'rpo.time', value: 20 },
      ],
    });
  });

  test('are violations by default', () => {
    const verdict = durable().judge(restoredRun());
    if (verdict.status !== 'violated') throw new Error(verdict.status);
    expect(verdict.violations).toMatchObject([
      {
        message:
          'Lost put #3 of client 5 (key "k/5", acknowledged at revision 5 by m1) at 55 ms: not in epoch 2 (restored at revision 4), and this drill allows no loss',
        operations: [3],
        moments: [{ t: 55, member: 'm1', text: 'lost write acknowledged' }],
      },
      { operations: [4] },
    ]);
  });

  test('are violations beyond the allowed time', () => {
    expect(durableAllowing({ within: '20ms' })(restoredRun()).status).toBe('held');
    expect(durableAllowing({ within: '19ms' })(restoredRun())).toMatchObject({
      status: 'violated',
      measurements: [{ value: 2 }, { value: 20, bound: 19 }],
    });
  });

  test('are violations if they are older than the snapshot', () => {
    const without3 = upTo4.filter(({ key }) => key !== 'k/3');
    const run = restoredRun({
      start: startOf(without3),
      afterwards: [put('k/new', 5, { at: 1100 }, 'new'), finalRead([...without3, newKey(5)], 5)],
    });
    const verdict = durableAllowing('after-restore')(run);
    if (verdict.status !== 'violated') throw new Error(verdict.status);
    expect(verdict.violations).toMatchObject([
      {
        message:
          'In epoch 1: Lost put #1 of client 3 (key "k/3", acknowledged at revision 3 by m1): watchers last saw a put of "k/3" = "value-3" at revision 3, but the state that epoch 2 (restored at revision 4) began with (revision 4) has no such key',
        operations: [1],
      },
    ]);
  });

  test('are checked against the restored state if the cluster died before it could notify watchers', () => {
    const unsure = notOk('unknown', { kind: 'put', key: 'k/7', value: 'value-7' }, { at: 70 });
    const run = (state: readonly KeyValue[], restoredRevision: number) =>
      restoredRun({
        start: startOf(state, { kind: 'force-new-cluster', restoredRevision }),
        plus: [unsure],
        afterwards: [
          put('k/new', restoredRevision + 1, { at: 1100 }, 'new'),
          finalRead([...state, newKey(restoredRevision + 1)], restoredRevision + 1),
        ],
        watch: stream('m1', [putEvent('k/new', restoredRevision + 1, 'new')], {
          from: restoredRevision + 1,
          at: 1050,
        }),
      });
    const upTo6 = [2, 3, 4, 5, 6].map((revision) => keyValue(`k/${revision}`, revision));
    expect(durable().judge(run([...upTo6, keyValue('k/7', 7)], 7)).status).toBe('held');
    expect(durable().judge(run([...upTo6.slice(1), keyValue('k/7', 7)], 7)).status).toBe(
      'violated',
    );
    expect(durable().judge(run(upTo6, 9))).toMatchObject({
      status: 'inconclusive',
      summary:
        'In epoch 1: The state that epoch 2 (forced at revision 9) began with (revision 9) cannot be checked: watchers cover only revisions 1 to 6',
    });
  });

  describe('if the watchers end before the snapshot', () => {
    const lossesOf = durableAllowing('after-restore');
    const unsure = (key: string, at: number, client: number) =>
      notOk('unknown', { kind: 'delete', key }, { at, client });
    /** Watched up to revision 5; only the snapshot and the clients know revisions 6 and 7. */
    const run = (kept: readonly number[], restoredRevision: number, plus: readonly Operation[]) => {
      const state = kept.map((revision) => keyValue(`k/${revision}`, revision));
      const next = restoredRevision + 1;
      const epochStarts = [startOf(state, { restoredRevision })];
      const watch = [2, 3, 4, 5].map((revision) => putEvent(`k/${revision}`, revision));
      return runOf({
        operations: [
          ...before,
          ...plus,
          put('k/new', next, { at: 1100 }, 'new'),
          finalRead([...state, newKey(next)], next),
        ],
        watch: [
          ...stream('m1', watch),
          ...stream('m1', [putEvent('k/new', next, 'new')], { from: next, at: 1050 }),
        ],
        epochStarts,
      });
    };

    test('a delete of unknown outcome explains no missing key if every revision is accounted for', () => {
      expect(lossesOf(run([2, 4, 5, 6], 6, [unsure('k/3', 40, 8)]))).toMatchObject({
        status: 'violated',
        violations: [{ operations: [1] }],
      });
    });

    test('deletes of unknown outcome explain no more missing keys than there are unaccounted revisions', () => {
      const both = [unsure('k/3', 40, 8), unsure('k/4', 45, 9)];
      expect(lossesOf(run([2, 5, 6], 7, both))).toMatchObject({
        status: 'violated',
        violations: [{ operations: [2] }],
      });
    });

    test('a missing key that may have been deleted is inconclusive', () => {
      expect(lossesOf(run([2, 4, 5, 6], 7, [unsure('k/3', 40, 8)]))).toMatchObject({
        status: 'inconclusive',
        summary:
          'In epoch 1: 1 key missing from the state that epoch 2 (restored at revision 7) began with, either lost or deleted at an unwatched revision: "k/3"',
      });
    });

    test('a missing key with an acknowledged delete is not lost, but the delete cannot be checked', () => {
      const deleted = ok(
        { kind: 'delete', key: 'k/3' },
        { kind: 'delete', revision: 7, deleted: 1 },
        { at: 70, client: 8 },
      );
      expect(lossesOf(run([2, 4, 5, 6], 7, [deleted]))).toMatchObject({
        status: 'inconclusive',
        summary:
          'In epoch 1: 1 acknowledged write cannot be checked: watchers cover only revisions 1 to 5',
      });
    });

    test('a key deleted in a transaction is not lost if the snapshot has the put of the same transaction', () => {
      const shown = { kind: 'put', key: 'k/7', value: 'value-7' } as const;
      const txn = notOk(
        'unknown',
        { kind: 'txn', compare: [], success: [shown, { kind: 'delete', key: 'k/3' }], failure: [] },
        { at: 70, client: 8 },
      );
      expect(lossesOf(run([2, 4, 5, 6, 7], 7, [txn])).status).toBe('held');
    });

    test('a value that was written before does not show that a delete was executed earlier', () => {
      const again = { kind: 'put', key: 'k/5', value: 'value-5' } as const;
      const txn = notOk(
        'unknown',
        { kind: 'txn', compare: [], success: [{ kind: 'delete', key: 'k/3' }], failure: [again] },
        { at: 70, client: 8 },
      );
      const other = notOk('unknown', { ...again, key: 'k/9' }, { at: 71, client: 9 });
      expect(lossesOf(run([2, 4, 5, 6], 7, [txn, other])).status).toBe('inconclusive');
    });

    test('a key without a write is a violation', () => {
      expect(lossesOf(run([2, 3, 4, 5, 6, 7], 7, []))).toMatchObject({
        status: 'violated',
        summary:
          'In epoch 1: The state that epoch 2 (restored at revision 7) began with (revision 7) has key "k/7" from revision 7, but no watcher saw that write',
      });
      const unsureOf = (value: string) =>
        notOk('unknown', { kind: 'put', key: 'k/7', value }, { at: 70, client: 8 });
      expect(lossesOf(run([2, 3, 4, 5, 6, 7], 7, [unsureOf('value-7')])).status).toBe('held');
      expect(lossesOf(run([2, 3, 4, 5, 6, 7], 7, [unsureOf('other')])).status).toBe('violated');
    });

    test('a write that the watchers saw does not account for an unwatched revision', () => {
      const seen = notOk('unknown', { kind: 'put', key: 'k/5', value: 'value-5' }, { at: 50 });
      const { history, events } = run([2, 3, 4, 5, 6], 7, [seen]);
      const operations = [...history.operations()].filter((each) => each !== before[3]);
      expect(
        lossesOf({ events, history: { ...history, operations: () => operations } }),
      ).toMatchObject({ status: 'inconclusive' });
    });
  });

  test('a forced cluster may have revoked a lease before the watches began', () => {
    const leased = { ...keyValue('k/3', 3), lease: '77' };
    const kept = upTo4.filter(({ key }) => key !== 'k/3');
    const judged = (kind: EpochStart['kind'], restoredRevision: number) => {
      const next = restoredRevision + 1;
      const unsure = notOk('unknown', { kind: 'put', key: 'k/9', value: 'lost' }, { at: 70 });
      const run = runOf({
        operations: [
          ...before.slice(0, 3),
          unsure,
          put('k/new', next, { at: 1100 }, 'new'),
          finalRead([...kept, newKey(next)], next),
        ],
        watch: [
          ...stream('m1', [putEvent('k/2', 2), { type: 'put', kv: leased }, putEvent('k/4', 4)]),
          ...stream('m1', [putEvent('k/new', next, 'new')], { from: next, at: 1050 }),
        ],
        epochStarts: [startOf(kept, { kind, restoredRevision })],
      });
      return durableAllowing('after-restore')(run).status;
    };
    expect(judged('force-new-cluster', 5)).toBe('held');
    expect(judged('force-new-cluster', 4)).toBe('violated');
    expect(judged('restore', 4)).toBe('violated');
  });
});

describe('a second restore from a backup of the first epoch', () => {
  const upTo = (last: number) =>
    before.slice(0, last - 1).map((_, i) => keyValue(`k/${i + 2}`, i + 2));
  /** Restores revision `first`, then `second`. One write is made in each epoch. */
  const run = (
    first: number,
    second: number,
    bump = 0,
    state = upTo(second),
    watched = watchedBefore,
  ) => {
    const start = (startedMs: number, restoredRevision: number, kvs: readonly KeyValue[]) =>
      startOf(kvs, {
        startedMs,
        restoredRevision,
        takenMs: 80,
        ...(bump > 0 && { bumpedTo: bump + restoredRevision }),
      });
    const [between, last] = [bump + first + 1, bump + second + 1];
    return runOf({
      operations: [
        ...before,
        put('k/between', between, { at: 1100 }),
        put('k/last', last, { at: 2100 }),
        finalRead([...state, keyValue('k/last', last)], last),
      ],
      watch: [
        ...watched,
        ...stream('m1', [putEvent('k/between', between)], { from: between, at: 1050 }),
        ...stream('m2', [putEvent('k/last', last)], { from: last, at: 2050 }),
      ],
      epochStarts: [start(borderMs, first, upTo(first)), start(2000, second, state)],
    });
  };

  test.each([
    ['the same backup', 4, 4, 3],
    ['an older one', 6, 4, 3],
    ['a newer one', 4, 6, 1],
  ])('loses only what is newer: %s', (_, first, second, writes) => {
    for (const bump of [0, 1_000_000_000])
      expect(durableAllowing('after-restore')(run(first, second, bump))).toMatchObject({
        status: 'held',
        counts: { leftBehind: writes },
      });
  });

  test('counts the loss from the time of the backup', () => {
    expect(durableAllowing({ within: '1s' })(run(6, 6)).status).toBe('violated');
    expect(durableAllowing({ within: '2s' })(run(6, 6)).status).toBe('held');
  });

  test('is a violation if the backup lacks a write', () => {
    const state = upTo(6).filter(({ key }) => key !== 'k/3');
    expect(durableAllowing('after-restore')(run(4, 6, 0, state)).status).toBe('violated');
  });

  test('is a violation if the backup lacks a write that only the first one shows', () => {
    const watched = stream('m1', [putEvent('k/2', 2), putEvent('k/3', 3), putEvent('k/4', 4)]);
    const judged = (state: readonly KeyValue[]) =>
      durableAllowing('after-restore')(run(6, 6, 0, [...state], watched)).status;
    expect(judged(upTo(6))).toBe('held');
    expect(judged(upTo(5))).not.toBe('held');
  });

  test('compares each backup with what had happened until then', () => {
    const judged = (kvs: readonly KeyValue[], seen: readonly number[]) => {
      const forced = { kind: 'force-new-cluster', restoredRevision: 4 } as const;
      const older = { startedMs: 2000, restoredRevision: 3, takenMs: 35 };
      const gone = { kind: 'delete', revision: 4, deleted: 1 } as const;
      return durableAllowing('after-restore')(
        runOf({
          operations: [
            put('k', 2, { at: 20 }),
            put('k', 3, { at: 30 }),
            ok({ kind: 'delete', key: 'k' }, gone, { at: 40 }),
            finalRead(kvs, 3),
          ],
          watch: stream(
            'm1',
            seen.map((revision) => putEvent('k', revision)),
          ),
          epochStarts: [startOf([], forced), startOf(kvs, older)],
        }),
      ).status;
    };
    const kept = [keyValue('k', 3)];
    expect(judged(kept, [2, 3])).toBe('held');
    expect(judged(kept, [2])).toBe('inconclusive');
    // The later deletion explains no missing key.
    expect(judged([], [2, 3])).toBe('violated');
  });
});

test('the allowed loss is stored with the run', () => {
  expect(durable().options).toEqual({});
  expect(durable({ allowedLoss: { within: '2s' } }).options).toEqual({
    allowedLoss: { within: 2000 },
  });
});

describe('on a cluster that others use, too', () => {
  const began = {
    kind: 'shared',
    startedMs: 0,
    restoredRevision: 1,
    state: (): KeyValue[] => [],
  } as const;
  const shared = (...plus: readonly Operation[]) => {
    const run = restoredRun({ plus });
    const kept = durableAllowing('after-restore')({ ...run, history: { ...run.history, began } });
    const judged = historyAssertion('kv.linearizable').judge({
      ...run,
      history: { ...run.history, began },
    });
    return [kept.status, judged.status];
  };
  /** Others may have written revisions 7 and 8, which no watch has told. */
  const last = put('k/9', 9, { at: 900, client: 9 });

  test('the last writes before a restore need no watch', () => {
    expect(shared(last)).toEqual(['held', 'held']);
  });

  test('a wrong read before them is still found', () => {
    const wrong = ok(
      { kind: 'range', key: 'k/2' },
      { kind: 'range', revision: 6, kvs: [], count: 0 },
      { at: 800, client: 10 },
    );
    expect(shared(wrong, last)[1]).toBe('violated');
  });
});

test.each([
  [15, 'inconclusive'],
  [5, 'violated'],
])('a backup that is 10 ms too old after a stall of %d ms is %s', (lastedMs, status) => {
  const { events, history } = restoredRun();
  const stall = { type: 'stall', t: 62, where: 'drill', lastedMs } as const;
  const run = { events: [...events, stall], history };
  expect(excuse(run, durableAllowing({ within: '10ms' })(run)).status).toBe(status);
});

test.each([
  [{ version: 7 }, 'version 7 instead of 1'],
  [{ createRevision: 1 }, 'create revision 1 instead of 2'],
  [{ lease: '9' }, 'lease 9 instead of none'],
])('durable fails if a restore changes a key to %o', (change, told) => {
  const state = upTo4.with(0, { ...keyValue('k/2', 2), ...change });
  const run = restoredRun({
    start: startOf(state),
    afterwards: [put('k/new', 5, { at: 1100 }, 'new'), finalRead([...state, newKey(5)], 5)],
  });
  expect(durableAllowing('after-restore')(run)).toMatchObject({
    status: 'violated',
    summary: expect.stringContaining(`has key "k/2" with ${told}`),
    counts: { lost: 0 },
  });
});

test('a watch that replays a part of the restored history contradicts nothing', () => {
  const kept = [keyValue('k/4', 4)];
  const run = runOf({
    operations: [put('k/4', 4, { at: 40 }), afterwards[0]!, finalRead([...kept, newKey(5)], 5)],
    watch: [
      ...stream('m1', [putEvent('k/2', 2), deleteEvent('k/2', 3), putEvent('k/4', 4)]),
      ...watchedAfterwards,
      ...stream('m2', [putEvent('k/2', 2)], { from: 2, at: 1200 }),
    ],
    epochStarts: [startOf(kept)],
  });
  expect(durable().judge(run).status).toBe('held');
});

test('an old backup also undoes the writes that an epoch in between had kept', () => {
  const forced = startOf([...upTo4, newKey(5)], {
    kind: 'force-new-cluster',
    startedMs: 2000,
    restoredRevision: 5,
  });
  const run = runOf({
    operations: [...before, afterwards[0]!, finalRead(upTo4, 4)],
    watch: [...watchedBefore, ...watchedAfterwards],
    epochStarts: [startOf(), forced, startOf(upTo4, { startedMs: 3000, takenMs: 48 })],
  });
  expect(durable().judge(run).summary).toBe('3 acknowledged writes were lost');
});

test('writes that a second restore brought back are lost again if a third one returns to the first', () => {
  const all = before.map((_, index) => keyValue(`k/${index + 2}`, index + 2));
  const run = runOf({
    operations: [...before, finalRead(upTo4, 4)],
    watch: watchedBefore,
    epochStarts: [
      startOf(upTo4, { takenMs: 48 }),
      startOf(all, { startedMs: 2000, restoredRevision: 6, takenMs: 80 }),
      startOf(upTo4, { startedMs: 3000, takenMs: 1500 }),
    ],
  });
  expect(durable().judge(run).summary).toBe('2 acknowledged writes were lost');
});

test('a backup from before the run keeps none of its writes', () => {
  const old = [keyValue('other', 4)];
  const run = restoredRun({
    start: startOf(old, { takenMs: -86_400_000 }),
    afterwards: [afterwards[0]!, finalRead([newKey(5), ...old], 5)],
  });
  expect(durableAllowing('after-restore')(run)).toMatchObject({
    status: 'held',
    counts: { leftBehind: 5 },
  });
});

test.each([
  [1100, 'held'],
  [9100, 'violated'],
])('a restored lease whose id is granted again at 9 s, with a key from %d ms', (at, status) => {
  const [lease, ttlSeconds] = ['7', 5];
  const kv = { ...newKey(5), lease };
  const granted = { kind: 'lease-grant', lease, ttlSeconds } as const;
  const run = restoredRun({
    afterwards: [
      ok(
        { kind: 'put', key: kv.key, value: kv.value, lease },
        { kind: 'put', revision: 5 },
        { at },
      ),
      ok(granted, { ...granted, revision: at < 9000 ? 6 : 4 }, { at: 9000 }),
      finalRead(upTo4, 6),
    ],
    watch: stream('m1', [{ type: 'put', kv }, deleteEvent(kv.key, 6)], { from: 5, at: at + 1000 }),
  });
  expect(historyAssertion('lease.no-early-expiry').judge(run).status).toBe(status);
});

test('writes that an old backup undid are not lost if the last restore brings them back', () => {
  const all = [...upTo4, newKey(5)];
  const run = runOf({
    operations: [...before, afterwards[0]!, finalRead(all, 5)],
    watch: [...watchedBefore, ...watchedAfterwards],
    epochStarts: [
      startOf(upTo4, { takenMs: 48 }),
      startOf(upTo4, { startedMs: 2000, takenMs: 48 }),
      startOf(all, { startedMs: 3000, restoredRevision: 5, takenMs: 1900 }),
    ],
  });
  expect(durable().judge(run).counts).toMatchObject({
    'epoch 2: writes': 1,
    'epoch 2: leftBehind': 0,
  });
});
