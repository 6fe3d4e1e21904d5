import { expect, test } from 'vitest';
import { serializableAnswers } from '../../src/assertions/serializable-answers.ts';
import { faultEvents, isolate, notOk, read, runOf } from '../fixtures/run-builder.ts';

const judge = serializableAnswers().judge;
const events = faultEvents({ cut: isolate(['m1']) });
const request = { kind: 'range', key: 'k/1', serializable: true } as const;
const answered = [read('k/1', 4, { at: 11_000 }, true), read('k/1', 4, { at: 12_000 }, true)];

test('passes if every serializable read is answered', () => {
  expect(judge(runOf({ events, operations: answered }))).toMatchObject({
    status: 'held',
    summary: '2 serializable reads answered by m1 while isolated, none failed',
    counts: { cuts: 1, isolated: 1, reads: 2 },
  });
});

test('fails if a serializable read is not answered', () => {
  const operations = [
    ...answered,
    notOk('unknown', request, { at: 13_000, tookMs: 1000 }),
    notOk('never-sent', request, { at: 14_000 }),
  ];
  expect(judge(runOf({ events, operations }))).toMatchObject({
    status: 'violated',
    violations: [
      {
        message:
          '1 of 3 serializable reads failed on m1 while isolated, first serializable read #2 of client 1 (key "k/1", unknown outcome on m1), sent at 13 s: etcdserver: request timed out',
        operations: [2],
      },
    ],
  });
});

test.for([
  [17_000, /^A serializable read had waited 3 s for m1 when the cut ended$/],
  [17_001, /^2 serializable reads answered/],
] as const)('a read is sent at %i, and waits until the cut ends at 20 s', ([at, summary]) => {
  const operations = [...answered, read('k/1', 4, { at, tookMs: 4000 }, true)];
  expect(judge(runOf({ events, operations })).summary).toMatch(summary);
});

test('ignores reads whose answers drill could not hear, because the machine stalled', () => {
  const unheard = notOk('unknown', request, { at: 13_000, tookMs: 3000 });
  const judged = (lastedMs: number, ...others: typeof answered) => {
    const stall = { type: 'stall', t: 15_900, where: 'drill', lastedMs } as const;
    const run = runOf({ events: [...events, stall], operations: [...others, unheard] });
    return judge(run).status;
  };
  expect(judged(2800, ...answered)).toBe('held');
  expect(judged(2800)).toBe('inconclusive');
  expect(judged(500, ...answered)).toBe('violated');
  const hasty = notOk('unknown', request, { at: 15_400, tookMs: 500 });
  expect(judged(2800, ...answered, hasty)).toBe('held');
});

test('is inconclusive if no serializable read was tried during the fault', () => {
  const operations = [
    read('k/1', 4, { at: 9000 }, true),
    read('k/1', 4, { at: 11_000 }),
    read('k/1', 4, { at: 25_000 }, true),
  ];
  expect(judge(runOf({ events, operations }))).toMatchObject({
    status: 'inconclusive',
    summary: 'No serializable read was tried on m1 while isolated',
  });
});

test('says so if every read was excused', () => {
  const other = faultEvents({
    id: 'f2',
    name: 'disk-stall',
    injectedMs: 12_500,
    healingMs: 15_000,
  });
  const operations = [notOk('unknown', request, { at: 13_000, tookMs: 1000 })];
  expect(judge(runOf({ events: [...events, ...other], operations }))).toMatchObject({
    status: 'inconclusive',
    summary: expect.stringMatching(
      /^No serializable read was answered by m1 .* may explain that$/,
    ) as string,
  });
});

test('does not hide the reads that it excuses', () => {
  const other = faultEvents({
    id: 'f2',
    name: 'disk-stall',
    injectedMs: 12_500,
    healingMs: 15_000,
  });
  const operations = [...answered, notOk('unknown', request, { at: 13_000, tookMs: 1000 })];
  const { summary } = judge(runOf({ events: [...events, ...other], operations }));
  expect(summary).toContain('while isolated, and 1 failed, which another fault');
});

test('is inconclusive if the lease of the fault expired', () => {
  const expired = faultEvents({
    cut: isolate(['m1']),
    plus: [{ type: 'fault.lease-expired', t: 12_000, fault: 'f1' }],
  });
  expect(judge(runOf({ events: expired, operations: answered }))).toMatchObject({
    status: 'inconclusive',
    summary: '"cut m1 off" was reverted too early, because its lease expired',
  });
});

test('is skipped if no member was isolated', () => {
  expect(judge(runOf({})).status).toBe('not-exercised');
});

test.each([
  { code: 7, message: 'etcdserver: permission denied' },
  { code: 11, message: 'etcdserver: mvcc: required revision is a future revision' },
])('takes "$message" for an answer', (error) => {
  const operations = [...answered, notOk('failed', request, { at: 13_000 }, error)];
  expect(judge(runOf({ events, operations })).status).toBe('held');
});

test('expects no answer while the member is cut off from its clients, too', () => {
  const cut = { ...isolate([]), links: [['clients', 'm1'] as [string, string]] };
  const unreachable = faultEvents({
    id: 'f2',
    cut: { ...cut, scope: 'client' },
    injectedMs: 14_000,
    healingMs: 17_000,
  });
  const lostAt = (at: number, earlier = answered) => {
    const operations = [...earlier, notOk('unknown', request, { at, tookMs: 1000 })];
    return judge(runOf({ events: [...events, ...unreachable], operations })).status;
  };
  expect(lostAt(15_000)).toBe('held');
  expect(lostAt(15_000, [])).toBe('inconclusive');
  expect(lostAt(12_500)).toBe('violated');
  expect(lostAt(18_000)).toBe('violated');
});

test.each([
  ['client', 'held'],
  ['peer', 'violated'],
])('a read that fails while drill resets %s connections: %s', (scope, status) => {
  const reset = faultEvents({ name: 'reset', id: 'f2', injectedMs: 13_000, healingMs: 13_100 }).map(
    (event) => (event.type === 'fault.injecting' ? { ...event, parameters: { scope } } : event),
  );
  const operations = [...answered, notOk('unknown', request, { at: 12_990, tookMs: 20 })];
  expect(judge(runOf({ events: [...events, ...reset], operations })).status).toBe(status);
});

test('is inconclusive if a running member stopped accepting connections', () => {
  const unconnected = notOk('never-sent', request, { at: 13_000, tookMs: 3000 });
  expect(judge(runOf({ events, operations: [...answered, unconnected] }))).toMatchObject({
    status: 'inconclusive',
    summary: expect.stringContaining('Clients could not connect to m1 while isolated') as string,
  });
  const early = notOk('never-sent', request, { at: 9000, tookMs: 3000 });
  const before = read('k/1', 4, { at: 10_500 }, true);
  expect(judge(runOf({ events, operations: [before, early] })).status).toBe('inconclusive');
  const operations = [unconnected, read('k/1', 4, { at: 17_000 }, true)];
  expect(judge(runOf({ events, operations })).status).toBe('held');
});

test.each([
  ['disk-stall', 'held'],
  ['disk-throttle', 'held'],
  ['cpu-burn', 'held'],
  ['clock-skew', 'violated'],
])('a read that fails under %s on the same member: %s', (name, status) => {
  const other = faultEvents({ id: 'f2', name, injectedMs: 12_500, healingMs: 15_000 });
  const operations = [...answered, notOk('unknown', request, { at: 13_000, tookMs: 1000 })];
  expect(judge(runOf({ events: [...events, ...other], operations })).status).toBe(status);
});

test.each([
  ['m1', 'held'],
  ['m2', 'violated'],
])('a read that fails while %s is defragmented: %s', (member, status) => {
  const data = { startedMs: 12_900, durationMs: 2000 };
  const other = { type: 'observation', t: 14_900, name: 'defragmented', member, data } as const;
  const operations = [...answered, notOk('unknown', request, { at: 13_000, tookMs: 1000 })];
  expect(judge(runOf({ events: [...events, other], operations })).status).toBe(status);
});

test.for([
  ['etcdserver: request timed out', [], 'could not log in to m1'],
  ['etcdserver: request timed out', [12_500], 'After a restart'],
  ['etcdserver: request timed out', [1000, 30_000], 'could not log in to m1'],
  ['etcdserver: leader changed', [], 'could not log in to m1'],
  ['connect ECONNREFUSED', [], 'ECONNREFUSED'],
] as const)('a login ends with "%s", and m1 starts at %j: %s', ([why, startsMs, said]) => {
  const unsent = notOk('never-sent', request, { at: 13_000, tookMs: 3000 });
  const error = { code: -1, message: `could not authenticate as root: ${why}` };
  const operations = [
    ...answered,
    { ...unsent, outcome: { status: 'never-sent', error } } as const,
  ];
  const starts = startsMs.map(
    (t) => ({ type: 'member.state', t, member: 'm1', state: 'starting' }) as const,
  );
  expect(judge(runOf({ events: [...events, ...starts], operations }))).toMatchObject({
    status: 'inconclusive',
    summary: expect.stringContaining(said),
  });
});

test.for([
  ['m1', 'disk-full', 'held'],
  ['m2', 'disk-full', 'violated'],
  ['m1', 'clock', 'violated'],
] as const)('a read on m1 fails just before %s exits under %s: %s', ([member, name, status]) => {
  const fault = faultEvents({ name, id: 'f2', injectedMs: 13_200 }).map((event) =>
    event.type === 'fault.injecting' ? { ...event, targets: [member] } : event,
  );
  const detail = 'exit code 1: no space left on device';
  const exit = { type: 'member.state', t: 13_500, member, state: 'exited', detail } as const;
  const operations = [...answered, notOk('unknown', request, { at: 12_500, tookMs: 100 })];
  expect(judge(runOf({ events: [...events, ...fault, exit], operations })).status).toBe(status);
});

test('a member whose only read waits until the heal was tried', () => {
  const operations = [read('k/1', 4, { at: 11_000, tookMs: 10_000 }, true)];
  expect(judge(runOf({ events, operations }))).toMatchObject({
    status: 'inconclusive',
    summary: 'A serializable read had waited 9 s for m1 when the cut ended',
  });
});
