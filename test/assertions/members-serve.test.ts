import { expect, test } from 'vitest';
import { membersServe } from '../../src/assertions/members-serve.ts';
import { excuse } from '../../src/assertions/time/excuses.ts';
import type { Operation } from '../../src/record/history/operation.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import {
  faultEvents,
  membership,
  memberState,
  notOk,
  put,
  read,
  runOf,
  three,
} from '../fixtures/run-builder.ts';

const step = { step: 'Use the cluster', id: 'use' };
const use: JournalEvent[] = [
  { type: 'step.started', t: 10_000, ...step },
  { type: 'step.ended', t: 20_000, ...step, outcome: 'done' },
];
const aPut = { kind: 'put', key: 'k', value: 'v' } as const;

/** Each member gets a request every 50 ms; `failing` are not served. */
const requests = (failing: (member: string, t: number) => boolean): Operation[] =>
  Array.from({ length: 200 }, (_, nth) => 10_000 + 50 * nth).flatMap((at) =>
    three.map((member) =>
      failing(member, at)
        ? notOk('never-sent', aPut, { at, tookMs: 1, member }, { code: -1, message: 'ECONNRESET' })
        : put('k', at, { at, member }),
    ),
  );
const judged = (operations: readonly Operation[], ...events: JournalEvent[]) => {
  const members = operations.every(({ member }) => member === 'm1') ? ['m1'] : three;
  const run = runOf({ members, events: [...use, ...events], operations });
  return excuse(run, membersServe({ within: '1s', during: 'use' }).judge(run));
};
const isDown = (member: string, t: number) => member === 'm3' && t >= 12_000 && t < 15_000;
const stall = (t: number, lastedMs: number): JournalEvent => ({
  type: 'stall',
  t,
  where: 'drill',
  lastedMs,
});

test('passes if every member serves its clients, of which a few reconnect', () => {
  const served = judged(requests((member, t) => member === 'm1' && t >= 12_000 && t < 12_300));
  expect(served).toMatchObject({ status: 'held', summary: '594 of 600 requests served' });
});

test('is inconclusive if a member was down or under a fault and got no requests', () => {
  const all = requests(() => false);
  const few = all.filter(({ member, invokedMs }) => !isDown(member, invokedMs));
  const downUntil = (t: number) => [
    memberState('m3', 'killed', 12_000),
    memberState('m3', 'running', t),
  ];
  expect(judged(few, ...downUntil(15_000))).toMatchObject({
    status: 'inconclusive',
    summary: expect.stringContaining('m3 was not seen to serve for 3 s') as string,
  });
  expect([few, all].map((sent) => judged(sent, ...downUntil(12_500)).status)).toEqual([
    'inconclusive',
    'held',
  ]);
  const fault = faultEvents().map((event) =>
    event.type === 'fault.injecting' ? { ...event, targets: ['m3'] } : event,
  );
  expect([few, all].map((sent) => judged(sent, ...fault).status)).toEqual(['inconclusive', 'held']);
});

test('rejects a member that serves nobody for a while, however long the run is', () => {
  expect(judged(requests(isDown))).toMatchObject({
    status: 'violated',
    violations: [
      {
        message: 'm3 served no request for 2.95 s (limit 1 s) at 12 s',
        moments: [{ t: 12_000, member: 'm3' }],
      },
      { message: 'Only 540 of 600 requests served (required: 99%)' },
    ],
  });
  const others = Array.from({ length: 9000 }, (_, nth) => put('k', nth, { at: 10_000 + nth }));
  expect(judged([...requests(isDown), ...others]).status).toBe('violated');
});

test('rejects a cluster that fails requests now and then', () => {
  expect(judged(requests((_, t) => t % 1000 === 0))).toMatchObject({
    status: 'violated',
    summary: 'Only 570 of 600 requests served (required: 99%)',
  });
});

test('passes if one request of a small load fails', () => {
  const few = requests((_, t) => t === 12_000).filter(({ member }) => member === 'm1');
  expect(judged(few.slice(0, 98)).status).toBe('held');
  const twice = [...few.slice(0, 97), notOk('never-sent', aPut, { at: 18_000 })];
  expect(judged(twice).status).toBe('violated');
});

test('does not count the time until a client asks again', () => {
  const rare = Array.from({ length: 8 }, (_, nth) => {
    const at = 10_000 + 1200 * nth;
    return nth === 3 ? notOk('never-sent', aPut, { at, tookMs: 1 }) : put('k', nth, { at });
  });
  expect(judged(rare)).toMatchObject({ status: 'held', summary: '7 of 8 requests served' });
});

test('counts a refusal of a wrong request as served', () => {
  const expired = { code: 5, message: 'etcdserver: requested lease not found' };
  const refused = Array.from({ length: 50 }, (_, nth) =>
    notOk('failed', aPut, { at: 11_000 + nth }, expired),
  );
  expect(judged([...requests(() => false), ...refused]).status).toBe('held');
});

test.each([
  [3, 'etcdserver: too many operations in txn request', {}, 'inconclusive'],
  [8, 'grpc: received message larger than max (2500008 vs. 2097152)', {}, 'inconclusive'],
  [3, 'etcdserver: request is too large', {}, 'inconclusive'],
  [7, 'etcdserver: permission denied', {}, 'inconclusive'],
  [3, 'etcdserver: user name is empty', {}, 'inconclusive'],
  [7, 'etcdserver: permission denied', { user: 'drill-reader' }, 'held'],
])('with code %i, "%s" and %j, it is %s', (code, message, who, status) => {
  const refused = Array.from({ length: 50 }, (_, nth) => ({
    ...notOk('failed', aPut, { at: 11_000 + nth }, { code, message }),
    ...who,
  }));
  expect(judged([...requests(() => false), ...refused])).toMatchObject({
    status,
    summary:
      status === 'held'
        ? '650 of 650 requests served'
        : `Only 600 of 650 requests served, because the cluster does not allow this load: ${message}`,
  });
});

test('rejects a member that forgets who its clients are', () => {
  const forgotten = { code: 16, message: 'etcdserver: invalid auth token' };
  const operations = requests(() => false).map((each) =>
    each.member === 'm3'
      ? notOk('failed', aPut, { at: each.invokedMs, member: 'm3' }, forgotten)
      : each,
  );
  expect(judged(operations)).toMatchObject({
    status: 'violated',
    summary: 'm3 served no request for 9.96 s (limit 1 s) at 10 s (and 1 more)',
  });
});

test('is inconclusive if the machine was stalled for that long, or if nobody asked', () => {
  expect(judged(requests(isDown), stall(14_900, 2800)).status).toBe('inconclusive');
  expect(judged(requests(isDown), stall(14_900, 500)).status).toBe('violated');
  expect(judged([]).status).toBe('inconclusive');
});

test('rejects a member that hangs and then answers every request, unless drill defragmented it', () => {
  // The newest request is answered first.
  const late = requests(() => false).map((each) =>
    isDown(each.member, each.invokedMs)
      ? { ...each, returnedMs: 15_000 - each.invokedMs / 1e6 }
      : each,
  );
  expect(judged(late)).toMatchObject({
    status: 'violated',
    summary: 'm3 served no request for 3 s (limit 1 s) at 12 s',
  });
  expect(judged(late, stall(14_900, 2800)).status).toBe('inconclusive');
  const data = { startedMs: 12_000, durationMs: 3000 };
  expect(
    judged(late, { type: 'observation', t: 15_000, name: 'defragmented', member: 'm3', data })
      .status,
  ).toBe('held');
});

test('passes if a request at the end of the step is lost while later ones are served', () => {
  const lost = notOk('unknown', aPut, { at: 19_990, tookMs: 3000, member: 'm1' });
  const later = Array.from({ length: 40 }, (_, nth) =>
    put('k', nth, { at: 20_000 + 100 * nth, member: 'm1' }),
  );
  expect(judged([...requests(() => false), lost, ...later]).status).toBe('held');
});

test('is inconclusive if a defragmentation and a stall together explain the wait', () => {
  const late = requests(() => false).map((each) =>
    isDown(each.member, each.invokedMs) ? { ...each, returnedMs: 15_000 } : each,
  );
  const data = { startedMs: 12_000, durationMs: 1500 };
  const verdict = judged(
    late,
    { type: 'observation', t: 13_500, name: 'defragmented', member: 'm3', data },
    stall(15_000, 1500),
  );
  expect(verdict.status).toBe('inconclusive');
});

test('is inconclusive if a member got no request', () => {
  expect(judged(requests(() => false).filter(({ member }) => member !== 'm3'))).toMatchObject({
    status: 'inconclusive',
    summary: 'No request was sent to m3',
  });
});

test.for([
  [12_000, 'exit code 0: ', 'inconclusive', ', but somebody else stopped m3 at that time'],
  [12_000, 'exit code 2: panic: ', 'violated', ' (required: 99%)'],
  [18_000, 'exit code 0: ', 'violated', ' (required: 99%)'],
] as const)(
  'errors from 12 s on, with an exit at %i ms with "%s", are %s',
  ([t, detail, status, why]) => {
    const operations = requests((member, at) => member === 'm3' && at >= 12_000 && at < 12_600);
    const stop: JournalEvent = { type: 'member.state', t, member: 'm3', state: 'exited', detail };
    const events = [...use, stop, memberState('m3', 'running', t + 600)];
    const { history, ...run } = runOf({ members: three, events, operations });
    const began = { kind: 'shared', startedMs: 0, restoredRevision: 1, state: () => [] } as const;
    expect(
      membersServe({ within: '1s', during: 'use' }).judge({
        ...run,
        history: { ...history, began },
      }),
    ).toMatchObject({ status, summary: `Only 588 of 600 requests served${why}` });
  },
);

test('does not wait for a killed member that was removed before the step', () => {
  const operations = requests(() => false).filter(({ member }) => member !== 'm3');
  const killed = memberState('m3', 'killed', 3000);
  expect(judged(operations, killed, membership('m3', 'out', 5000)).status).toBe('held');
  expect(judged(operations, killed).status).toBe('inconclusive');
});

test('is inconclusive if a second step has no requests, or none to a new voter', () => {
  const again = use.map((event) => ({ ...event, t: event.t + 20_000 }));
  const first = requests(() => false);
  expect(judged(first, ...again).summary).toContain('No request was sent in a step');
  const both = [...first, ...three.map((member) => put('k', 30_001, { at: 30_001, member }))];
  expect(judged(both, ...again).status).toBe('held');
  const joined = [membership('m4', 'voter', 21_000), memberState('m4', 'running', 22_000)];
  expect(judged(both, ...joined, ...again).summary).toContain('No request was sent to m4');
});

test.each([
  ['fault', faultEvents({ injectedMs: 20_100, healingMs: 25_000 })],
  ['stop', [memberState('m1', 'paused', 20_050)]],
])('does not blame a step for requests that the next %s holds up', (_, next) => {
  const hangingFrom = (at: number) => [
    ...requests(() => false).filter(({ member, invokedMs }) => member !== 'm1' || invokedMs < at),
    ...Array.from({ length: 10 }, () => notOk('unknown', aPut, { at, tookMs: 3000, member: 'm1' })),
  ];
  expect(judged(hangingFrom(19_990), ...next).status).toBe('held');
  expect(judged(hangingFrom(19_990)).status).toBe('violated');
  expect(judged(hangingFrom(18_000), ...next).summary).toBe(
    'm1 served no request for 2.05 s (limit 1 s) at 18 s (and 1 more)',
  );
});

test.for([
  { kind: 'range', key: 'k', serializable: true },
  { kind: 'lease-keepalive', lease: 'a' },
  { kind: 'lease-timetolive', lease: 'a' },
] as const)('rejects a member that answers only %j', (request) => {
  const local = Array.from({ length: 100 }, (_, nth) => ({
    ...read('k', 2, { at: 10_000 + 100 * nth, member: 'm3' }),
    request,
  }));
  const others = requests(() => false).filter(
    ({ member, invokedMs }) => !isDown(member, invokedMs),
  );
  const hanging = notOk('unknown', aPut, { at: 12_000, tookMs: 2990, member: 'm3' });
  expect(judged([...others, ...local]).status).toBe('held');
  expect(judged([...others, ...local, hanging]).summary).toBe(
    'm3 served no write or linearizable read for 2.99 s (limit 1 s) at 12 s',
  );
});

const without = (member: string, untilMs: number): Operation[] =>
  requests(() => false).filter((each) => each.member !== member || each.invokedMs >= untilMs);

test.for([
  [2900, 'inconclusive', 'm3 served no request in the first 2.89 s'],
  [900, 'held', 'requests served'],
] as const)('a request from before the step takes %i ms: %s', ([tookMs, status, said]) => {
  const verdict = judged([
    put('k', 1, { at: 9990, tookMs, member: 'm3' }),
    ...without('m3', 13_000),
  ]);
  expect([verdict.status, verdict.summary]).toEqual([status, expect.stringContaining(said)]);
});

test.for([
  [[]],
  [[put('k', 1, { at: 9999, member: 'm3' })]],
  [[read('k', 2, { at: 12_000, member: 'm3' }, true)]],
])('does not pass a member that failed its only write of the step: %#', ([served = []]) => {
  const failed = notOk(
    'failed',
    aPut,
    { at: 11_000, member: 'm3' },
    { code: 14, message: 'etcdserver: no leader' },
  );
  expect(judged([...without('m3', Infinity), failed, ...served])).toMatchObject({
    status: 'inconclusive',
    summary: 'm3 served no write or linearizable read in "Use the cluster"',
  });
});

test('a serializable read that hangs from before the step counts, too', () => {
  const hanging = read('k', 2, { at: 9000, tookMs: 5000, member: 'm3' }, true);
  expect(judged([hanging, ...without('m3', 14_000)]).summary).toContain('in the first 4 s');
});

test('blames no stall if there was none', () => {
  const verdict = judged(requests((_, t) => t % 500 === 0));
  expect(verdict.status).toBe('violated');
  expect(verdict).not.toHaveProperty('gaps');
});

test('counts the requests of nested steps once', () => {
  const inner = { step: 'Use m1', id: 'use' };
  const nested: JournalEvent[] = [
    { type: 'step.started', t: 12_000, ...inner },
    { type: 'step.ended', t: 16_000, ...inner, outcome: 'done' },
  ];
  const served = requests(() => false);
  expect(judged(served, ...nested).summary).toBe(judged(served).summary);
});

test('a compaction that outlasts the load is no silence', () => {
  const slow = notOk('unknown', { kind: 'compact', revision: 5 }, { at: 19_900, tookMs: 3000 });
  expect(judged([...requests(() => false), slow])).toMatchObject({
    status: 'held',
    summary: '600 of 600 requests served',
  });
});

test('serializable reads do not show that a member is back', () => {
  const few = requests(() => false).filter(({ member, invokedMs }) => !isDown(member, invokedMs));
  const local = Array.from({ length: 30 }, (_, nth) =>
    read('k', 2, { at: 12_000 + 100 * nth, member: 'm3' }, true),
  );
  const restart = [memberState('m3', 'killed', 12_000), memberState('m3', 'running', 12_050)];
  expect(judged([...few, ...local], ...restart).summary).toContain('m3 was not seen to serve');
});

test('a compaction from before the step holds no client', () => {
  const slow = notOk(
    'unknown',
    { kind: 'compact', revision: 5 },
    { at: 9990, tookMs: 3000, member: 'm3' },
  );
  expect(judged([slow, ...without('m3', 13_000)]).status).toBe('held');
});
