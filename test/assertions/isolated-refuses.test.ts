import { expect, test } from 'vitest';
import { isolatedRefuses } from '../../src/assertions/isolated-refuses.ts';
import {
  faultEvents,
  finalRead,
  isolate,
  membership,
  notOk,
  onlyLinks,
  ok,
  put,
  read,
  runOf,
  membersDown,
  memberState,
} from '../fixtures/run-builder.ts';

const judge = isolatedRefuses().judge;
const events = faultEvents({ cut: isolate(['m1']) });
const aPut = { kind: 'put', key: 'k/1', value: 'v' } as const;
const aRead = { kind: 'range', key: 'k/1' } as const;
const refused = [
  notOk('unknown', aPut, { at: 10_100, tookMs: 7000 }),
  notOk('failed', aRead, { at: 10_200, tookMs: 7000 }),
];

test('passes if the old leader leaves requests unanswered', () => {
  expect(judge(runOf({ events, operations: refused }))).toMatchObject({
    status: 'held',
    summary: 'm1 acknowledged no write while isolated: 1 tried, 1 read unanswered',
    counts: { cuts: 1, isolated: 1, writes: 1, reads: 1 },
  });
});

test('passes if requests were sent before the fault or answered after the revert', () => {
  const operations = [
    put('k/1', 5, { at: 9_999, tookMs: 10 }),
    put('k/2', 6, { at: 18_000, tookMs: 2500 }),
    read('k/1', 6, { at: 18_000, tookMs: 2500 }),
    read('k/1', 2, { at: 12_000 }, true),
    finalRead([], 6, 12_000),
  ].map((operation, index) => (index === 4 ? { ...operation, member: 'm2' } : operation));
  expect(judge(runOf({ events, operations })).status).toBe('held');
});

test('fails if a write is acknowledged', () => {
  const operations = [...refused, put('k/17', 5120, { at: 12_000, client: 7 })];
  expect(judge(runOf({ events, operations }))).toMatchObject({
    status: 'violated',
    violations: [
      {
        message:
          'm1 acknowledged a write 2 s after it was isolated: put #0 of client 7 (key "k/17", acknowledged at revision 5120 by m1), sent at 12 s',
        operations: [0],
      },
    ],
  });
});

test('fails if a linearizable read is answered, also in a transaction', () => {
  const txn = ok(
    { kind: 'txn', compare: [], success: [aRead], failure: [] },
    { kind: 'txn', revision: 4, succeeded: true, results: [] },
    { at: 13_000 },
  );
  const operations = [...refused, read('k/1', 4, { at: 12_000 }), txn];
  expect(judge(runOf({ events, operations }))).toMatchObject({
    status: 'violated',
    summary:
      'm1 answered a linearizable read 2 s after it was isolated: read #0 of client 1 (key "k/1", answered at revision 4 by m1), sent at 12 s (and 1 more)',
  });
});

test('is inconclusive if no request could have been refused', () => {
  const operations = [
    notOk('never-sent', aPut, { at: 11_000 }),
    notOk('failed', aRead, { at: 11_000, member: 'm2' }),
    put('k/2', 6, { at: 19_500, tookMs: 700 }),
  ];
  expect(judge(runOf({ events, operations }))).toMatchObject({
    status: 'inconclusive',
    summary:
      'No write was tried on m1 while isolated. No linearizable read was tried on m1 while isolated',
  });
});

test('is inconclusive if one of several isolated members got no requests', () => {
  const majority = faultEvents({ cut: onlyLinks([]) });
  const onTwo = refused.map((operation) => ({ ...operation, member: 'm2' }));
  expect(judge(runOf({ events: majority, operations: [...refused, ...onTwo] }))).toMatchObject({
    status: 'inconclusive',
    summary:
      'No write was tried on m3 while isolated. No linearizable read was tried on m3 while isolated',
  });
});

test('is inconclusive if the fault was never verified', () => {
  const unproved = faultEvents({ cut: isolate(['m1']), without: ['fault.proved'] });
  expect(judge(runOf({ events: unproved, operations: refused }))).toMatchObject({
    status: 'inconclusive',
    summary: '"cut m1 off" was injected but never verified',
  });
});

test('is skipped for a bridge, which isolates no member', () => {
  const bridge = onlyLinks([
    ['m1', 'm2'],
    ['m2', 'm3'],
  ]);
  expect(judge(runOf({ events: faultEvents({ cut: bridge }) }))).toMatchObject({
    status: 'not-exercised',
    summary: 'No fault isolated a voter from the quorum',
  });
});

test.each([
  ['partition', 'inconclusive'],
  ['delay', 'not-exercised'],
])('a flapping %s is %s, because its phases are not recorded', (fault, status) => {
  const flaps = faultEvents({ name: 'flapping' }).map((event) =>
    event.type === 'fault.injecting' ? { ...event, parameters: { fault } } : event,
  );
  expect(judge(runOf({ events: flaps })).status).toBe(status);
  const later = flaps.map((event) => ({ ...event, fault: 'f2', t: event.t + 20_000 }));
  const beside = judge(runOf({ events: [...events, ...later], operations: refused }));
  expect(beside.status).toBe(status === 'inconclusive' ? status : 'held');
});

test('ignores killed members, but the remaining minority must refuse requests', () => {
  const killed = faultEvents({ cut: membersDown(['m2', 'm3']), title: 'kill m2, m3' });
  expect(judge(runOf({ events: killed, operations: refused }))).toMatchObject({
    status: 'held',
    counts: { isolated: 1 },
  });
  const answered = [...refused, put('k/17', 5120, { at: 12_000 })];
  expect(judge(runOf({ events: killed, operations: answered })).status).toBe('violated');
  const one = faultEvents({ cut: membersDown(['m3']), title: 'kill m3' });
  expect(judge(runOf({ events: one, operations: refused })).status).toBe('not-exercised');
});

test('judges a planned stop during a cut by what was cut and down at each moment', () => {
  const long = faultEvents({ cut: isolate(['m1'], { leader: 'm2' }), healingMs: 60_000 });
  const stop = [memberState('m3', 'stopped', 15_000), memberState('m3', 'running', 40_000)];
  const judged = (...more: Parameters<typeof put>[2][]) => {
    const writes = more.map((when, nth) => put(`k/${nth}`, 5 + nth, when));
    const onM2 = refused.map((one) => ({
      ...one,
      member: 'm2',
      invokedMs: 30_000,
      returnedMs: 37_000,
    }));
    return judge(
      runOf({ events: [...long, ...stop], operations: [...refused, ...onM2, ...writes] }),
    );
  };
  // Its process may need some time to end.
  expect(judged({ at: 17_000, member: 'm2' }, { at: 45_000, member: 'm2' }).status).toBe('held');
  expect(judged({ at: 30_000, member: 'm2' }).status).toBe('violated');
});

test('a member that was stopped when the cut began may run later', () => {
  const long = faultEvents({ cut: isolate(['m1'], { leader: 'm2' }), healingMs: 60_000 });
  const stop = [memberState('m3', 'stopped', 5000), memberState('m3', 'running', 20_000)];
  const operations = [...refused, put('k/1', 5, { at: 30_000, member: 'm2' })];
  expect(judge(runOf({ events: [...long, ...stop], operations })).status).not.toBe('violated');
});

test('a member serves again once another one that had crashed is back', () => {
  const states = [memberState('m3', 'exited', 9000), memberState('m3', 'running', 12_000)];
  const operations = [...refused, put('k/1', 5, { at: 18_000, member: 'm2' })];
  const run = runOf({ events: [...states, ...events], operations });
  expect(judge(run).status).not.toBe('violated');
});

test('a member is isolated until a new voter reaches it, and once its only neighbour has left', () => {
  const joined = [
    membership('m4', 'voter', 14_000),
    memberState('m4', 'starting', 14_000),
    memberState('m4', 'running', 14_500),
  ];
  const judged = (at: number) =>
    judge(
      runOf({ events: [...events, ...joined], operations: [...refused, put('k/1', 5, { at })] }),
    );
  expect(judged(16_000).status).toBe('held');
  expect(judged(13_000).status).toBe('violated');

  const halfCut = faultEvents({ cut: onlyLinks([['m1', 'm2'], ['m2', 'm3']]) }); // oxfmt-ignore
  const left = runOf({
    events: [...halfCut, membership('m2', 'out', 14_000)],
    operations: [put('k/1', 5, { at: 16_000 })],
  });
  expect(judge(left).status).toBe('violated');
});

test('says that it leaves out a quorum that exits have ended', () => {
  const exits = [
    ...faultEvents({ name: 'disk-full' }).map((event) =>
      event.type === 'fault.injecting' ? { ...event, targets: ['m1', 'm2'] } : event,
    ),
    ...['m1', 'm2'].map((member) => memberState(member, 'exited', 12_000)),
  ];
  expect(judge(runOf({ events: exits }))).toMatchObject({
    status: 'not-exercised',
    summary: 'Not checked: m3 lost the quorum because other members were down, not by a cut',
  });
});

test('a flapping loss of all packets is not checked either', () => {
  const loss = faultEvents({ name: 'flapping' }).map((event) =>
    event.type === 'fault.injecting' ? { ...event, flaps: isolate(['m1']) } : event,
  );
  expect(judge(runOf({ events: loss })).status).toBe('inconclusive');
});

test.for([
  ['before it was found dead', 12_010, 18_000, false],
  ['after it was found dead', 12_200, 18_000, true],
  ['before a quick restart', 12_010, 12_050, false],
] as const)('a write %s needs the member that a step killed', ([, at, startMs, isWrong]) => {
  const killed = [
    memberState('m2', 'killed', 12_000),
    { type: 'view', t: 12_100, member: 'm2', reachable: false, leader: null, term: 0 } as const,
    memberState('m2', 'starting', startMs),
  ];
  const all = [...faultEvents({ cut: isolate(['m3']) }), ...killed];
  const { status } = judge(runOf({ events: all, operations: [put('k', 2, { at, tookMs: 5 })] }));
  expect(status === 'violated').toBe(isWrong);
});

test('asks for no evidence from a member that the restart of another isolated for a moment', () => {
  const restart = [
    memberState('m2', 'stopped', 15_000),
    { type: 'observation', t: 15_300, name: 'ended', member: 'm2', data: {} } as const,
    memberState('m2', 'starting', 15_340),
  ];
  expect(judge(runOf({ events: [...events, ...restart], operations: refused })).status).toBe(
    'held',
  );
});

test('fails for a write that a member acknowledged during such a moment', () => {
  const restart = [
    memberState('m2', 'stopped', 15_000),
    { type: 'observation', t: 15_300, name: 'ended', member: 'm2', data: {} } as const,
    memberState('m2', 'starting', 15_340),
  ];
  const operations = [...refused, put('k', 2, { at: 15_310, member: 'm3' })];
  expect(judge(runOf({ events: [...events, ...restart], operations })).status).toBe('violated');
});

test('needs requests in each isolation of a member, unless it was short', () => {
  const judged = (healingMs: number, ...more: typeof refused) => {
    const again = faultEvents({ id: 'f2', cut: isolate(['m1']), injectedMs: 30_000, healingMs });
    return judge(runOf({ events: [...events, ...again], operations: [...refused, ...more] }));
  };
  expect(judged(40_000)).toMatchObject({
    status: 'inconclusive',
    summary: 'No write or linearizable read was tried on m1 while isolated from 30 s on',
  });
  expect(judged(40_000, notOk('unknown', aPut, { at: 31_000 })).status).toBe('held');
  expect(judged(40_000, put('k', 2, { at: 31_000 })).status).toBe('violated');
  expect(judged(33_000).status).toBe('held');
});

test('needs no new requests when another fault joins an isolation', () => {
  const long = faultEvents({ cut: isolate(['m1']), healingMs: 60_000 });
  const other = faultEvents({
    id: 'f2',
    cut: isolate(['m1']),
    injectedMs: 30_000,
    healingMs: 40_000,
  });
  expect(judge(runOf({ events: [...long, ...other], operations: refused })).status).toBe('held');
});
