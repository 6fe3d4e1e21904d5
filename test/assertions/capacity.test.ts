import { expect, test } from 'vitest';
import { capacity } from '../../src/assertions/capacity.ts';
import type { Operation } from '../../src/record/history/operation.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import { faultEvents, load, ok, put, runOf, three } from '../fixtures/run-builder.ts';

interface Tried {
  readonly perSecond: number;
  readonly isSustained: boolean;
  readonly lateMs?: number;
  readonly p99Ms?: number;
  readonly busy?: number;
  readonly busyBefore?: number;
}

/** Load steps of 5 s, one after the other. */
const paces = (search: number, ...tried: Tried[]): JournalEvent[] =>
  tried.map(({ lateMs = 1, busy = 0.2, ...pace }, index) => {
    const beganMs = 30_000 * search + 5000 * index;
    const counts = {
      sent: 5 * pace.perSecond,
      answered: 5 * pace.perSecond,
      putBytes: 100 * 5 * pace.perSecond,
    };
    const data = { p99Ms: null, ...pace, ...counts, search, beganMs, lateMs, busy };
    return { type: 'observation', name: 'pace', t: beganMs + 5000, data };
  });

const both = (low: number, high: number, more: Partial<Tried> = {}): JournalEvent[] =>
  [1, 2].flatMap((search) =>
    paces(
      search,
      { perSecond: low, isSustained: true },
      { perSecond: high, isSustained: false, ...more },
    ),
  );

/** Every member is busy for these shares of each second, and its database grows by 1 MiB in it. */
const metrics = ({
  syncs = 0,
  others = syncs,
  cpu = 0,
}: {
  syncs?: number;
  others?: number;
  cpu?: number;
}): JournalEvent[] =>
  Array.from({ length: 100 }, (_, second) => second).flatMap((second) =>
    three.map((member) => ({
      type: 'metrics',
      t: 1000 * second,
      member,
      values: {
        etcd_disk_wal_fsync_duration_seconds_sum: second * (member === 'm1' ? syncs : others),
        etcd_server_is_leader: member === 'm1' ? 1 : 0,
        // Only the leader is that busy.
        process_cpu_seconds_total: member === 'm1' ? second * cpu : (second * cpu) / 2,
        etcd_mvcc_db_total_size_in_use_in_bytes: second * 1024 ** 2,
      },
    })),
  );

const judged = (events: JournalEvent[], spec = {}) =>
  capacity({ p99: '50ms', atLeast: 200 }).judge(runOf({ events, spec }));

test.each([
  ['the disks, which sync 90% of the time', { syncs: 0.9 }, {}, 0.2],
  [
    'the CPU limit of a member, of which it uses 95%',
    { syncs: 0.9, cpu: 0.19 },
    { cpus: 0.2 },
    0.2,
  ],
  ['the CPU limit of a member, of which it uses 100%', { cpu: 0.25 }, { cpus: 0.2 }, 0.2],
  ['the processors of this machine, which are 97% busy', { syncs: 0.7 }, {}, 0.97],
  [
    'bursts that reach the CPU limit, the network or slow single syncs: disks sync 5% of the time, and processors are 20% busy',
    { syncs: 0.05, cpu: 0.08 },
    { cpus: 0.2 },
    0.2,
  ],
  ['the disks, which sync 95% of the time', { syncs: 0.95 }, {}, 0.9],
  [
    'the network or slow single syncs: disks sync 5% of the time, and processors are 20% busy',
    { syncs: 0.05 },
    {},
    0.2,
  ],
])('names the limit: %s', (limit, activity, spec, busy) => {
  const { status, summary } = judged([...both(2000, 2100, { busy }), ...metrics(activity)], spec);
  expect(status).toBe('held');
  expect(summary).toBe(
    `2,000 requests per second within 50 ms (required: 200). The limit is ${limit}`,
  );
});

test('names the disk of the leader, or the member that has no time, before drill itself', () => {
  const late = both(2000, 2100, { lateMs: 40 });
  const limit = (activity: object): string =>
    judged([...late, ...metrics(activity)], { cpus: 0.2 }).summary.split('. ')[1] ?? '';
  expect(limit({ syncs: 0.7, others: 0.3 })).toMatch(
    'The limit is the disks, which sync 70% of the time, or drill itself',
  );
  expect(limit({ cpu: 0.19 })).toMatch('The limit is the CPU limit of a member');
  expect(limit({})).toBe('The limit is drill itself: the cluster may answer more');
});

test('does not blame a cluster for other programs on its machine', () => {
  const events = [...both(150, 155, { busyBefore: 0.85 }), ...metrics({})];
  expect(judged(events)).toMatchObject({
    status: 'inconclusive',
    summary:
      'Only 150 requests per second within 50 ms (required: 200). The limit is other programs: the processors of this machine were 85% busy before the load began. Repeat it on a quiet machine',
  });
  expect(judged([...both(150, 155, { busyBefore: 0.4 }), ...metrics({})]).status).toBe('violated');
});

test('a member that uses all of its CPU limit is the limit on a busy machine, too', () => {
  const events = [...both(2000, 2100, { busyBefore: 0.98 }), ...metrics({ cpu: 0.19 })];
  expect(judged(events, { cpus: 0.2 }).summary).toContain('The limit is the CPU limit of a member');
});

test('says how fast the database grows, and when it is full', () => {
  const { measurements } = judged([...both(2000, 2100), ...metrics({ syncs: 0.9 })]);
  expect(measurements.map(({ name }) => name)).toEqual([
    'capacity',
    'db.growth',
    'db.overhead',
    'db.full-after',
  ]);
  const [, growth, overhead, full] = measurements.map(({ value }) => value);
  // The database held 30 MiB before the load.
  expect((growth ?? 0) * ((full ?? 0) / 3_600_000)).toBeCloseTo((2048 - 30) * 1024 ** 2, -3);
  // 40 MiB for 41,000 requests of 100 bytes.
  expect(overhead).toBeCloseTo((100 * 40 * 1024 ** 2) / 4_100_000);
  const endless = judged([...both(2000, 2100), ...metrics({ syncs: 0.9 })], { quotaBytes: -1 });
  expect(endless.measurements.map(({ name }) => name)).toEqual([
    'capacity',
    'db.growth',
    'db.overhead',
  ]);
});

test.for([
  ['periodic', '3s', false],
  ['periodic', '1h', true],
  ['revision', '1000', false],
  ['revision', '1000000', true],
] as const)(
  'with %s compaction after %s, the growth is known: %s',
  ([mode, retention, isKnown]) => {
    const events = [...both(2000, 2100), ...metrics({ syncs: 0.9 })];
    const { measurements } = judged(events, { autoCompaction: { mode, retention } });
    expect(measurements.some(({ name }) => name.startsWith('db.'))).toBe(isKnown);
  },
);

test.for([
  ['only reads', 0, []],
  ['an older drill recorded', undefined, ['db.growth', 'db.full-after']],
] as const)('the growth under a load that %s', ([, putBytes, names]) => {
  const events = both(2000, 2100).map((event) =>
    event.type === 'observation'
      ? ({ ...event, data: { ...event.data, putBytes } } as JournalEvent)
      : event,
  );
  const { measurements } = judged([...events, ...metrics({ syncs: 0.9 })]);
  expect(measurements.map(({ name }) => name)).toEqual(['capacity', ...names]);
});

test('does not take the size of a member that is behind for the start of the growth', () => {
  const even = metrics({ syncs: 0.9 });
  const behind = even.map((event) =>
    event.type === 'metrics' && event.member === 'm3'
      ? { ...event, values: { ...event.values, etcd_mvcc_db_total_size_in_use_in_bytes: 1 } }
      : event,
  );
  const [one, other] = [even, behind].map((all) => judged([...both(2000, 2100), ...all]));
  expect(other?.measurements).toEqual(one?.measurements);
});

test('reports no growth of a cluster that others use', () => {
  const run = runOf({ events: [...both(2000, 2100), ...metrics({ syncs: 0.9 })] });
  const began = { kind: 'shared', startedMs: 0, restoredRevision: 1, state: () => [] } as const;
  const shared = { ...run, history: { ...run.history, began } };
  const { measurements } = capacity({ p99: '50ms', atLeast: 200 }).judge(shared);
  expect(measurements.map(({ name }) => name)).toEqual(['capacity']);
});

test('names a fault as the limit, and not the network by exclusion', () => {
  const fault = faultEvents({ title: 'Limit the CPU of m1', healingMs: 90_000 });
  const events = [...fault, ...both(2000, 2100), ...metrics({ syncs: 0.1 })];
  expect(judged(events).summary).toContain('The limit is probably the fault "Limit the CPU of m1"');
});

test('names the members that got no requests', () => {
  const events = both(2000, 2100).map((event) =>
    event.type === 'observation' ? { ...event, data: { ...event.data, without: 'm2' } } : event,
  );
  expect(judged(events).summary).toContain('without m2, which did not serve');
});

test('charges the load only with its share of the growth, and with none beside a large one or after a compaction', () => {
  const events = [...both(2000, 2100), ...metrics({ syncs: 0.9 })];
  const growthWith = (...operations: Operation[]) =>
    capacity({ p99: '50ms', atLeast: 200 })
      .judge(runOf({ events, operations }))
      .measurements.find(({ name }) => name === 'db.growth')?.value;
  // The load has written 4.1 MB.
  const all = (times: number) => put('', 2, { at: 31_000 }, 'v'.repeat(times * 4_100_000));
  expect(growthWith(all(1.125))).toBeCloseTo((growthWith() ?? 0) / 1.125);
  expect(growthWith(all(2))).toBeUndefined();
  const compaction = (at: number) =>
    ok({ kind: 'compact', revision: 2 }, { kind: 'compact', revision: 2 }, { at });
  expect(growthWith(compaction(31_000))).toBeUndefined();
  expect(growthWith(compaction(90_000))).toBe(growthWith());
});

const idle =
  '. The limit is the network or slow single syncs: disks sync 0% of the time, and processors are 20% busy';

test('does not fail if drill was too slow in the search that found more', () => {
  const events = [
    ...paces(1, { perSecond: 150, isSustained: true }, { perSecond: 155, isSustained: false }),
    ...paces(
      2,
      { perSecond: 156, isSustained: true },
      { perSecond: 160, isSustained: false, lateMs: 40 },
    ),
  ];
  expect(judged([...events, ...metrics({})]).status).toBe('inconclusive');
});

test('rejects a cluster that answers too few requests in time', () => {
  expect(judged([...both(150, 155), ...metrics({})])).toMatchObject({
    status: 'violated',
    summary: `Only 150 requests per second within 50 ms (required: 200)${idle}`,
  });
});

test('is inconclusive if two searches differ, if drill is too slow, or without a limit', () => {
  const noisy = [
    ...paces(1, { perSecond: 1000, isSustained: true }, { perSecond: 1040, isSustained: false }),
    ...paces(2, { perSecond: 1300, isSustained: true }, { perSecond: 1350, isSustained: false }),
  ];
  expect(judged([...noisy, ...metrics({})])).toMatchObject({
    status: 'inconclusive',
    summary: `The machine is too noisy: one search found 1,000 requests per second, the other 1,300${idle}`,
  });
  expect(judged([...both(150, 155, { lateMs: 40 }), ...metrics({})]).status).toBe('inconclusive');
  expect(judged(paces(1, { perSecond: 1000, isSustained: true })).status).toBe('inconclusive');
  expect(judged([]).status).toBe('inconclusive');
});

test('does not pass if only one of two searches found enough', () => {
  const search = (nth: number, perSecond: number) =>
    paces(nth, { perSecond, isSustained: true }, { perSecond: perSecond + 10, isSustained: false });
  expect(judged([...search(1, 190), ...search(2, 205)])).toMatchObject({
    status: 'inconclusive',
    summary: expect.stringContaining('one search found 190 requests per second, the other 205'),
  });
});

test.each([
  ['fast enough so far', []],
  ['too fast above the required rate', [{ perSecond: 320, isSustained: false }]],
])('does not fail a search that was stopped: %s', (_, more) => {
  const events = [...load(), ...paces(1, { perSecond: 160, isSustained: true }, ...more)];
  expect(judged(events)).toMatchObject({
    status: 'inconclusive',
    summary: 'The run ended before the limit was found',
    measurements: [{ label: 'Requests per second, at least', value: 160, isLowerBound: true }],
  });
});

test('does not fail a search that broke off, although the load went on', () => {
  const step = 'Send 226 requests per second';
  const events: JournalEvent[] = [
    ...load({ endMs: 60_000 }),
    ...paces(1, { perSecond: 160, isSustained: true }, { perSecond: 320, isSustained: false }),
    { type: 'step.started', t: 45_000, step },
    { type: 'step.ended', t: 45_100, step, outcome: 'failed', error: 'no room' },
  ];
  expect(judged(events)).toMatchObject({
    status: 'inconclusive',
    summary: 'The run ended before the limit was found',
  });
});

test('does not fail a rate that lies between the two closest that were tried', () => {
  expect(judged(both(196, 205))).toMatchObject({
    status: 'inconclusive',
    summary:
      'The limit lies between 196 and 205 requests per second, as does the required rate (200)',
  });
  expect(judged(both(190, 199)).status).toBe('violated');
});

test('judges each call of findCapacity, not the best of all', () => {
  const call = (laterMs: number, low: number): JournalEvent[] =>
    [1, 2]
      .flatMap((search) =>
        paces(
          search,
          { perSecond: 100, isSustained: true },
          { perSecond: low, isSustained: true },
          { perSecond: low + 5, isSustained: false },
        ),
      )
      .map((event) => ({ ...event, t: event.t + laterMs }));
  expect(judged([...call(0, 2000), ...call(100_000, 150)])).toMatchObject({
    status: 'violated',
    summary: expect.stringMatching(/^Only 150 requests per second/) as string,
  });
  expect(judged([...call(0, 900), ...call(100_000, 2000)])).toMatchObject({
    status: 'held',
    summary: expect.stringMatching(/^900 requests per second/) as string,
  });
});

test.each([
  [2000, 80, 120, 'inconclusive'],
  [150, 5, 20, 'inconclusive'],
  [2000, 5, 20, 'held'],
  [2000, 50, 51, 'held'],
  [150, 50, 51, 'violated'],
])(
  'a search that found %i requests per second between a p99 of %i and %i ms is %s',
  (low, sustainedMs, tooSlowMs, status) => {
    const events = both(low, low + 5).map((event) => {
      if (event.type !== 'observation') return event;
      const p99Ms = event.data['isSustained'] ? sustainedMs : tooSlowMs;
      return { ...event, data: { ...event.data, p99Ms } };
    });
    expect(judged(events).status).toBe(status);
  },
);

test('does not call a machine noisy because the second search broke off', () => {
  const step = 'Send 1400 requests per second';
  const events: JournalEvent[] = [
    ...load({ endMs: 90_000 }),
    ...paces(1, { perSecond: 1000, isSustained: true }, { perSecond: 1040, isSustained: false }),
    ...paces(2, { perSecond: 700, isSustained: true }),
    { type: 'step.started', t: 70_000, step },
    { type: 'step.ended', t: 70_100, step, outcome: 'failed', error: 'no room' },
  ];
  expect(judged(events)).toMatchObject({
    status: 'inconclusive',
    summary: 'The run ended before the limit was found',
  });
});

test('does not explain the limit by a pace that the other search sustained', () => {
  const fast = { perSecond: 835, isSustained: false, busy: 0.97 };
  const noisy = [
    ...paces(1, { perSecond: 800, isSustained: true }, fast),
    ...paces(2, { perSecond: 76, isSustained: true }, { perSecond: 79, isSustained: false }),
  ];
  expect(judged([...noisy, ...metrics({})]).summary).toContain(
    'The limit is the processors of this machine',
  );
});

test.each([
  ['during the search', 33_000, 'inconclusive'],
  ['before it', 1000, 'held'],
  ['after it', 90_000, 'held'],
])('with a member that exits %s', (_, t, status) => {
  const detail = 'no space left on device';
  const exit = { type: 'member.state', t, member: 'm1', state: 'exited', detail } as const;
  const verdict = judged([...both(400, 420), exit]);
  expect(verdict.status).toBe(status);
  expect(verdict.summary.includes(`m1 exited under the load: ${detail}`)).toBe(status !== 'held');
});

test.each([
  ['Send 440 requests per second', true],
  ['Restart m1', false],
])('an exit in the failed step "%s" is one under the load: %s', (step, isUnderLoad) => {
  const { summary } = judged([
    ...both(400, 420),
    { type: 'step.started', t: 70_001, step },
    { type: 'step.ended', t: 70_100, step, outcome: 'failed' },
    { type: 'member.state', t: 70_200, member: 'm1', state: 'exited' },
  ]);
  expect(summary.includes('exited under the load')).toBe(isUnderLoad);
});

test.for([
  [1, 'Requests per second'],
  [40, 'Requests per second, at least'],
] as const)('if drill sends %i ms late, the figure is called "%s"', ([lateMs, label]) => {
  const { measurements } = judged([...both(2000, 2100, { lateMs }), ...metrics({})]);
  expect(measurements[0]?.label).toBe(label);
});

test('calls the rate a lower bound if the search had a stricter limit', () => {
  const events = [1, 2].flatMap((search) =>
    paces(
      search,
      { perSecond: 300, isSustained: true },
      { perSecond: 310, isSustained: false, p99Ms: 25 },
    ),
  );
  expect(judged(events).measurements[0]?.label).toBe('Requests per second, at least');
});

test('names the rate at which drill was late, not the result of the other search', () => {
  const { summary } = judged([
    ...paces(
      1,
      { perSecond: 800, isSustained: true },
      { perSecond: 835, isSustained: false, lateMs: 40 },
    ),
    ...paces(2, { perSecond: 146, isSustained: true }, { perSecond: 152, isSustained: false }),
    ...metrics({}),
  ]);
  expect(summary).toContain('drill could not send 835 requests per second in time');
});
