import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { durable } from '../../src/assertions/durable.ts';
import type { Operation, WatchEvent, WatchRecord } from '../../src/record/history/operation.ts';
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

const judge = durable().judge;
const aPut = { kind: 'put', key: 'k/9', value: 'unsure' } as const;

/** Puts of k/2 to k/`last`, each at the revision in its name. */
const puts = (last: number): Operation[] =>
  revisions(last).map((revision) => put(`k/${revision}`, revision, { at: revision }));
const events = (last: number): WatchEvent[] =>
  revisions(last).map((revision) => putEvent(`k/${revision}`, revision));
const values = (last: number) =>
  revisions(last).map((revision) => keyValue(`k/${revision}`, revision));
const revisions = (last: number) => Array.from({ length: last - 1 }, (_, index) => index + 2);

/** One page of a read of the whole keyspace at revision 4. */
const page = (
  key: string,
  kvs: readonly ReturnType<typeof keyValue>[],
  count: number,
  at: number,
) =>
  ok(
    { kind: 'range', key, end: '\0', ...(key === '\0' ? {} : { revision: 4 }) },
    { kind: 'range', revision: 4, kvs, count },
    { at },
  );

describe('passes', () => {
  test('if every write is found at its acknowledged revision', () => {
    const run = runOf({
      operations: [...puts(100), finalRead(values(100), 100)],
      watch: [...stream('m1', events(100)), ...stream('m2', events(60))],
    });
    expect(judge(run)).toEqual({
      assertion: 'durable',
      title: 'No acknowledged write is lost',
      status: 'held',
      summary: 'No acknowledged write lost: 99 checked',
      counts: { writes: 99, lost: 0, undecided: 0, unknown: 0, unknownExecuted: 0, failed: 0 },
      measurements: [
        {
          name: 'rpo.writes',
          label: 'RPO: acknowledged writes lost',
          value: 0,
          unit: 'count',
          bound: 0,
        },
      ],
    });
  });

  test('with deletes, transactions and writes of unknown outcome', () => {
    const remove = { kind: 'delete', key: 'k/', end: 'k0' } as const;
    const operations = [
      ...puts(3),
      ok(remove, { kind: 'delete', revision: 4, deleted: 2 }, { at: 10 }),
      ok({ ...remove, key: 'none' }, { kind: 'delete', revision: 4, deleted: 0 }, { at: 11 }),
      ok(
        {
          kind: 'txn',
          compare: [],
          success: [{ kind: 'put', key: 'a', value: 'x' }],
          failure: [{ kind: 'put', key: 'a', value: 'y' }],
        },
        { kind: 'txn', revision: 5, succeeded: false, results: [{ kind: 'put', revision: 5 }] },
        { at: 12 },
      ),
      notOk('unknown', aPut, { at: 13 }),
      notOk('unknown', { ...aPut, value: 'never seen' }, { at: 14 }),
      finalRead([keyValue('a', 5, 'y'), keyValue('k/9', 6, 'unsure')], 6),
    ];
    const log = [
      ...events(3),
      deleteEvent('k/2', 4),
      deleteEvent('k/3', 4),
      putEvent('a', 5, 'y'),
      putEvent('k/9', 6, 'unsure'),
    ];
    expect(judge(runOf({ operations, watch: stream('m1', log) }))).toMatchObject({
      status: 'held',
      summary: 'No acknowledged write lost: 4 checked',
    });
  });

  test('with a paged final read, interleaved with a read of another member, and a stream completed by a progress notification', () => {
    const operations = [
      ...puts(4),
      page('\0', values(3), 3, 30_000),
      { ...page('\0', values(3), 3, 30_050), member: 'm2' },
      page('k/3\0', values(4).slice(2), 1, 30_100),
    ];
    const watch = stream('m1', events(4), { progress: 4 });
    expect(judge(runOf({ operations, watch })).status).toBe('held');
  });
});

test.each(['failed', 'never-sent', 'unknown'] as const)(
  'passes if a put is repeated with the same value after it was %s',
  (status) => {
    const operations = [notOk(status, aPut, { at: 1 }), put('k/9', 2, { at: 2 }, 'unsure')];
    const watch = stream('m1', [putEvent('k/9', 2, 'unsure')]);
    const read = finalRead([keyValue('k/9', 2, 'unsure')], 2);
    expect(judge(runOf({ operations: [...operations, read], watch })).status).toBe('held');
  },
);

test('does not take a read without values for the final one', () => {
  const names = values(5).map((kv) => ({ ...kv, value: '' }));
  const read = finalRead(names, 5, 20_000);
  const listing = { ...read, member: 'm2', request: { ...read.request, keysOnly: true } } as const;
  const run = runOf({
    operations: [...puts(5), listing, finalRead(values(5), 5)],
    watch: stream('m1', events(5)),
  });
  expect(judge(run).status).toBe('held');
});

describe('fails', () => {
  test('and names the one lost write', () => {
    const lost = put('k/17', 50, { at: 50, client: 7 }, 'precious');
    const operations = puts(100).map((operation) =>
      operation.invokedMs === 50 ? lost : operation,
    );
    const run = runOf({
      operations: [...operations, finalRead(values(100), 100)],
      watch: stream('m1', events(100)),
    });
    expect(judge(run)).toMatchObject({
      status: 'violated',
      counts: { writes: 99, lost: 1 },
      violations: [
        {
          message:
            'Lost put #48 of client 7 (key "k/17", acknowledged at revision 50 by m1): revision 50 is a put of "k/50" = "value-50" instead',
          operations: [48],
        },
      ],
      measurements: [{ name: 'rpo.writes', value: 1, bound: 0 }],
    });
  });

  test('if a range delete removed only some of its keys', () => {
    const remove = { kind: 'delete', key: 'k/', end: 'k0' } as const;
    const operations = [
      ...puts(3),
      ok(remove, { kind: 'delete', revision: 4, deleted: 2 }, { at: 10 }),
      finalRead([keyValue('k/3', 3)], 4),
    ];
    const watch = stream('m1', [...events(3), deleteEvent('k/2', 4)]);
    expect(judge(runOf({ operations, watch }))).toMatchObject({
      status: 'violated',
      counts: { lost: 1 },
    });
  });

  test('if no watcher saw an acknowledged revision', () => {
    const log = events(10).filter((_, index) => index !== 3);
    const kvs = values(10).filter((_, index) => index !== 3);
    const run = runOf({ operations: [...puts(10), finalRead(kvs, 10)], watch: stream('m1', log) });
    expect(judge(run)).toMatchObject({
      status: 'violated',
      summary: '1 acknowledged write was lost',
      violations: [
        {
          message:
            'Lost put #3 of client 1 (key "k/5", acknowledged at revision 5 by m1): watchers saw no event at revision 5',
        },
      ],
    });
  });

  test('if watchers saw a write that the final read lacks', () => {
    const run = runOf({
      operations: [...puts(5), finalRead(values(4), 5)],
      watch: stream('m1', events(5)),
    });
    expect(judge(run)).toMatchObject({
      status: 'violated',
      counts: { lost: 1 },
      violations: [
        {
          message:
            'Lost put #3 of client 1 (key "k/5", acknowledged at revision 5 by m1): watchers last saw a put of "k/5" = "value-5" at revision 5, but the final read through m1 (revision 5) has no such key',
        },
      ],
    });
  });

  test('if a write is missing on one member only', () => {
    const onTwo = { ...finalRead(values(4), 5, 30_000), member: 'm2' };
    const run = runOf({
      operations: [...puts(5), onTwo, finalRead(values(5), 5, 30_001)],
      watch: stream('m1', events(5)),
    });
    expect(judge(run)).toMatchObject({
      status: 'violated',
      counts: { lost: 1 },
      summary: '1 acknowledged write was lost',
      violations: [
        {
          message:
            'Lost put #3 of client 1 (key "k/5", acknowledged at revision 5 by m1): watchers last saw a put of "k/5" = "value-5" at revision 5, but the final read through m2 (revision 5) has no such key',
        },
      ],
    });
  });

  test('without watchers, if the final read is older than the write', () => {
    const run = runOf({ operations: [...puts(5), finalRead(values(4), 4)] });
    expect(judge(run)).toMatchObject({
      status: 'violated',
      summary: '1 acknowledged write was lost',
      violations: [
        {
          message:
            'Lost put #3 of client 1 (key "k/5", acknowledged at revision 5 by m1): the final read through m1 ends at revision 4',
        },
      ],
    });
  });

  test('without watchers, if the final read returns an older value', () => {
    const operations = [put('k/2', 2, { at: 2 }), put('k/2', 3, { at: 3 })];
    const run = runOf({ operations: [...operations, finalRead([keyValue('k/2', 2)], 7)] });
    expect(judge(run)).toMatchObject({
      status: 'violated',
      summary: '1 acknowledged write was lost',
      violations: [
        {
          message:
            'Lost put #1 of client 1 (key "k/2", acknowledged at revision 3 by m1): the final read through m1 (revision 7) has key "k/2" from revision 2',
        },
      ],
    });
  });

  test('if a deleted key reappears', () => {
    const request = { kind: 'delete', key: 'k/2' } as const;
    const remove = ok(request, { kind: 'delete', revision: 3, deleted: 1 }, { at: 9 });
    const run = runOf({
      operations: [...puts(2), remove, finalRead(values(2), 3)],
      watch: stream('m1', [...events(2), deleteEvent('k/2', 3)]),
    });
    expect(judge(run)).toMatchObject({
      status: 'violated',
      summary: '1 acknowledged write was lost',
      violations: [
        {
          message:
            'Lost delete #1 of client 1 (key "k/2", acknowledged at revision 3 by m1): watchers last saw a delete of "k/2" at revision 3, but the final read through m1 (revision 3) has it from revision 2',
        },
      ],
    });
  });

  test('but not for a refused write whose value was there before it was sent', () => {
    const run = runOf({
      operations: [
        put('k/2', 3, { at: 2 }),
        notOk('failed', aPut, { at: 900 }),
        finalRead([keyValue('k/2', 3), keyValue('k/9', 2, 'unsure')], 3),
      ],
      watch: stream('m1', [putEvent('k/9', 2, 'unsure'), putEvent('k/2', 3)]),
    });
    expect(judge(run).status).not.toBe('violated');
  });

  test.for([
    [900, 'Put #0 of client 1 (key "k/9", refused by m1) was'],
    [
      50,
      'Put #1 of client 1 (key "k/9", refused by m1), or an earlier refused write of that value, was',
    ],
  ] as const)('if one of two refused attempts was applied, the second at %i ms', ([at, said]) => {
    const run = runOf({
      operations: [
        notOk('failed', aPut, { at: 1 }),
        put('k/2', 3, { at: 100 }),
        notOk('failed', aPut, { at }),
        finalRead([keyValue('k/2', 3), keyValue('k/9', 2, 'unsure')], 3),
      ],
      watch: stream('m1', [putEvent('k/9', 2, 'unsure'), putEvent('k/2', 3)]),
    });
    expect(judge(run).summary).toContain(`${said} applied anyway, at revision 2`);
  });

  test('if a refused write was applied', () => {
    const run = runOf({
      operations: [
        ...puts(2),
        notOk('failed', aPut, { at: 9 }),
        finalRead([...values(2), keyValue('k/9', 3, 'unsure')], 3),
      ],
      watch: stream('m1', [...events(2), putEvent('k/9', 3, 'unsure')]),
    });
    expect(judge(run)).toMatchObject({
      status: 'violated',
      counts: { lost: 0, failed: 1 },
      violations: [
        {
          message:
            'Put #1 of client 1 (key "k/9", refused by m1) was applied anyway, at revision 3',
          operations: [1],
        },
      ],
    });
  });

  test('if watchers of two members saw different events', () => {
    const run = runOf({
      operations: [...puts(3), finalRead(values(3), 3)],
      watch: [
        ...stream('m1', events(3)),
        ...stream('m2', [putEvent('k/2', 2), putEvent('k/3', 3, 'other')]),
      ],
    });
    expect(judge(run)).toMatchObject({
      status: 'violated',
      summary:
        'Members disagree at revision 3: the watch on m2 saw a put of "k/3" = "other", another saw a put of "k/3" = "value-3"',
    });
  });

  test('if a key exists that was never written', () => {
    const run = runOf({
      operations: [...puts(2), finalRead([...values(2), keyValue('ghost', 2)], 2)],
      watch: stream('m1', events(2)),
    });
    expect(judge(run)).toMatchObject({ status: 'violated' });
  });

  test('and counts every lost write', () => {
    const run = runOf({ operations: [...puts(251), finalRead([], 1)] });
    expect(judge(run)).toMatchObject({ status: 'violated', counts: { lost: 250 } });
  });
});

describe('is inconclusive', () => {
  test('if no write was acknowledged', () => {
    const operations = [notOk('unknown', aPut, { at: 9 }), finalRead([], 1)];
    expect(judge(runOf({ operations, watch: stream('m1', []) }))).toMatchObject({
      status: 'inconclusive',
      summary: 'No write was acknowledged, so none could be lost',
      measurements: [],
    });
  });

  test('without a final read', () => {
    expect(judge(runOf({ operations: puts(5), watch: stream('m1', events(5)) }))).toMatchObject({
      status: 'inconclusive',
      summary: 'The keyspace was not read at the end',
    });
  });

  test('if the final read started before the last writes', () => {
    const operations = [...puts(5), finalRead(values(5), 5, 4)];
    expect(judge(runOf({ operations, watch: stream('m1', events(5)) }))).toMatchObject({
      status: 'inconclusive',
      summary: 'The final read started before 4 writes were acknowledged',
    });
  });

  test('without watchers, if the final read may have missed a write', () => {
    const operations = [...puts(5), finalRead(values(4), 4, 4)];
    expect(judge(runOf({ operations })).status).toBe('inconclusive');
  });

  test('if keys were overwritten at unwatched revisions', () => {
    const operations = [put('k', 2, { at: 2 }), put('k', 3, { at: 3 }), put('k', 4, { at: 4 })];
    const watch = stream('m1', [putEvent('k', 4)], { from: 4 });
    const run = runOf({ operations: [...operations, finalRead([keyValue('k', 4)], 4)], watch });
    expect(judge(run)).toMatchObject({
      status: 'inconclusive',
      summary: '2 acknowledged writes cannot be checked: watchers cover only revisions 4 to 4',
    });
  });

  test('without watchers, even if every value is there', () => {
    expect(judge(runOf({ operations: [...puts(5), finalRead(values(5), 5)] }))).toMatchObject({
      status: 'inconclusive',
      summary: 'The final read (revision 5) cannot be checked: watchers cover no revision',
    });
  });
});

describe('golden histories of the checker', () => {
  const golden = (name: string) => {
    const path = join(import.meta.dirname, '../golden', `${name}.json`);
    const { operations, watchRecords } = JSON.parse(readFileSync(path, 'utf8')) as {
      operations: Operation[];
      watchRecords: WatchRecord[];
    };
    return judge(runOf({ operations, watch: watchRecords }));
  };

  test('detects an acknowledged write that a power loss destroyed and whose revision was reused', () => {
    const verdict = golden('lost-write');
    if (verdict.status !== 'violated') throw new Error(verdict.status);
    expect(verdict.violations[0]).toMatchObject({
      message: expect.stringMatching(/^Lost put #1 of client 2 \(key "b".*\): /),
      operations: [1],
    });
  });

  test('finds no loss in a correct history, but misses the final read', () => {
    expect(golden('sound')).toMatchObject({
      status: 'inconclusive',
      summary: 'The keyspace was not read at the end',
      counts: { lost: 0 },
    });
  });
});

test('a refused put is not blamed for a value that a put of unknown outcome kept', () => {
  const keeps = { kind: 'put', key: 'k/9', value: '', ignoreValue: true } as const;
  const run = runOf({
    operations: [
      notOk('failed', aPut, { at: 1 }),
      put('k/9', 2, { at: 20 }, 'unsure'),
      notOk('unknown', keeps, { at: 40 }),
      finalRead([keyValue('k/9', 3, 'unsure')], 3),
    ],
    watch: stream('m1', [putEvent('k/9', 2, 'unsure'), putEvent('k/9', 3, 'unsure')]),
  });
  expect(judge(run).status).toBe('held');
});

describe('a transaction that deletes all keys from one on, and puts one of them', () => {
  const success = [
    { kind: 'delete', key: 'k/', end: '\0' },
    { kind: 'put', key: 'k/2', value: 'value-3' },
  ] as const;
  const results = [
    { kind: 'delete', revision: 3, deleted: 1 },
    { kind: 'put', revision: 3 },
  ] as const;
  const replaced = ok(
    { kind: 'txn', compare: [], success, failure: [] },
    { kind: 'txn', revision: 3, succeeded: true, results },
    { at: 20 },
  );
  const both = [deleteEvent('k/2', 3), putEvent('k/2', 3)];
  const watchOn = (member: string, last: readonly WatchEvent[]): WatchRecord[] => {
    const records = stream(member, events(2));
    return [...records, { ...records.at(-1)!, revision: 3, events: last }];
  };
  const statusOf = (watch: readonly WatchRecord[], kept = [keyValue('k/2', 3)]) =>
    judge(runOf({ operations: [...puts(2), replaced, finalRead(kept, 3)], watch })).status;

  test('passes, also if a watch without deletes is first', () => {
    expect(statusOf([...watchOn('m1', both), ...watchOn('m2', both)])).toBe('held');
    expect(statusOf([...watchOn('m1', both.slice(1)), ...watchOn('m2', both)])).toBe('held');
  });

  test('fails if the put is lost', () => {
    expect(statusOf(watchOn('m1', both), [])).toBe('violated');
  });
});

test.each([
  ['is undecided if its key is gone', 4, [], 'inconclusive'],
  ['is lost if its key is still there', 4, [keyValue('k/2', 2)], 'violated'],
  ['is undecided if its key is gone, and the watch began earlier', 3, [], 'inconclusive'],
  ['is lost if its key is there, and the watch began earlier', 3, [keyValue('k/2', 2)], 'violated'],
])('a deletion that a resumed watch lacks %s', (_, from, left, status) => {
  const operations = [
    ...puts(3),
    ok({ kind: 'delete', key: 'k/2' }, { kind: 'delete', revision: 4, deleted: 1 }, { at: 10 }),
    put('k/5', 5, { at: 20 }),
    finalRead([...left, keyValue('k/3', 3), keyValue('k/5', 5)], 5),
  ];
  const watch = [...stream('m1', events(3)), ...stream('m1', [putEvent('k/5', 5)], { from })];
  expect(judge(runOf({ operations, watch })).status).toBe(status);
});

describe('a write whose event a watch dropped', () => {
  const log = events(10).filter((_, index) => index !== 3);
  const others = values(10).filter((_, index) => index !== 3);
  const judged = (more: readonly Operation[], seen: readonly WatchEvent[]) =>
    judge(runOf({ operations: [...puts(10), ...more], watch: stream('m1', [...log, ...seen]) }));
  const notLost = { status: 'inconclusive', counts: { lost: 0 } };

  test('is not lost if the final read has it', () =>
    expect(judged([finalRead(values(10), 10)], [])).toMatchObject(notLost));

  test('is not decided if it was overwritten', () => {
    const more = [put('k/5', 11, { at: 11 }), finalRead([...others, keyValue('k/5', 11)], 11)];
    expect(judged(more, [putEvent('k/5', 11)])).toMatchObject(notLost);
  });

  test.for([undefined, 'k/6'])('is not decided if it was deleted, up to %s', (end) => {
    const remove = { kind: 'delete', key: 'k/5', ...(end && { end }) } as const;
    const deleted = ok(remove, { kind: 'delete', revision: 11, deleted: 1 }, { at: 11 });
    expect(judged([deleted, finalRead(others, 11)], [deleteEvent('k/5', 11)])).toMatchObject(
      notLost,
    );
  });

  test('is not decided if its lease ended without an event, too', () => {
    const request = { kind: 'put', key: 'l', value: 'v', lease: '7' } as const;
    const leased = ok(request, { kind: 'put', revision: 11 }, { at: 11 });
    const more = [
      leased,
      put('z', 13, { at: 13 }),
      finalRead([...values(10), keyValue('z', 13)], 13),
    ];
    expect(judged(more, [putEvent('z', 13)])).toMatchObject(notLost);
  });

  test.for([
    [{ kind: 'put', key: 'k/2', value: 'value-11' }, [keyValue('k/2', 11)]],
    [{ kind: 'delete', key: 'k/2' }, []],
  ] as const)('is not decided if %j timed out, and has no event either', ([request, left]) => {
    const kvs = [...left, ...values(10).slice(1), keyValue('z', 12)];
    const more = [
      notOk('unknown', request, { at: 11 }),
      put('z', 12, { at: 12 }),
      finalRead(kvs, 12),
    ];
    expect(judged(more, [putEvent('z', 12)])).toMatchObject(notLost);
  });

  test('does not hide the loss of one of the keys of a lease', () => {
    const [a, b] = [keyValue('a', 11), keyValue('b', 12)].map((kv) => ({ ...kv, lease: '7' }));
    const more = [
      put('a', 11, { at: 11 }),
      put('b', 12, { at: 12 }),
      finalRead([a!, ...values(10)], 12),
    ];
    const seen = [a!, b!].map((kv) => ({ type: 'put', kv }) as const);
    expect(judged(more, seen).status).toBe('violated');
  });

  test('is lost if no revision is left for a delete that timed out', () => {
    const unsure = notOk('unknown', { kind: 'delete', key: 'k/5' }, { at: 11 });
    expect(judged([unsure, finalRead(others, 10)], []).status).toBe('violated');
  });

  test('is lost if it deleted a range whose keys are still there', () => {
    const remove = { kind: 'delete', key: 'k/', end: 'k0' } as const;
    const deleted = ok(remove, { kind: 'delete', revision: 11, deleted: 9 }, { at: 11 });
    const more = [
      deleted,
      put('z', 12, { at: 12 }),
      finalRead([...values(10), keyValue('z', 12)], 12),
    ];
    expect(judged(more, [putEvent('z', 12)]).status).toBe('violated');
  });

  test('does not hide another one that the final read has from before', () => {
    const more = [put('k/2', 11, { at: 11 }), finalRead(values(10), 11)];
    expect(judged(more, [putEvent('k/2', 11)]).status).toBe('violated');
  });
});

test.each([
  [3, false],
  [2, true],
])(
  'without watchers, a key of revision %i after its rewrite at 3 is a loss: %s',
  (revision, isLost) => {
    const success = [
      { kind: 'delete', key: 'k/2', end: '\0' },
      { kind: 'put', key: 'k/2', value: 'value-3' },
    ] as const;
    const results = [
      { kind: 'delete', revision: 3, deleted: 1 },
      { kind: 'put', revision: 3 },
    ] as const;
    const rewrite = ok(
      { kind: 'txn', compare: [], success, failure: [] },
      { kind: 'txn', revision: 3, succeeded: true, results },
      { at: 20 },
    );
    const read = page('\0', [keyValue('k/2', revision)], 1, 100);
    const verdict = judge(runOf({ operations: [...puts(2), rewrite, read] }));
    expect(verdict.status === 'violated').toBe(isLost);
  },
);
