import { expect, test } from 'vitest';
import { throughput } from '../../src/assertions/throughput.ts';
import { excuse } from '../../src/assertions/time/excuses.ts';
import { loadSpec, mostWrites } from '../../src/load/spec.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import { figureKinds, figuresOf } from '../../src/report/matrix/figures.ts';
import { resultOf } from '../fixtures/results.ts';
import {
  faultEvents,
  isolate,
  notOk,
  ok,
  put,
  read,
  runOf,
  stillRunning,
} from '../fixtures/run-builder.ts';

const named = { id: 'full-speed', step: 'Write at full speed' };
const events: JournalEvent[] = [
  { type: 'step.started', t: 1000, ...named },
  { type: 'step.ended', t: 3000, ...named, outcome: 'done' },
];
/** 10 writes per second, also before and after the step. */
const operations = Array.from({ length: 50 }, (_, nth) => put('k', nth, { at: nth * 100 }));
const judged = (atLeast: number, run = runOf({ events, operations })) =>
  throughput({ atLeast, during: 'full-speed' }).judge(run);

test('counts the writes acknowledged in the step', () => {
  expect(judged(10)).toMatchObject({
    status: 'held',
    summary: '10 writes per second (required: 10)',
    measurements: [
      { name: 'throughput', value: 10, unit: 'per-second' },
      { name: 'throughput.p99', value: 5 },
    ],
  });
});

test('its latency is without the requests that prepare the step', () => {
  const slow = [0, 1, 2].map((nth) => ({ ...put('k', 60 + nth, { at: nth }), returnedMs: 900 }));
  const verdict = judged(10, runOf({ events, operations: [...slow, ...operations] }));
  expect(figuresOf(resultOf('', { verdicts: [verdict] }).json)['p99']).toBe(5);
});

test('rejects a cluster that is too slow', () => {
  expect(judged(11)).toMatchObject({
    status: 'violated',
    summary: 'Only 10 writes per second (required: 11)',
  });
});

test.each([
  [10, 'inconclusive'],
  [20, 'violated'],
])('too few writes from a load of %d writes per second are %s', (writesPerSecond, status) => {
  const load = {
    type: 'load.started',
    t: 0,
    clients: 1,
    writesPerSecond,
    description: '',
  } as const;
  expect(judged(11, runOf({ events: [load, ...events], operations })).status).toBe(status);
});

test('does not blame etcd for the time in which the scenario stopped its clients', () => {
  const idle = (beganMs: number, t: number) =>
    runOf({
      events: [...events, { type: 'observation', t, name: 'idle', data: { beganMs } }],
      operations: operations.filter(({ invokedMs }) => invokedMs < beganMs || invokedMs >= t),
    });
  expect(judged(10, idle(2000, 4000)).summary).toBe(
    'Only 5 writes per second (required: 10), but the load was idle in "Write at full speed"',
  );
  expect(judged(11, idle(2000, 4000)).status).toBe('violated');
});

test('does not fail a step that is too short to measure', () => {
  const short = events.map((event) => ({ ...event, t: event.t === 1000 ? 1001 : 1004 }));
  expect(judged(10, runOf({ events: short, operations }))).toMatchObject({
    status: 'inconclusive',
    summary: 'Only 0 writes per second (required: 10), but "Write at full speed" lasted only 3 ms',
  });
});

test('counts every key of a write, and rejects too few', () => {
  const results = Array.from({ length: 100 }, () => ({ kind: 'put', revision: 1 }) as const);
  const batches = operations.map(({ invokedMs }) =>
    ok(
      { kind: 'txn', compare: [], success: [{ kind: 'put', key: 'k', value: '' }], failure: [] },
      { kind: 'txn', succeeded: true, revision: 1, results },
      { at: invokedMs },
    ),
  );
  const run = runOf({ events, operations: [...batches, ...operations] });
  const withKeys = (atLeast: number) =>
    throughput({ atLeast, during: 'full-speed', puts: 100 }).judge(run);
  expect(withKeys(1010).status).toBe('held');
  expect(withKeys(1011).status).toBe('violated');
});

test.each([
  [20, 'inconclusive'],
  [30, 'violated'],
])('with a member down, 10 of %d writes per second are %s', (writesPerSecond, status) => {
  const load = { type: 'load.started', t: 0, clients: 2, writesPerSecond } as JournalEvent;
  const refused = operations.map(({ request, invokedMs }) =>
    notOk('never-sent', request, { at: invokedMs, member: 'm2' }),
  );
  const run = runOf({ events: [load, ...events], operations: [...operations, ...refused] });
  expect(judged(15, run).status).toBe(status);
});

test('a write that hangs during the whole step was tried', () => {
  const hanging = notOk(
    'unknown',
    { kind: 'put', key: 'k', value: '1' },
    { at: 500, tookMs: 5000 },
  );
  expect(judged(1, runOf({ events, operations: [hanging] }))).toMatchObject({
    status: 'violated',
    summary: 'Only 0 writes per second (required: 1)',
  });
});

test('judges every step on its own', () => {
  const again: JournalEvent[] = [
    { type: 'step.started', t: 5000, ...named },
    { type: 'step.ended', t: 7000, ...named, outcome: 'done' },
  ];
  const slow = [put('k', 90, { at: 5500 }), put('k', 91, { at: 6500 })];
  const run = runOf({ events: [...events, ...again], operations: [...operations, ...slow] });
  expect(judged(5, run)).toMatchObject({
    status: 'violated',
    summary: 'Only 1 writes per second (required: 5)',
    measurements: [{ value: 1 }, { name: 'throughput.p99' }],
  });
});

test('is inconclusive if the machine stood still for the time that is missing', () => {
  const judgedWith = (lastedMs: number) => {
    const stall: JournalEvent = { type: 'stall', t: 2500, where: 'drill', lastedMs };
    const run = runOf({ events: [...events, stall], operations });
    return excuse(run, judged(20, run)).status;
  };
  expect(judgedWith(1000)).toBe('inconclusive');
  expect(judgedWith(900)).toBe('violated');
});

test('is inconclusive without the step', () => {
  expect(judged(1, runOf({ operations }))).toMatchObject({ status: 'inconclusive' });
});

test('is inconclusive if no write was tried, or if the run ended during the step', () => {
  expect(judged(1, runOf({ events }))).toMatchObject({
    status: 'inconclusive',
    summary: 'No write was tried',
  });
  const stopped = [...events.slice(0, 1), stillRunning(60_000)];
  expect(judged(1, runOf({ events: stopped, operations }))).toMatchObject({
    status: 'inconclusive',
    summary: 'The run ended during "Write at full speed"',
  });
});

test.each([
  [0.95, 11, 'inconclusive'],
  [0.2, 11, 'violated'],
  [0.95, 10, 'held'],
])('with processors %d busy without load, requiring %i is %s', (busy, atLeast, status) => {
  const idle = { type: 'observation', t: 4000, name: 'idle-load', data: { busy } } as const;
  expect(judged(atLeast, runOf({ events: [...events, idle], operations })).status).toBe(status);
});

test.each([
  [10.1, 'inconclusive'],
  [12, 'violated'],
])('10 writes per second of a load that sends the required %d are %s', (atLeast, status) => {
  const load = { type: 'load.started', t: 0, clients: 1, writesPerSecond: atLeast } as JournalEvent;
  expect(judged(atLeast, runOf({ events: [load, ...events], operations })).status).toBe(status);
});

test.for([
  ['ok', 'inconclusive'],
  ['failed', 'violated'],
] as const)(
  'too few writes, because half of them change nothing and end %s, are %s',
  ([end, status]) => {
    const step = { id: 'write', step: 'Write' };
    const loaded: JournalEvent[] = [
      { type: 'load.started', t: 0, clients: 3, writesPerSecond: 100, description: '1 cas' },
      { type: 'step.started', t: 0, ...step },
      { type: 'step.ended', t: 1000, ...step, outcome: 'done' },
    ];
    const request = {
      kind: 'txn',
      compare: [],
      success: [{ kind: 'put', key: 'k', value: 'v' }],
      failure: [],
    } as const;
    const outcome = {
      status: 'ok',
      result: { kind: 'txn', succeeded: false, revision: 1, results: [] },
    } as const;
    const sent = Array.from({ length: 100 }, (_, nth) => {
      const refused = notOk('failed', request, { at: 9 * nth });
      return nth % 2 === 0
        ? put('k', nth + 2, { at: 9 * nth })
        : end === 'ok'
          ? { ...refused, outcome }
          : refused;
    });
    expect(
      throughput({ atLeast: 80, during: 'write' }).judge(
        runOf({ events: loaded, operations: sent }),
      ).status,
    ).toBe(status);
  },
);

test('a load of compare-and-swap reads before each write', () => {
  expect(mostWrites(loadSpec({ ratePerSecond: 200, mix: { cas: 1 } }))).toBe(100);
  expect(mostWrites(loadSpec({ ratePerSecond: 200, mix: { put: 3, get: 1 } }))).toBe(150);
});

test('does not blame the cluster for the clients of one slow member', () => {
  const load = { type: 'load.started', t: 0, clients: 2, writesPerSecond: 20 } as JournalEvent;
  const slow = [1000, 1500, 2000].map((at) => put('k', at, { at, tookMs: 450, member: 'm2' }));
  const run = runOf({ events: [load, ...events], operations: [...operations, ...slow] });
  expect(judged(15, run).summary).toContain('the clients of m1 sent their whole share');
});

test.each([
  [1, 'inconclusive'],
  [2, 'violated'],
])('no answer for %i clients of 3 members is %s', (clients, status) => {
  const load = { type: 'load.started', t: 0, clients, writesPerSecond: 20 } as JournalEvent;
  const hanging = [put('k', 2, { at: 900, tookMs: 5000 })];
  expect(judged(15, runOf({ events: [load, ...events], operations: hanging })).status).toBe(status);
});

test.each([
  [1, 'inconclusive'],
  [3_000_000, 'violated'],
])('few writes among the reads of client %i are %s', (client, status) => {
  const rates = { writesPerSecond: 15, requestsPerSecond: 20 };
  const load = { type: 'load.started', t: 0, clients: 3, ...rates } as JournalEvent;
  const reads = operations.map(({ invokedMs }) => read('k', 1, { at: invokedMs, client }));
  const run = runOf({ events: [load, ...events], operations: [...operations, ...reads] });
  expect(judged(12, run).status).toBe(status);
});

test('answered reads do not excuse refused writes', () => {
  const rates = { writesPerSecond: 1, requestsPerSecond: 10 };
  const load = { type: 'load.started', t: 0, clients: 3, ...rates } as JournalEvent;
  const reads = operations.map(({ invokedMs }) => read('k', 1, { at: invokedMs }));
  const refused = notOk('unknown', { kind: 'put', key: 'k', value: '1' }, { at: 1500 });
  const run = runOf({ events: [load, ...events], operations: [...reads, refused] });
  expect(judged(1, run).status).toBe('violated');
});

test.each([
  [1000, 'inconclusive'],
  [2500, 'violated'],
])('a load that changes too few keys anyway, and is served from %i ms on, is %s', (at, status) => {
  const rates = { writesPerSecond: 30, requestsPerSecond: 20 };
  const load = { type: 'load.started', t: 0, clients: 3, ...rates } as JournalEvent;
  const served = operations
    .filter(({ invokedMs }) => invokedMs >= at)
    .flatMap((each) => [each, read('k', 1, { at: each.invokedMs })]);
  const late = put('k', 99, { at: 500, tookMs: 1000 });
  const run = runOf({ events: [load, ...events], operations: [late, ...served] });
  expect(judged(20, run).status).toBe(status);
});

test('a load that changes too few keys stays the limit if it is idle for a while', () => {
  const rates = { writesPerSecond: 30, requestsPerSecond: 20 };
  const load = { type: 'load.started', t: 0, clients: 3, ...rates } as JournalEvent;
  const idle = { type: 'observation', t: 4000, name: 'idle', data: { beganMs: 2000 } } as const;
  const sent = operations
    .filter(({ invokedMs }) => invokedMs < 2000)
    .flatMap((each) => [each, read('k', 1, { at: each.invokedMs })]);
  const run = runOf({ events: [load, ...events, idle], operations: sent });
  expect(judged(19, run).summary).toContain('fewer of its requests changed a key');
});

test.each([
  [200, 'inconclusive'],
  [80, 'violated'],
])('with an outage, and a load that makes 100 writes, requiring %i is %s', (atLeast, status) => {
  const rates = { writesPerSecond: 400, requestsPerSecond: 400 };
  const load = { type: 'load.started', t: 0, clients: 3, ...rates } as JournalEvent;
  const served = Array.from({ length: 400 }, (_, nth) =>
    (nth % 4 === 0 ? put : read)('k', nth, { at: 2000 + 2.4 * nth }),
  );
  const late = put('k', 999, { at: 1000, tookMs: 1000 });
  const run = runOf({ events: [load, ...events], operations: [late, ...served] });
  expect(judged(atLeast, run).status).toBe(status);
});

test.for([
  [['m1', 'm2', 'm3'], 'inconclusive'],
  [['m1', 'm2'], 'violated'],
] as const)('too few writes while %j are cut off from clients are %s', ([members, status]) => {
  const links = members.map((member): [string, string] => ['clients', member]);
  const cut = { ...isolate([], { scope: 'client' }), links };
  const fault = faultEvents({ cut, injectedMs: 1500, healingMs: 2500 });
  expect(judged(11, runOf({ events: [...events, ...fault], operations })).status).toBe(status);
});

test('does not round a low rate to a whole number', () => {
  const run = runOf({ events, operations: [put('k', 2, { at: 2000 })] });
  expect(judged(1, run).status).not.toBe('held');
  expect(judged(0.5, run).summary).toBe('0.5 writes per second (required: 0.5)');
});

test.each([
  [0.9, 2999, 11, 'inconclusive', true],
  [0.9, 2999, 10, 'held', true],
  [0.8, 2999, 11, 'violated', false],
  [0.9, 999, 11, 'violated', false],
  [0.9, 3001, 11, 'violated', false],
])('with a sender %d busy until %i ms, requiring %i is %s', (busy, t, atLeast, status, isBound) => {
  const sender = { type: 'observation', t, name: 'sender', data: { busy } } as const;
  const verdict = judged(atLeast, runOf({ events: [...events, sender], operations }));
  expect(verdict.status).toBe(status);
  expect(/drill itself|drill could not send/.test(verdict.summary)).toBe(isBound);
  const kind = figureKinds.find(({ name }) => name === 'throughput');
  const { json } = resultOf('', { verdicts: [verdict] });
  expect(kind?.isAtLeast?.(json)).toBe(isBound);
  expect(verdict.measurements).toHaveLength(isBound ? 1 : 2);
  expect(figuresOf(json)['p99']).toBe(isBound ? undefined : 5);
});

test.each([
  [10_000, 'inconclusive'],
  [10_001, 'violated'],
])('one busy client must write %i per second: %s', (atLeast, status) => {
  const sender = { type: 'observation', t: 2999, name: 'sender', data: { busy: 1 } } as const;
  expect(judged(atLeast, runOf({ events: [...events, sender], operations })).status).toBe(status);
});

test.for([100, 3500])(
  'a cut of all clients at %i ms, outside the step, excuses nothing',
  (injectedMs) => {
    const links = ['m1', 'm2', 'm3'].map((member): [string, string] => ['clients', member]);
    const cut = { ...isolate([], { scope: 'client' }), links };
    const fault = faultEvents({ cut, injectedMs, healingMs: injectedMs + 200 });
    expect(judged(11, runOf({ events: [...events, ...fault], operations })).status).toBe(
      'violated',
    );
  },
);

test('a load that sends less than is required cannot fail a cluster, even one that stops', () => {
  const load = { type: 'load.started', t: 0, clients: 1, writesPerSecond: 10 } as JournalEvent;
  const lost = notOk('unknown', { kind: 'put', key: 'k', value: 'v' }, { at: 1100, tookMs: 3000 });
  expect(judged(11, runOf({ events: [load, ...events], operations: [lost] }))).toMatchObject({
    status: 'inconclusive',
    summary: expect.stringContaining('the load sends at most 10'),
  });
});
