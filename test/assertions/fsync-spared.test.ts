import { expect, test } from 'vitest';
import { fsyncSpared } from '../../src/assertions/fsync-spared.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import { faultEvents, load, runOf } from '../fixtures/run-builder.ts';

const bucket = (le: string): string => `etcd_disk_wal_fsync_duration_seconds_bucket{le="${le}"}`;

/** What m1 has counted until `t`: syncs under 4 ms, of 128 to 256 ms, and of 1 to 2 s. */
const sample = (t: number, fast: number, slow: number, slowest: number): JournalEvent => ({
  type: 'metrics',
  t,
  member: 'm1',
  values: {
    [bucket('0.004')]: fast,
    [bucket('0.128')]: fast,
    [bucket('0.256')]: fast + slow,
    [bucket('1.024')]: fast + slow,
    [bucket('2.048')]: fast + slow + slowest,
    [bucket('+Inf')]: fast + slow + slowest,
  },
});

const noise = (fault: string, injectedMs: number, target = 'm1', name = 'disk-noisy') =>
  faultEvents({
    id: fault,
    title: `noise ${fault}`,
    injectedMs,
    healingMs: injectedMs + 10_000,
  }).map((event) =>
    event.type === 'fault.injecting' ? { ...event, name, targets: [target] } : event,
  );

const judge = (events: readonly JournalEvent[], times = 4) =>
  fsyncSpared({ times }).judge(runOf({ events }));

const two = [...noise('f1', 10_000), ...noise('f2', 30_000)];
const quiet = [sample(1000, 0, 0, 0), sample(9000, 100, 0, 0)];

test('passes if syncs are fast enough with the noise on another disk', () => {
  const verdict = judge([
    ...two,
    ...quiet,
    sample(11_000, 100, 0, 0),
    sample(19_000, 200, 10, 0),
    sample(31_000, 200, 10, 0),
    sample(39_000, 200, 10, 10),
  ]);
  expect(verdict).toMatchObject({
    status: 'held',
    summary: 'WAL syncs about 8.4× slower on a busy disk (expected 4×): p99 2.04 s, not 242 ms',
    counts: { syncsBeside: 110, syncsOn: 10 },
  });
  expect(verdict.measurements.map(({ name, value }) => [name, Math.round(value)])).toEqual([
    ['fsync.p99.m1.before', 4],
    ['fsync.p99.m1.beside', 242],
    ['fsync.p99.m1.on', 2038],
  ]);
});

test('fails if noise on another disk slows syncs just as much', () => {
  expect(
    judge([
      ...two,
      sample(11_000, 0, 0, 0),
      sample(19_000, 0, 0, 10),
      sample(31_000, 0, 0, 10),
      sample(39_000, 0, 0, 20),
    ]),
  ).toMatchObject({
    status: 'violated',
    summary: 'WAL syncs about 1.0× slower on a busy disk (expected 4×): p99 2.04 s, not 2.04 s',
  });
});

test('is inconclusive if the run was stopped before the noise could slow the disk', () => {
  const events = [
    ...load(),
    ...two,
    sample(11_000, 0, 0, 0),
    sample(19_000, 0, 0, 10),
    sample(31_000, 0, 0, 10),
    sample(31_500, 0, 0, 11),
  ];
  expect(judge(events).status).toBe('inconclusive');
});

test('is inconclusive if the disk is slow even without noise', () => {
  const events = [
    ...two,
    sample(1000, 0, 0, 0),
    sample(9000, 0, 50, 0),
    sample(11_000, 0, 50, 0),
    sample(19_000, 0, 100, 0),
    sample(31_000, 0, 100, 0),
    sample(39_000, 0, 150, 0),
  ];
  expect(judge(events)).toMatchObject({
    status: 'inconclusive',
    summary:
      'WAL syncs about 1.0× slower on a busy disk (expected 4×): p99 255 ms, not 255 ms, but 255 ms even without load: the disk is too slow to compare',
  });
});

test('is inconclusive if a fault has no recorded syncs or was not active', () => {
  const spared = [...quiet, sample(11_000, 100, 0, 0), sample(19_000, 200, 0, 0)];
  expect(judge([...two, ...spared])).toMatchObject({
    status: 'inconclusive',
    summary: 'm1 reported no WAL syncs during one of the faults',
  });
  const unproved: JournalEvent = { type: 'fault.unproved', t: 35_000, fault: 'f2', reason: 'gone' };
  expect(judge([...two, ...spared, unproved])).toMatchObject({
    status: 'inconclusive',
    summary: '"noise f2" was not active: gone',
  });
});

test('is skipped with fewer than two such faults, or if they target different members', () => {
  expect(judge([...noise('f1', 10_000), ...noise('f2', 30_000, 'm1', 'delay')])).toMatchObject({
    status: 'not-exercised',
    summary: 'The comparison needs two faults that load a disk, but this run has fewer',
  });
  expect(judge([...noise('f1', 10_000), ...noise('f2', 30_000, 'm2')])).toMatchObject({
    status: 'not-exercised',
    summary: 'The faults that load a disk were not on the same member',
  });
});

test('is inconclusive if etcd does not measure how slow syncs on the busy disk are', () => {
  const values = { [bucket('1')]: 0, [bucket('2')]: 100, [bucket('8.192')]: 100 };
  const verdict = judge(
    [
      ...two,
      sample(11_000, 0, 0, 0),
      { type: 'metrics', t: 19_000, member: 'm1', values: { ...values, [bucket('+Inf')]: 100 } },
      { type: 'metrics', t: 31_000, member: 'm1', values: { ...values, [bucket('+Inf')]: 100 } },
      { type: 'metrics', t: 39_000, member: 'm1', values: { ...values, [bucket('+Inf')]: 200 } },
    ],
    5,
  );
  expect(verdict).toMatchObject({
    status: 'inconclusive',
    summary: expect.stringMatching(
      /^WAL syncs about 4\.1× slower .*, but etcd does not measure how much/,
    ),
  });
});

test.for([
  [0, 'inconclusive'],
  [10, 'violated'],
] as const)('with %d slow syncs under each of the two faults, it is %s', ([slow, status]) => {
  const samples = [
    sample(11_000, 100, 0, 0),
    sample(19_000, 200, slow, 0),
    sample(31_000, 200, slow, 0),
    sample(39_000, 300, 2 * slow, 0),
  ];
  expect(judge([...two, ...quiet, ...samples]).status).toBe(status);
});

test.for([
  [4, 'held'],
  [5, 'inconclusive'],
  [15, 'inconclusive'],
  [16, 'violated'],
] as const)('syncs of 128 to 256 ms, then of 1 to 2 s: a factor of %d is %s', ([times, status]) => {
  const samples = [
    sample(11_000, 0, 0, 0),
    sample(19_000, 0, 10, 0),
    sample(31_000, 0, 10, 0),
    sample(39_000, 0, 10, 10),
  ];
  expect(judge([...two, ...samples], times).status).toBe(status);
});

test('a throttle that comes before the noise is not part of the time without load', () => {
  const throttled = [...noise('f0', 9500, 'm1', 'disk-throttle'), sample(9900, 100, 5, 0)];
  const busy = [11_000, 19_000, 31_000, 39_000].map((t, nth) => sample(t, 100, 5, 10 * nth));
  const verdict = judge([...two, ...quiet, ...throttled, ...busy]);
  expect(verdict.status).toBe('violated');
  expect(verdict.measurements[1]?.label).toMatch(/"noise f\d" and "noise f\d"/);
});

test.for([
  ['a trait', {}, ['loads-disk'], 'violated'],
  ['its name', { fault: 'backup-job' }, [], 'violated'],
  ['neither', {}, [], 'not-exercised'],
] as const)('with %s, the verdict on a fault of the user', ([, options, traits, status]) => {
  const own = two.map((event) =>
    event.type === 'fault.injecting'
      ? { ...event, name: 'backup-job', traits: [...traits] }
      : event,
  );
  const busy = [11_000, 19_000, 31_000, 39_000].map((t, nth) => sample(t, 100, 0, 10 * nth));
  const run = runOf({ events: [...own, ...quiet, ...busy] });
  expect(fsyncSpared({ ...options, times: 4 }).judge(run).status).toBe(status);
});

test('is inconclusive if no fault has its name', () => {
  expect(fsyncSpared({ fault: 'diskNoisy', times: 4 }).judge(runOf({ events: two }))).toMatchObject(
    {
      status: 'inconclusive',
      summary: 'The run has no fault named `diskNoisy`, only `disk-noisy`',
    },
  );
});
