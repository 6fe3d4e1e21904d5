import { describe, expect, test } from 'vitest';
import { defragmentsAlone } from '../../src/assertions/defragments-alone.ts';
import { spaceReclaimed } from '../../src/assertions/space-reclaimed.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import {
  elected,
  faultEvents,
  isolate,
  leaderSeen,
  membership,
  memberState,
  notOk,
  put,
  runOf,
  three,
} from '../fixtures/run-builder.ts';

const mebibyte = 1024 ** 2;

/** A defragmentation that starts at `startedMs` and takes 500 ms. */
const defragmented = (member: string, startedMs: number, after = 1): JournalEvent => ({
  type: 'observation',
  t: startedMs + 500,
  name: 'defragmented',
  member,
  data: {
    startedMs,
    durationMs: 500,
    beforeBytes: 20 * mebibyte,
    afterBytes: after * mebibyte,
  },
});
const events = [defragmented('m1', 1000), defragmented('m2', 3000)];

describe('space-reclaimed', () => {
  const { judge } = spaceReclaimed(50);

  test('passes if every database shrinks, and measures each', () => {
    const { status, summary, measurements } = judge(runOf({ events }));
    expect(status).toBe('held');
    expect(summary).toBe('At least 95% freed (50% required) on m1 and m2');
    expect(measurements).toEqual([
      { name: 'freed.m1', label: 'Space freed on m1', value: 95, unit: 'percent' },
      { name: 'freed.m2', label: 'Space freed on m2', value: 95, unit: 'percent' },
    ]);
  });

  test('rejects a defragmentation that frees no space', () => {
    expect(judge(runOf({ events: [...events, defragmented('m3', 5000, 19)] }))).toMatchObject({
      status: 'violated',
      summary:
        'Database of m3 went from 20 MiB to 19 MiB, less than 50% freed: was it compacted first?',
    });
  });

  test('cannot tell whether a second defragmentation had anything to free', () => {
    const statusWith = (...more: JournalEvent[]) =>
      judge(runOf({ events: [...events, ...more] })).status;
    expect(statusWith(defragmented('m1', 5000, 19))).toBe('inconclusive');
    expect(statusWith(defragmented('m1', 5000))).toBe('held');
    expect(statusWith(defragmented('m3', 5000, 19), defragmented('m3', 7000))).toBe('violated');
  });

  test('cannot tell without the size of a database', () => {
    const unsized: JournalEvent = {
      type: 'observation',
      t: 5500,
      name: 'defragmented',
      member: 'm3',
      data: { startedMs: 5000, durationMs: 500 },
    };
    const again = defragmented('m3', 7000, 19);
    expect(judge(runOf({ events: [...events, unsized, again] })).status).toBe('inconclusive');
    expect(judge(runOf({ events: [...events, unsized] }))).toMatchObject({
      status: 'inconclusive',
      summary:
        'The size of the database of m3 is unknown. If the load defragmented it, set `load: { defrag: false }`',
    });
  });
});

describe('space-reclaimed, if a defragmentation fails', () => {
  const failed: JournalEvent = {
    type: 'observation',
    t: 5500,
    name: 'defragmented',
    member: 'm3',
    data: { startedMs: 5000, durationMs: 500, error: 'timed out' },
  };
  const judged = (...all: JournalEvent[]) => spaceReclaimed(50).judge(runOf({ events: all }));

  test('is inconclusive unless it was repeated', () => {
    const summary = 'm3 could not be defragmented: timed out';
    expect(judged(failed)).toMatchObject({ status: 'inconclusive', summary });
    expect(judged(...events, failed)).toMatchObject({ status: 'inconclusive', summary });
    expect(judged(...events, failed, defragmented('m3', 7000)).status).toBe('held');
  });
});

describe('defragments-alone', () => {
  const { judge } = defragmentsAlone({ others: '300ms' });
  const asked = three.flatMap((member, nth) => [
    put('k', 10 + nth, { at: 1100, member }),
    put('k', 20 + nth, { at: 3100, member }),
  ]);

  test('learns nothing from requests that are rejected for lack of credentials', () => {
    const error = { code: 3, message: 'etcdserver: user name is empty' };
    const operations = asked.map(({ request, invokedMs: at, member }) =>
      notOk('failed', request, { at, member }, error),
    );
    expect(judge(runOf({ events, operations }))).toMatchObject({
      status: 'inconclusive',
      summary: 'The cluster does not allow this load: etcdserver: user name is empty',
    });
  });

  test('does not blame a defragmentation for a long compaction', () => {
    const slow = notOk(
      'unknown',
      { kind: 'compact', revision: 5 },
      { at: 1000, tookMs: 900, member: 'm3' },
    );
    expect(judge(runOf({ events, operations: [...asked, slow] })).status).toBe('held');
  });

  test('cannot tell what a defragmentation did that timed out, and blames no other one for it', () => {
    const data = { startedMs: 1500, durationMs: 1000, error: 'timed out' };
    const unended = {
      type: 'observation',
      t: 2500,
      name: 'defragmented',
      member: 'm3',
      data,
    } as const;
    const waits = put('k', 9, { at: 3000, tookMs: 900, member: 'm3' });
    expect(
      judge(runOf({ events: [...events, unended], operations: [...asked, waits] })),
    ).toMatchObject({
      status: 'inconclusive',
      summary: 'The defragmentation of m3 had not ended after 1 s: timed out',
    });
    const again = [...events, unended, defragmented('m3', 2400)];
    expect(judge(runOf({ events: again, operations: [...asked, waits] })).status).toBe('violated');
  });

  test.each([
    ['m1', 'held'],
    ['m2', 'violated'],
  ])('a lease that waits while m1 is defragmented and %s leads: %s', (leader, status) => {
    const request = { kind: 'lease-keepalive', lease: 'a' } as const;
    const waits = notOk('unknown', request, { at: 1050, tookMs: 450, member: 'm3' });
    const run = runOf({
      events: [leaderSeen(leader, 2, 100), ...events],
      operations: [...asked, waits],
    });
    expect(judge(run).status).toBe(status);
  });

  test.each([
    ['m1', 'm2'],
    ['m2', 'm1'],
  ])(
    'a lease on %s under the leader %s counts for the one that it waited for first',
    (member, leader) => {
      const request = { kind: 'lease-keepalive', lease: 'a' } as const;
      const waits = notOk('unknown', request, { at: 1050, tookMs: 2000, member });
      const run = runOf({
        events: [leaderSeen(leader, 2, 100), ...events],
        operations: [...asked, waits],
      });
      expect(judge(run).summary).not.toContain('m2 took');
    },
  );

  test('passes if only clients of the defragmented member wait, and measures the wait', () => {
    const waits = put('k', 9, { at: 1050, tookMs: 450, member: 'm1' });
    expect(judge(runOf({ events, operations: [...asked, waits] }))).toMatchObject({
      status: 'held',
      summary: 'Other members answered within 5 ms (limit 300 ms)',
      measurements: [
        { name: 'defragment.m1', value: 500 },
        { name: 'defragment.m1.wait', value: 450 },
        { name: 'defragment.m2', value: 500 },
        { name: 'defragment.m2.wait', value: 5 },
      ],
    });
  });

  test('rejects a wait on another member', () => {
    const waits = put('k', 9, { at: 1050, tookMs: 450, member: 'm3' });
    expect(judge(runOf({ events, operations: [...asked, waits] }))).toMatchObject({
      status: 'violated',
      summary: 'm3 took 450 ms to answer while m1 was defragmented (limit 300 ms)',
    });
  });

  test('does not blame a defragmentation for a request that was late before it', () => {
    const waits = put('k', 9, { at: 600, tookMs: 450, member: 'm3' });
    expect(judge(runOf({ events, operations: [...asked, waits] }))).toMatchObject({
      status: 'inconclusive',
      summary: 'm3 served badly while m1 was defragmented, but it was already slow before',
    });
  });

  test('a request that was late excuses others only until its member writes in time again', () => {
    const late = put('k', 8, { at: 600, tookMs: 900, member: 'm3' });
    const judged = (next: typeof late) =>
      judge(runOf({ events, operations: [...asked, late, next] }));
    const slow = (at: number) => put('k', 9, { at, tookMs: 450, member: 'm3' });
    expect(judged(slow(1050)).status).toBe('inconclusive');
    expect(judged(slow(1200))).toMatchObject({
      status: 'violated',
      summary: 'm3 took 450 ms to answer while m1 was defragmented (limit 300 ms)',
    });
    expect(judged(notOk('failed', late.request, { at: 1200, member: 'm3' })).status).toBe(
      'violated',
    );
  });

  test('a request that was late does not lower the number of refusals that are allowed', () => {
    const late = put('k', 8, { at: 600, tookMs: 900, member: 'm3' });
    const many = Array.from({ length: 150 }, (_, nth) =>
      put('k', 9 + nth, { at: 1001, tookMs: 5, member: 'm3' }),
    );
    const refused = notOk('failed', late.request, { at: 1200, member: 'm3' });
    const operations = [...asked, late, ...many, refused];
    expect(judge(runOf({ events, operations })).status).toBe('inconclusive');
  });

  test("does not count the part of a wait that the member's own defragmentation explains", () => {
    const soon = [defragmented('m1', 1000), defragmented('m2', 1600)];
    const waits = put('k', 9, { at: 1400, tookMs: 650, member: 'm2' });
    const others = three.map((member, nth) => put('k', 30 + nth, { at: 1700, member }));
    const operations = [...asked, ...others, waits];
    expect(judge(runOf({ events: soon, operations }))).toMatchObject({
      status: 'held',
      summary: 'Other members answered within 200 ms (limit 300 ms)',
    });
  });

  test('is inconclusive if members are defragmented together', () => {
    const together = [defragmented('m1', 1000), defragmented('m2', 1010)];
    expect(judge(runOf({ events: together, operations: asked }))).toMatchObject({
      status: 'inconclusive',
      summary: expect.stringContaining('m2 was defragmented together with m1') as string,
    });
  });

  test("rejects a wait that starts long before the member's own defragmentation", () => {
    const waits = put('k', 9, { at: 1400, tookMs: 1900, member: 'm2' });
    expect(judge(runOf({ events, operations: [...asked, waits] }))).toMatchObject({
      status: 'violated',
      summary: 'm2 took 1.6 s to answer while m1 was defragmented (limit 300 ms)',
    });
  });

  test('rejects another member that refuses every request at once', () => {
    const refusals = asked.map((each) =>
      each.member === 'm3'
        ? notOk('failed', each.request, { at: each.invokedMs, tookMs: 1, member: 'm3' })
        : each,
    );
    expect(judge(runOf({ events, operations: refusals }))).toMatchObject({
      status: 'violated',
      summary: 'm3 could not serve 1 of 1 request while m1 was defragmented (and 1 more)',
    });
  });

  test('accepts that the other members refuse puts while the database is full', () => {
    const full = { code: 8, message: 'etcdserver: mvcc: database space exceeded' };
    const operations = asked.map(({ request, invokedMs: at, member }) =>
      notOk('failed', request, { at, tookMs: 1, member }, full),
    );
    expect(judge(runOf({ events, operations })).status).toBe('held');
  });

  test('is skipped if there is no other member', () => {
    const run = runOf({ members: ['m1'], events: [defragmented('m1', 1000)], operations: asked });
    expect(judge(run)).toMatchObject({
      status: 'not-exercised',
      summary: 'The cluster has only one member',
    });
  });

  test('is inconclusive if another member got no requests', () => {
    const operations = asked.filter(({ member, invokedMs }) => member !== 'm3' || invokedMs > 3000);
    expect(judge(runOf({ events, operations }))).toMatchObject({
      status: 'inconclusive',
      summary: 'm3 got no requests while m1 was defragmented',
    });
    // Clients do not use learners.
    const learner = membership('m3', 'learner', 500);
    expect(judge(runOf({ events: [...events, learner], operations })).status).toBe('held');
  });
});

test('defragments-alone cannot tell if clients lose their connection to another member', () => {
  const operations = [
    ...three.map((member) => put('k', 2, { at: 1001, member })),
    notOk('never-sent', { kind: 'put', key: 'k', value: 'v' }, { at: 1100, member: 'm3' }),
  ];
  const run = runOf({ events: [defragmented('m1', 1000)], operations });
  expect(defragmentsAlone({ others: '2s' }).judge(run)).toMatchObject({
    status: 'inconclusive',
    summary: 'm3 could not be reached by 1 request while m1 was defragmented',
  });
});

const throttled = (member: string) =>
  faultEvents({ name: 'disk-throttle', injectedMs: 900 }).map((event) =>
    event.type === 'fault.injecting' ? { ...event, targets: [member] } : event,
  );

test.each([
  ['a slow disk elsewhere', 'inconclusive', throttled('m3')],
  ['its own slow disk', 'inconclusive', throttled('m1')],
  ['an election just before', 'inconclusive', [elected('m2', 3, 990)]],
  ['an election meanwhile', 'violated', [elected('m2', 3, 1200)]],
  [
    'a transfer meanwhile',
    'inconclusive',
    [
      { type: 'observation', t: 1190, name: 'transfer', member: 'm2', data: {} } as const,
      elected('m2', 3, 1200),
    ],
  ],
  ['a new member', 'inconclusive', [membership('m4', 'learner', 1050)]],
  ['a delay', 'inconclusive', faultEvents({ name: 'delay', injectedMs: 900 })],
  ['a wrong clock', 'violated', faultEvents({ name: 'clock-skew', injectedMs: 900 })],
  ['a cut', 'inconclusive', faultEvents({ cut: isolate(['m3']), injectedMs: 900 })],
  ['a stop', 'inconclusive', [memberState('m3', 'stopped', 1050)]],
  ['a later cut', 'violated', faultEvents({ cut: isolate(['m3']) })],
])('defragments-alone with a timeout and %s is %s', (_, status, other) => {
  const operations = [
    ...three.map((member) => put('k', 2, { at: 1001, member })),
    notOk('unknown', { kind: 'put', key: 'k', value: 'v' }, { at: 1100, member: 'm3' }),
  ];
  const run = runOf({ events: [defragmented('m1', 1000), ...other], operations });
  expect(defragmentsAlone({ others: '2s' }).judge(run).status).toBe(status);
});
