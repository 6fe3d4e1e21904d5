import { describe, expect, test } from 'vitest';
import { recoversWithin } from '../../src/assertions/recovers-within.ts';
import type { Operation } from '../../src/record/history/operation.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import {
  elected,
  isolate,
  leaderSeen,
  learnerFromStart,
  load,
  membership,
  membersDown,
  memberState,
  notOk,
  onlyLinks,
  powerLossEvents,
  put,
  runOf,
  three,
} from '../fixtures/run-builder.ts';
import {
  type Case,
  down,
  fault,
  flapping,
  fromClients,
  observation,
  stall,
  testCases,
} from './support/cases.ts';

const check = recoversWithin('5s');
const cases = (table: Record<string, Case>): void => testCases(check, [], table);

const aPut = { kind: 'put', key: 'k', value: 'v' } as const;
const every100Ms = (fromMs: number, toMs: number): number[] =>
  Array.from({ length: Math.round((toMs - fromMs) / 100) }, (_, nth) => fromMs + 100 * nth);

/** Writes that are acknowledged 5 ms after they were sent. */
const steady = (fromMs: number, toMs: number, member = 'm2'): Operation[] =>
  every100Ms(fromMs, toMs).map((at) => put('k', at, { at, member }));
const failing = (fromMs: number, toMs: number): Operation[] =>
  every100Ms(fromMs, toMs).map((at) => notOk('unknown', aPut, { at, member: 'm2' }));

/** Clients write from 8 s to 40 s, and fail in these times. */
const outages = (...times: (readonly [number, number])[]): Operation[] => [
  ...steady(8000, 40_000).filter(({ invokedMs: t }) =>
    times.every(([fromMs, toMs]) => t < fromMs || t >= toMs),
  ),
  ...times.flatMap(([fromMs, toMs]) => failing(fromMs, toMs)),
];

const usual = [10_000, 20_000] as const;
const loaded = load({ endMs: 40_000 });
const cutOff = (member: string, times: readonly [number, number] = usual) =>
  fault(`cut ${member} off`, times, { cut: isolate([member]) });
const kill = (members: string[], times: readonly [number, number] = usual) =>
  fault(`kill ${members.join(', ')}`, times, { cut: membersDown(members), targets: members });
const cutAll = fault('cut all', usual, { cut: onlyLinks([]) });
const rto = (ms: number | undefined) => ({ 'rto.cluster': ms });

test('measures the cluster and each endpoint', () => {
  const operations = [
    ...steady(8000, 9900, 'm1'),
    notOk('unknown', aPut, { at: 9950, tookMs: 7000 }),
    ...steady(21_000, 40_000, 'm1'),
    ...outages([10_000, 11_200]),
  ];
  expect(check.judge(runOf({ events: cutOff('m1'), operations }))).toEqual({
    assertion: 'recovers-within',
    title: 'Writes resume in time',
    status: 'held',
    summary: 'Writes resumed after 1.3 s (limit 5 s)',
    counts: { faults: 1 },
    measurements: [
      { name: 'rto.cluster', label: 'RTO of the cluster', value: 1300, unit: 'ms', bound: 5000 },
      { name: 'rto.endpoint.m1', label: 'RTO of m1', value: 11_200, unit: 'ms' },
      {
        name: 'rto.endpoint.m1.after-heal',
        label: 'Recovery of m1 after the revert',
        value: 1005,
        unit: 'ms',
      },
      { name: 'rto.endpoint.m2', label: 'RTO of m2', value: 1300, unit: 'ms' },
    ],
  });
});

describe('a majority is left', () => {
  const untilEnd = [
    cutOff('m1', [10_000, 50_000]),
    { type: 'load.ended', t: 44_000, sentUntilMs: 19_600, counts: {} } as const,
  ];
  const last = put('last', 999, { at: 45_000, member: 'm2' });
  cases({
    'nothing happens': {
      events: [],
      operations: outages(),
      status: 'not-exercised',
      summary: 'No fault was injected',
    },
    'a second pause under the same fault is too long': {
      events: [cutOff('m1')],
      operations: outages([10_000, 11_000], [12_000, 18_000]),
      status: 'violated',
      summary: 'Writes resumed after 6.1 s (limit 5 s): "cut m1 off"',
    },
    'a pause after the fault is too long': {
      events: [cutOff('m1')],
      operations: outages([25_000, 35_000]),
      status: 'violated',
      figures: rto(10_100),
      summary:
        'No write acknowledged for 10.1 s (limit 5 s) from 24.9 s on, while no fault was active',
    },
    'one within the limit is named if it is the longest': {
      events: [cutOff('m1')],
      operations: outages([10_000, 11_000], [25_000, 28_000]),
      status: 'held',
      figures: rto(3100),
      summary:
        'Writes resumed after 1.1 s (limit 5 s), and stopped for 3.1 s while no fault was active',
    },
    'a time after the fault in which no client asked is no pause': {
      events: [cutOff('m1')],
      operations: [...steady(8000, 25_000), ...steady(35_000, 40_000)],
      status: 'held',
      figures: rto(100),
    },
    'of several faults the slowest counts': {
      events: [cutOff('m1'), cutOff('m3', [25_000, 30_000])],
      operations: outages([10_000, 11_000], [25_000, 27_000]),
      status: 'held',
      summary: 'Writes resumed after 2.1 s (limit 5 s) (slowest of 2 faults)',
    },
    'the end of the load is no pause': {
      events: untilEnd,
      operations: [...steady(8000, 19_600), last],
      status: 'held',
      figures: rto(100),
    },
    'unless writes had stopped before': {
      events: untilEnd,
      operations: [...steady(8000, 15_000), last],
      status: 'violated',
      figures: rto(30_100),
    },
    'a member that never returns has no RTO': {
      events: [cutOff('m1')],
      operations: [
        ...outages(),
        ...steady(8000, 10_500, 'm1'),
        notOk('unknown', aPut, { at: 10_450, tookMs: 7000 }),
      ],
      status: 'held',
      figures: { 'rto.endpoint.m1': undefined },
    },
    'a member that is cut off twice recovers after the second revert': {
      events: [cutOff('m3'), fault('again', [15_000, 30_000], { cut: isolate(['m3']) })],
      operations: [...outages(), ...steady(8000, 9900, 'm3'), ...steady(31_000, 40_000, 'm3')],
      status: 'held',
      figures: { 'rto.endpoint.m3.after-heal': 1005 },
    },
    'a learner does not count for it': {
      members: [...three, 'm4'],
      events: [learnerFromStart('m4'), kill(['m1', 'm4'])],
      operations: outages([10_000, 20_500]),
      status: 'violated',
    },
  });
});

describe('writes never resume', () => {
  const brokeOff = (exitCode: number) => observation('broken-off', 15_000, { exitCode });
  const patient = {
    check: recoversWithin('10s'),
    operations: [...steady(8000, 14_000), ...failing(14_000, 20_000)],
  };
  const unverified = fault('cut', usual, { cut: isolate(['m1']) }, { without: ['fault.proved'] });
  cases({
    'under the fault': {
      events: [cutOff('m1')],
      operations: outages([10_000, 40_000]),
      status: 'violated',
      summary:
        'Writes never resumed after "cut m1 off": clients tried for 30 s after the last one at 9.9 s',
    },
    'after it': {
      events: [loaded, cutOff('m1')],
      operations: outages([24_000, 40_000]),
      status: 'violated',
    },
    'after the revert that returns the quorum': {
      events: [cutAll],
      operations: outages([10_000, 40_000]),
      status: 'violated',
      summary:
        'Writes never resumed after "cut all" was reverted: clients tried for 30 s after the last one at 9.9 s',
    },
    'however long the limit is': { ...patient, events: [cutOff('m1')], status: 'violated' },
    'unless the run was stopped within it': {
      ...patient,
      events: [load(), cutOff('m1')],
      status: 'inconclusive',
      summary:
        'Writes never resumed after "cut m1 off": clients tried for 6 s after the last one at 13.9 s, until the run was stopped',
    },
    'or broke off for another reason than etcd': {
      ...patient,
      events: [cutOff('m1'), brokeOff(2)],
      status: 'inconclusive',
    },
    'but not if etcd failed a step': {
      ...patient,
      events: [cutOff('m1'), brokeOff(1)],
      status: 'violated',
    },
    'while a majority stays down': {
      events: [loaded, cutOff('m2', [9000, 11_000]), down('killed', ['m1', 'm3'], [12_000])],
      operations: outages([12_000, 40_000]),
      status: 'inconclusive',
      summary:
        'Writes never resumed after "cut m2 off": clients tried for 28 s after the last one at 11.9 s, but faults or stops may explain that',
    },
    'long after a fault that may not have been active': {
      events: [loaded, unverified],
      operations: outages([12_000, 40_000]),
      status: 'violated',
    },
    'shortly after it': {
      events: [unverified],
      operations: [...steady(8000, 12_000), ...failing(12_000, 22_000)],
      status: 'inconclusive',
    },
  });
});

describe('drill takes the quorum', () => {
  const together = [kill(['m1'], [10_000, 35_000]), kill(['m3'], [15_000, 25_000])];
  const briefly = (times: readonly [number, number]) => [kill(['m1']), cutOff('m2', times)];
  const paused = fault('pause', usual, {
    cut: membersDown(['m1', 'm3']),
    targets: ['m1', 'm3'],
    traits: ['freezes'],
  });
  cases({
    'the limit applies after the revert': {
      events: [cutAll],
      operations: outages([10_000, 22_000]),
      status: 'held',
      figures: {
        ...rto(12_100),
        'rto.cluster.after-heal': 2005,
        'rto.endpoint.m2.after-heal': 2005,
      },
      summary: 'Writes resumed 2 s after the fault was reverted (limit 5 s)',
    },
    'and fails if it is exceeded': {
      events: [cutAll],
      operations: outages([10_000, 26_000]),
      status: 'violated',
    },
    'two faults take it together': {
      events: together,
      operations: outages([15_000, 26_000]),
      status: 'held',
    },
    'and the first revert returns it': {
      events: together,
      operations: outages([15_000, 31_000]),
      status: 'violated',
    },
    'a step takes it': {
      events: [down('killed', ['m1', 'm3'], [10_000, 17_000])],
      operations: outages([10_000, 18_000]),
      status: 'held',
      summary: 'Writes resumed 1 s after the quorum returned (limit 5 s)',
    },
    'a step takes it beside a cut': {
      events: [cutOff('m3', [10_000, 30_000]), down('stopped', ['m1'], [13_000, 19_000])],
      operations: outages([13_000, 21_000]),
      status: 'held',
    },
    'a step keeps it away after a fault': {
      events: [paused, down('killed', ['m1', 'm3'], [15_000, 28_000])],
      operations: outages([10_000, 29_000]),
      status: 'held',
    },
    'the scenario decides when the power returns': {
      events: [powerLossEvents(['m1', 'm3'])],
      operations: outages([10_000, 19_000]),
      status: 'held',
    },
    'a pause that was too long before it fails': {
      events: [kill(['m1'], [10_000, 25_000]), kill(['m3'], [18_000, 25_000])],
      operations: outages([10_000, 26_000]),
      status: 'violated',
      summary:
        'No write acknowledged for 8.04 s (limit 5 s) from 9.9 s on, although a majority could accept one',
    },
    'a loss for an election timeout restarts the clock': {
      events: briefly([13_000, 15_000]),
      operations: outages([10_000, 19_000]),
      status: 'held',
    },
    'a shorter one may not': {
      events: briefly([13_000, 13_200]),
      operations: outages([10_000, 17_000]),
      status: 'inconclusive',
      summary:
        'No write acknowledged for 7.1 s from 9.9 s on. A majority was within reach for up to 6.85 s (limit 5 s), but faults or stops interrupted that time',
    },
    'a flapping fault takes it only while it is on': {
      events: [flapping(membersDown(['m1', 'm3']), [13_000, 30_000])],
      operations: outages([9000, 15_000]),
      status: 'held',
    },
    'so its pauses count': {
      events: [flapping(membersDown(['m1', 'm3']), [13_000, 30_000])],
      operations: outages([9000, 19_000]),
      status: 'violated',
    },
    'its RTO does not hide the recovery from another fault': {
      events: [cutAll, cutOff('m1', [28_000, 39_000])],
      operations: outages([10_000, 21_000], [28_000, 36_000]),
      status: 'violated',
      figures: { ...rto(11_100), outage: 8100 },
    },
  });
});

describe('what the run tests excuses nothing', () => {
  const pair = ['m1', 'm3'];
  const operations = outages([10_000, 21_000]);
  const diskFull = (...targets: string[]) => [
    fault('fill', usual, { targets, traits: ['may-end-etcd'] }),
    down('exited', targets, [10_200, 20_050]),
  ];
  const stalled = (...targets: string[]) =>
    fault('stall', usual, { targets, traits: ['stalls-disk'] });
  const wiped = (...targets: string[]): JournalEvent[] => [
    ...fault('wipe', [10_000, 35_000], { targets, undo: 'irreversible', traits: ['deletes-data'] }),
    ...down('killed', targets, [9960]),
  ];
  const restored = [
    down('killed', ['m2'], [12_000]),
    down('running', three, [20_000]),
    observation('epoch', 20_500, { startedMs: 11_900 }),
  ];
  cases({
    'a crash beside a cut': {
      events: [cutOff('m3'), down('exited', ['m1'], [10_100, 20_000])],
      operations,
      status: 'violated',
    },
    'a majority that has to exit': { events: diskFull(...pair), operations, status: 'violated' },
    'unless the exit takes the quorum together with a kill': {
      events: [...diskFull('m1'), kill(['m3'])],
      operations,
      status: 'held',
    },
    'stalled disks of a majority': { events: [stalled(...pair)], operations, status: 'violated' },
    'unless a stall takes the quorum together with a stop': {
      events: [stalled('m1'), down('killed', ['m3'], [9000])],
      operations,
      status: 'held',
    },
    'heavy loss': {
      events: [fault('drop', usual, { lossy: onlyLinks([]) })],
      operations,
      status: 'violated',
    },
    'a voter that is added before a dead one is removed': {
      events: [
        wiped('m1'),
        membership('m4', 'voter', 10_100),
        memberState('m4', 'running', 20_000),
      ],
      operations,
      status: 'violated',
    },
    'a loss of data that a new cluster repairs': {
      events: [wiped(...pair), ...restored],
      operations,
      status: 'violated',
      figures: rto(11_100),
    },
  });
});

describe('clients reach no member with a quorum', () => {
  const onlyM3 = fault('hide m1, m2', [9000, 30_000], { cut: fromClients('m1', 'm2') });
  const bridge = (leader: string) => [
    leaderSeen(leader, 2, 1100),
    fault('bridge', [9000, 25_000], {
      cut: onlyLinks([
        ['m1', 'm2'],
        ['m2', 'm3'],
      ]),
    }),
    fault('hide m1, m2', usual, { cut: fromClients('m1', 'm2') }),
  ];
  const operations = outages([10_000, 21_000]);
  cases({
    'the last one is isolated': { events: [onlyM3, cutOff('m3')], operations, status: 'held' },
    'the last one is down': { events: [onlyM3, kill(['m3'])], operations, status: 'held' },
    'writes must resume in time afterwards': {
      events: [onlyM3, kill(['m3'])],
      operations: outages([10_000, 26_000]),
      status: 'violated',
    },
    'one that is left must serve': {
      events: [onlyM3, cutOff('m2')],
      operations,
      status: 'violated',
    },
    'the last one has no link to the leader': { events: bridge('m1'), operations, status: 'held' },
    'it has one': { events: bridge('m2'), operations, status: 'violated' },
    'the cluster goes on meanwhile, so that restarts no clock': {
      events: [kill(['m1']), fault('hide all', [13_000, 15_000], { cut: fromClients(...three) })],
      operations: outages([10_000, 19_000]),
      status: 'inconclusive',
    },
  });
});

describe('the scenario takes a member down without a fault', () => {
  const operations = outages([10_000, 18_000]);
  const restart = [down('killed', three, [10_000, 14_000])];
  const epochStarts = [
    { kind: 'restore', startedMs: 14_000, restoredRevision: 5, state: () => [] } as const,
  ];
  cases({
    'writes resume in time': {
      events: [down('killed', ['m1'], [10_000])],
      operations: outages([10_000, 11_000]),
      status: 'held',
      figures: rto(1100),
    },
    'they are late': {
      events: [down('paused', ['m1'], [10_000])],
      operations,
      status: 'violated',
      summary: 'Writes resumed after 8.1 s (limit 5 s): m1 was paused',
    },
    'they are late after a removal': {
      events: [membership('m1', 'out', 10_000)],
      operations,
      status: 'violated',
    },
    'a later fault does not hide that': {
      events: [down('killed', ['m1'], [10_000, 20_000]), cutOff('m3', [30_000, 35_000])],
      operations,
      status: 'violated',
    },
    'they never resume': {
      events: [down('stopped', ['m1'], [10_000])],
      operations: outages([10_000, 40_000]),
      status: 'violated',
    },
    'none is tried': {
      events: [down('killed', ['m1'], [10_000])],
      operations: steady(8000, 9000),
      status: 'inconclusive',
      summary: 'No write was tried after m1 was killed',
    },
    'clients that drill holds back for a restore wait, too': {
      events: restart,
      epochStarts,
      operations: [...steady(8000, 10_000), ...steady(20_000, 40_000)],
      status: 'violated',
    },
  });
});

describe('the machine stalls', () => {
  const long = cutOff('m1', [10_000, 39_000]);
  cases({
    'in the pause': {
      events: [long, stall(19_000, 4000)],
      operations: outages([12_000, 20_000]),
      status: 'inconclusive',
      summary:
        'Writes resumed after 8.1 s (limit 5 s): "cut m1 off", but the machine was stalled for 4 s of that time',
    },
    'at another time': {
      events: [long, stall(30_000, 4000)],
      operations: outages([12_000, 20_000]),
      status: 'violated',
    },
    'only in the longer of two pauses': {
      events: [long, stall(19_000, 4000)],
      operations: outages([12_000, 20_000], [25_000, 31_000]),
      status: 'violated',
    },
    'only in the outage at the end': {
      events: [long, stall(39_000, 8000)],
      operations: outages([12_000, 19_000], [30_000, 40_000]),
      status: 'violated',
    },
    'briefly, and writes never resume': {
      check: recoversWithin('60s'),
      events: [long, stall(30_000, 300)],
      operations: outages([10_000, 40_000]),
      status: 'violated',
    },
  });
});

describe('the load cannot show an outage', () => {
  const rare = Array.from({ length: 10 }, (_, nth) => put('k', nth, { at: 4000 * nth }));
  const loadOf = (clients: number, writesPerSecond: number): JournalEvent[] => [
    { type: 'load.started', t: 0, clients, writesPerSecond, description: '1 put' },
    { type: 'load.ended', t: 40_000, sentUntilMs: 40_000, counts: {} },
  ];
  const idle = (beganMs: number, t: number) => observation('idle', t, { beganMs });
  const resting = (fromMs: number, toMs: number) => [
    ...steady(8000, fromMs),
    ...steady(toMs, 40_000),
  ];
  const waiting = [
    ...resting(10_000, 13_000),
    notOk('unknown', aPut, { at: 10_000, tookMs: 3000, member: 'm2' }),
  ];
  const strict = recoversWithin('2s');
  cases({
    'no write is acknowledged': {
      events: [cutOff('m1')],
      operations: failing(8000, 30_000),
      status: 'inconclusive',
      summary: 'No write was acknowledged in the whole run',
    },
    'it starts after the fault': {
      events: [cutOff('m1')],
      operations: steady(11_000, 30_000),
      status: 'inconclusive',
      summary: 'No write was acknowledged before "cut m1 off"',
    },
    'it ends before the fault': {
      events: [cutOff('m1')],
      operations: steady(8000, 10_000),
      status: 'inconclusive',
      summary: 'No write was tried after "cut m1 off" was injected',
    },
    'it ends before the revert': {
      events: [cutAll],
      operations: [...steady(8000, 10_000), ...failing(10_000, 13_000)],
      status: 'inconclusive',
      summary: 'No write was acknowledged after "cut all" before the load ended',
    },
    'rare writes are enough for a long limit': {
      events: [cutOff('m3')],
      operations: rare,
      status: 'held',
    },
    'but not for a short one': {
      check: strict,
      events: [cutOff('m3')],
      operations: rare,
      status: 'inconclusive',
      summary:
        'The load writes too rarely to tell: up to 4 s between two writes (limit 2 s). Add writes to `load`',
    },
    'a rare write that waits too long fails': {
      check: strict,
      events: [cutOff('m3')],
      operations: rare.with(3, put('k', 3, { at: 12_000, tookMs: 3000 })),
      status: 'violated',
    },
    'a few writes may be missing by chance': {
      check: strict,
      events: [loadOf(10, 3), cutOff('m1')],
      operations: outages([10_000, 12_500]),
      status: 'inconclusive',
      summary:
        'The load writes too rarely to tell whether a pause of 2.6 s was an outage. Add writes to `load`',
    },
    'its only client may wait for the isolated member': {
      events: [loadOf(1, 70), cutOff('m1')],
      operations: outages(usual),
      status: 'inconclusive',
      summary:
        'The load reaches too few members to tell whether a pause of 10.1 s was an outage. Set `load.clients` to 2 or more',
    },
    'two clients are enough': {
      events: [loadOf(2, 70), cutOff('m1')],
      operations: outages(usual),
      status: 'violated',
    },
    'unless a member is cut off from them': {
      events: [loadOf(2, 70), fault('hide', usual, { cut: fromClients('m1') })],
      operations: outages(usual),
      status: 'inconclusive',
    },
    'all clients wait for their deadline after an election': {
      check: strict,
      events: [cutOff('m1'), elected('m2', 3, 11_200)],
      operations: waiting,
      status: 'inconclusive',
      figures: rto(3100),
      summary:
        'Writes paused for 3.1 s, but m2 led after 1.29 s, while clients still waited for earlier writes. Lower `load.deadlineMs`, or raise `load.clients`',
    },
    'or after a revert': {
      check: strict,
      events: [cutOff('m1', [10_000, 11_000])],
      operations: waiting,
      status: 'inconclusive',
    },
    'one that asks the new leader in vain shows an outage': {
      check: strict,
      events: [cutOff('m1'), elected('m2', 3, 11_200)],
      operations: [...waiting, ...failing(12_000, 12_100)],
      status: 'violated',
    },
    'so does a late election': {
      check: strict,
      events: [cutOff('m1'), elected('m2', 3, 12_600)],
      operations: waiting,
      status: 'violated',
    },
    'it is idle at the injection': {
      events: [loaded, cutOff('m1'), idle(9000, 30_000)],
      operations: resting(9000, 30_000),
      status: 'inconclusive',
      figures: rto(undefined),
      summary:
        '"cut m1 off" was injected while the load was idle or just before, so no client saw whether writes paused',
    },
    'it is idle when the quorum returns': {
      events: [loaded, cutAll, idle(15_000, 30_000)],
      operations: [...resting(10_000, 30_000), ...failing(10_000, 15_000)],
      status: 'inconclusive',
    },
    'it is idle when a step kills a member': {
      events: [loaded, down('killed', ['m1'], [10_000]), idle(9000, 30_000)],
      operations: resting(9000, 30_000),
      status: 'inconclusive',
    },
    'an outage that outlasts its rest fails': {
      events: [loaded, cutOff('m1'), idle(9000, 11_000)],
      operations: resting(9000, 18_000),
      status: 'violated',
    },
    'a later rest does not matter': {
      events: [loaded, cutOff('m1'), idle(12_000, 30_000)],
      operations: resting(12_000, 30_000),
      status: 'held',
    },
  });
});
