import { describe, expect, test } from 'vitest';
import { elects } from '../../src/assertions/elects.ts';
import type { Cut } from '../../src/record/journal/events.ts';
import {
  elected,
  election,
  finalState,
  five,
  isolate,
  leaderSeen,
  learnerFromStart,
  load,
  membership,
  membersDown,
  memberState,
  noAnswer,
  noLeaderReported,
  onlyLinks,
  put,
  runOf,
  stillRunning,
  three,
  view,
} from '../fixtures/run-builder.ts';
import {
  type Case,
  down,
  fault,
  flapping,
  fromClients,
  observation,
  testCases,
} from './support/cases.ts';

/** m1 leads at term 2. */
const led = [...election('m1', 2, 1000), ...three.map((member) => view(member, 'm1', 2, 1050))];
const cases = (table: Record<string, Case>): void => testCases(elects(), led, table);

const usual = [10_000, 20_000] as const;
const cutOff = (member: string, times: readonly [number, number] = usual, members = three) =>
  fault(`cut ${member} off`, times, { cut: isolate([member], { members }) });
const kill = (member: string, times: readonly [number, number] = usual) =>
  fault(`kill ${member}`, times, { cut: membersDown([member]) });
const cutAll = (times: readonly [number, number] = usual, life = {}) =>
  fault('cut all', times, { cut: onlyLinks([]) }, life);
const loss = (lossy: Cut, times: readonly [number, number]) =>
  fault('drop packets', times, { lossy, traits: ['leaves-backoff'] });
const stallDisks = (...targets: string[]) =>
  fault('stall', [9000, 20_000], { targets, traits: ['slows', 'stalls-disk'] });
const transferTo = (member: string, t: number) =>
  observation('transfer', t, { beganMs: t }, member);
const withoutPreVote = { electionMs: 1000, heartbeatMs: 100, preVote: false };
const time = (ms: number | undefined) => ({ 'election.time': ms });

test('measures the election, and its report by most members', () => {
  const events = [...led, ...cutOff('m1'), ...election('m2', 3, 11_150)];
  expect(elects().judge(runOf({ events }))).toEqual({
    assertion: 'elects',
    title: 'A new leader is elected in time, and only when needed',
    status: 'held',
    summary: 'New leader in 1.2 s (limit 4.2 s): m2, term 3',
    counts: { cuts: 1, elections: 2 },
    measurements: [
      { name: 'election.time', label: 'Time to elect', value: 1200, unit: 'ms', bound: 4200 },
      {
        name: 'election.seen',
        label: 'Time until most members report the new leader',
        value: 1300,
        unit: 'ms',
      },
    ],
  });
});

describe('the leader loses its majority', () => {
  const slowKill = (t: number) => fault('kill m1', usual, { cut: membersDown(['m1']), t });
  const slowStop = [
    fault('stop m1', [18_000, 25_000], { cut: membersDown(['m1']), t: 10_000 }),
    down('stopped', ['m1'], [10_000]),
  ];
  cases({
    'a late election fails': {
      events: [cutOff('m1'), election('m3', 7, 15_000)],
      status: 'violated',
      figures: time(5000),
    },
    'no election fails': {
      events: [kill('m1')],
      status: 'violated',
      summary:
        'No new leader in 10 s (limit 4.2 s) after "kill m1", although a majority could elect one',
    },
    'a cut that is shorter than an election shows nothing': {
      events: [cutOff('m1', [10_000, 12_000])],
      status: 'inconclusive',
      summary: 'No election after "cut m1 off", but one was possible for 2.05 s and may take 4.2 s',
    },
    'an election just after a short cut counts from its start': {
      events: [cutOff('m1', [10_000, 11_400]), election('m2', 3, 11_700)],
      status: 'held',
      figures: time(1750),
    },
    'the isolated member must not be elected': {
      events: [cutOff('m1'), election('m1', 3, 11_000), election('m2', 4, 12_000)],
      status: 'violated',
      summary: 'm1 was elected without a quorum, 1 s after "cut m1 off" (term 3)',
    },
    'a minority of five is replaced': {
      members: five,
      events: [
        fault('cut', usual, { cut: isolate(['m1', 'm2'], { members: five }) }),
        election('m4', 3, 11_500),
      ],
      status: 'held',
    },
    'an explicit limit needs no timeouts': {
      check: elects({ within: '1s' }),
      spec: {},
      events: [cutOff('m1'), election('m2', 3, 11_150)],
      status: 'violated',
      figures: time(1150),
    },
    'after a slow injection, the time counts from the last write of the leader': {
      events: [slowKill(5000), election('m2', 3, 9900)],
      operations: [put('a', 3, { at: 8700 }), put('a', 4, { at: 9890, member: 'm2' })],
      status: 'held',
      summary: 'New leader in at most 1.2 s (limit 4.2 s): m2, term 3',
    },
    'without such a write, it may have been too long': {
      events: [slowKill(5000), election('m2', 3, 9900)],
      status: 'inconclusive',
      figures: time(undefined),
      summary:
        'New leader in up to 4.9 s (limit 4.2 s): m2, term 3, but it is unknown for how much of that time "kill m1" had an effect',
    },
    'a leader that shuts down leads until the last write of any member': {
      events: [...slowStop, election('m2', 3, 17_100)],
      operations: [
        put('k', 2, { at: 17_000, member: 'm3' }),
        put('k', 3, { at: 17_500, member: 'm3' }),
      ],
      status: 'held',
      figures: time(100),
    },
    'a leader that was elected just before the fault is the one that it hits': {
      events: [election('m2', 3, 9800), kill('m2'), election('m3', 4, 11_500)],
      status: 'held',
      figures: time(1550),
    },
    'of several elections the slowest counts': {
      events: [
        cutOff('m1'),
        election('m2', 3, 11_150),
        cutOff('m2', [25_000, 35_000]),
        election('m3', 4, 27_000),
      ],
      status: 'held',
      summary: 'New leader in 2.05 s (limit 4.2 s): m3, term 4 (slowest of 2 elections)',
    },
  });
});

describe('the leader keeps its majority', () => {
  const bridge = onlyLinks([
    ['m1', 'm2'],
    ['m2', 'm3'],
  ]);
  const slow = (member: string) => fault('slow', [5000, 30_000], { targets: [member] });
  cases({
    'it stays': { events: [cutOff('m3')], status: 'held', summary: 'Leader unchanged: m1, term 2' },
    'it stays at one end of a bridge': {
      events: [fault('bridge', usual, { cut: bridge })],
      status: 'held',
      summary: 'Leader unchanged: m1, term 2; m3 had no leader',
    },
    'an election during the cut fails': {
      events: [cutOff('m3'), election('m2', 3, 14_000)],
      status: 'violated',
      summary: 'Needless election 4 s after "cut m3 off": m2, term 3, though m1 had a quorum',
    },
    'so does one when the member returns': {
      events: [kill('m3'), election('m3', 5, 21_000)],
      status: 'violated',
      summary:
        'Needless election 1 s after "kill m3" was reverted: m3, term 5, though m1 had a quorum',
    },
    'so does a second election after a needed one': {
      events: [cutOff('m1'), election('m2', 3, 11_150), election('m3', 4, 15_000)],
      status: 'violated',
    },
    'unless most members had not yet reported the first': {
      events: [cutOff('m1'), elected('m2', 3, 11_150), election('m3', 4, 11_190)],
      status: 'held',
    },
    'without pre-vote, a member that returns may depose it': {
      spec: withoutPreVote,
      events: [cutOff('m3'), election('m3', 5, 21_000)],
      status: 'held',
      summary: 'No needless election; the last leader is m3, term 5',
    },
    'without pre-vote, it must still stay during the cut': {
      spec: withoutPreVote,
      events: [cutOff('m3'), election('m2', 3, 14_000)],
      status: 'violated',
    },
    'without pre-vote, a member that returns during another cut may depose it': {
      spec: withoutPreVote,
      members: five,
      events: [
        cutOff('m5', [5000, 50_000], five),
        cutOff('m4', [10_000, 15_000], five),
        election('m2', 3, 17_000),
      ],
      status: 'inconclusive',
      summary:
        'Without pre-vote, a member that returns from "cut m4 off" may explain why m1 was replaced',
    },
    'a much later election has another cause': {
      events: [cutOff('m3'), election('m3', 5, 24_400)],
      status: 'held',
    },
    'so has one after the final state was read': {
      events: [cutOff('m3'), finalState('m1', { revision: 1 }, 20_900), election('m3', 5, 21_000)],
      status: 'held',
    },
    'an election that was under way before the cut is needed': {
      events: [leaderSeen(null, 2, 9000), cutOff('m3'), election('m2', 3, 11_000)],
      status: 'held',
    },
    'a transfer is no needless election': {
      events: [cutOff('m3'), transferTo('m2', 15_000), election('m2', 3, 15_020)],
      status: 'held',
    },
    'a transfer explains only one election': {
      events: [
        cutOff('m3'),
        transferTo('m2', 15_000),
        election('m2', 3, 15_020),
        election('m1', 4, 16_500),
      ],
      status: 'violated',
    },
    'a transfer that its target does not win may explain one': {
      events: [cutOff('m3'), transferTo('m2', 19_900), election('m1', 4, 21_000)],
      status: 'inconclusive',
      summary: 'The failed transfer to m2 may explain why m1 was replaced',
    },
    'so may a fault that slows a member which it needs': {
      events: [cutOff('m3'), slow('m2'), election('m2', 3, 13_000)],
      status: 'inconclusive',
      summary: '"slow" may explain why m1 was replaced',
    },
    'but none that slows the isolated member': {
      events: [cutOff('m3'), slow('m3'), election('m2', 3, 13_000)],
      status: 'violated',
    },
    'and no wrong clock': {
      events: [
        cutOff('m3'),
        fault('skew', [5000, 30_000], { traits: ['skews-clock'] }),
        election('m2', 3, 13_000),
      ],
      status: 'violated',
    },
    'a follower that is stopped meanwhile explains none': {
      members: five,
      events: [
        cutOff('m5', usual, five),
        down('stopped', ['m4'], [15_000, 16_500]),
        election('m2', 3, 15_500),
      ],
      status: 'violated',
    },
    'its own stop does': {
      members: five,
      events: [
        cutOff('m5', usual, five),
        down('stopped', ['m1'], [15_000, 16_500]),
        election('m2', 3, 15_500),
      ],
      status: 'held',
    },
    'a cut from clients needs no election': {
      events: [fault('cut', usual, { cut: fromClients('m1') }), election('m2', 3, 12_000)],
      status: 'violated',
    },
    'a learner that is cut off excuses no time without a leader': {
      members: [...three, 'm4'],
      events: [
        learnerFromStart('m4'),
        cutOff('m4', [10_000, 30_000], [...three, 'm4']),
        noLeaderReported(three, 12_000),
        leaderSeen('m1', 2, 25_000),
      ],
      status: 'violated',
    },
  });
});

describe('no member has a majority', () => {
  const lost = [cutAll(), leaderSeen(null, 2, 11_500)];
  const allKilled = (t: number) => [
    fault('kill all', usual, { cut: membersDown(three) }, { revertedMs: t + 500 }),
    three.map((member, nth) => memberState(member, 'running', 20_300 + 100 * nth)),
    leaderSeen(null, 2, 10_100),
    election('m2', 3, t),
  ];
  cases({
    'the election counts from the revert': {
      events: [...lost, election('m3', 4, 21_100)],
      status: 'held',
      summary: 'New leader 1.1 s after quorum returned (limit 4.2 s): m3, term 4',
    },
    'a late one fails': {
      events: [...lost, election('m3', 4, 25_100)],
      status: 'violated',
      figures: time(5000),
    },
    'none fails': { events: [...lost, stillRunning(26_000)], status: 'violated' },
    'unless the run ended first': {
      events: [...lost, stillRunning(21_100)],
      status: 'inconclusive',
    },
    'or the quorum never returned': {
      events: [cutAll(usual, { without: ['fault.healed'] })],
      status: 'inconclusive',
      summary: 'No election was possible after "cut all"',
    },
    'an election meanwhile fails': {
      events: [...lost, election('m3', 4, 15_000), election('m2', 5, 21_000)],
      status: 'violated',
    },
    'the leader may go on in its term': {
      events: [...lost, leaderSeen('m1', 2, 21_100), election('m2', 3, 35_000)],
      status: 'held',
      summary: 'm1 led again after 1.1 s (limit 4.2 s)',
    },
    'but not too late': { events: [...lost, leaderSeen('m1', 2, 25_100)], status: 'violated' },
    'it may not even notice': {
      events: [cutAll([10_000, 10_300]), stillRunning(40_000)],
      status: 'held',
      summary: 'm1 still led when the quorum returned',
    },
    'members that report a leader which has resigned do not count': {
      events: [
        ...lost,
        view('m1', null, 2, 11_500),
        leaderSeen('m1', 2, 20_060),
        leaderSeen(null, 2, 21_500),
        election('m2', 3, 25_400),
      ],
      status: 'violated',
      figures: time(5300),
    },
    'a transfer after a cut that the leader outlasted is not timed': {
      events: [cutAll([10_000, 10_500]), transferTo('m2', 13_490), election('m2', 3, 13_500)],
      status: 'held',
      figures: time(undefined),
    },
    'the limit grows by the backoff of TCP': {
      events: [cutAll(usual, { heal: 'natural' }), election('m3', 4, 32_000)],
      status: 'held',
      figures: time(12_000),
    },
    'members that were killed count from when a majority runs': {
      events: allKilled(21_900),
      status: 'held',
      figures: time(1500),
    },
    'they may vote before drill hears that they run': {
      events: [
        fault('kill all', usual, { cut: membersDown(three) }, { revertedMs: 23_000 }),
        down('killed', three, [9990]),
        down('starting', three, [20_010, 22_000]),
        election('m2', 3, 21_500),
      ],
      status: 'held',
      figures: time(1500),
    },
    'they may need 5 s to start': { events: allKilled(27_000), status: 'inconclusive' },
    'but no more': {
      events: allKilled(30_000),
      status: 'violated',
      summary: 'New leader at least 4.6 s after quorum returned (limit 4.2 s): m2, term 3',
    },
    'a second loss restarts the clock': {
      events: [
        ...lost,
        fault('again', [23_000, 30_000], { cut: onlyLinks([]) }),
        election('m2', 3, 33_000),
      ],
      status: 'held',
      figures: time(3000),
    },
    'a new leader that is lost at once fails': {
      events: [
        cutAll(),
        noLeaderReported(three, 11_500),
        elected('m2', 3, 21_000),
        election('m3', 5, 44_000),
      ],
      status: 'violated',
    },
  });
});

describe('faults overlap', () => {
  const both = [
    cutOff('m1', [10_000, 30_000]),
    election('m2', 3, 11_150),
    kill('m2', [16_000, 22_000]),
    leaderSeen(null, 3, 17_000),
  ];
  const late = election('m2', 3, 19_000);
  const newcomer = [
    kill('m3', [10_000, 40_000]),
    membership('m4', 'voter', 14_000),
    leaderSeen(null, 2, 14_010),
    memberState('m4', 'running', 18_300),
    election('m1', 4, 33_000),
  ];
  cases({
    'a leader is due when one of them returns the quorum': {
      events: [...both, election('m3', 4, 23_400)],
      status: 'held',
      figures: time(1400),
    },
    'none may be elected before': {
      events: [...both, election('m3', 4, 18_000)],
      status: 'violated',
    },
    'no election fails': { events: [...both, stillRunning(40_000)], status: 'violated' },
    'one that leaves the majority alone does not stop the clock': {
      members: five,
      events: [
        kill('m1', [10_000, 50_000]),
        kill('m5', [13_000, 50_000]),
        election('m3', 3, 16_000),
      ],
      status: 'violated',
      figures: time(6000),
    },
    'the leader may outlast a moment without its majority': {
      events: [cutOff('m3', [10_000, 40_000]), kill('m2', [20_000, 20_500])],
      status: 'held',
    },
    'heavy loss between the survivors may explain a late election': {
      events: [kill('m1'), loss(isolate(['m3']), [9000, 20_000]), late],
      status: 'inconclusive',
    },
    'but not if it began too late': {
      events: [kill('m1'), loss(isolate(['m3']), [16_000, 20_000]), late],
      status: 'violated',
    },
    'and none on links of the dead member': {
      events: [kill('m1'), loss(isolate(['m1']), [9000, 20_000]), late],
      status: 'violated',
    },
    'a survivor that flaps may explain it': {
      events: [kill('m1'), flapping(isolate(['m2']), [18_000, 30_000]), late],
      status: 'inconclusive',
    },
    'but not while the fault is off': {
      events: [kill('m1'), flapping(isolate(['m2']), [9500, 30_000]), late],
      status: 'violated',
    },
    'a stalled disk of a survivor may explain it': {
      events: [kill('m1'), stallDisks('m2'), late],
      status: 'inconclusive',
    },
    'so may the backoff of an earlier cut': {
      events: [
        fault('cut', [1500, 9500], { cut: isolate(['m3']) }, { heal: 'natural' }),
        kill('m1'),
        late,
      ],
      status: 'inconclusive',
    },
    'so may a round trip of an election timeout': {
      events: [
        kill('m1'),
        fault('delay', [9000, 20_000], { delays: [{ from: 'm2', to: 'm3', delayMs: 1000 }] }),
        late,
      ],
      status: 'inconclusive',
    },
    'but no shorter one': {
      events: [
        kill('m1'),
        fault('delay', [9000, 20_000], { delays: [{ from: 'm2', to: 'm3', delayMs: 600 }] }),
        late,
      ],
      status: 'violated',
    },
    'a crash of a survivor leaves no election to expect': {
      events: [cutOff('m1'), down('exited', ['m2'], [10_100]), leaderSeen(null, 2, 11_000)],
      status: 'inconclusive',
    },
    'a new voter that the quorum needs may still be starting': {
      events: newcomer,
      status: 'inconclusive',
    },
    'until it answers': { events: [...newcomer, view('m4', null, 0, 19_000)], status: 'violated' },
  });
});

describe('members go down without a cut', () => {
  const diskFull = fault('fill', usual, { traits: ['may-end-etcd'] });
  const restart = [
    memberState('m1', 'killed', 10_000),
    memberState('m1', 'starting', 10_250),
    memberState('m1', 'running', 10_700),
  ];
  const stopAll = [down('stopped', three, [5000, 20_000]), noLeaderReported(three, 6000)];
  cases({
    'nothing happens': {
      events: [],
      status: 'not-exercised',
      summary: 'No fault cut off a member or kept it down, and no step killed or paused one',
    },
    'the scenario kills the leader': {
      events: [down('killed', ['m1'], [10_000]), election('m2', 3, 11_000)],
      status: 'held',
      figures: time(1000),
    },
    'and the election is late': {
      events: [down('killed', ['m1'], [10_000]), election('m2', 3, 18_000)],
      status: 'violated',
    },
    'a leader that restarts at once needs an election, too': {
      events: [restart, election('m1', 3, 11_400)],
      status: 'held',
      figures: time(1400),
    },
    'which may be late': { events: [restart, election('m1', 3, 16_000)], status: 'violated' },
    'a leader that is paused and then killed is down once': {
      events: [
        down('paused', ['m1'], [10_000]),
        down('killed', ['m1'], [10_040, 15_000]),
        election('m2', 3, 11_150),
      ],
      status: 'held',
      figures: time(1150),
    },
    'an exit that a fault forces counts from the exit': {
      events: [diskFull, down('exited', ['m1'], [12_000, 25_000]), election('m2', 3, 17_000)],
      status: 'violated',
      figures: time(5000),
    },
    'graceful stops test nothing': {
      events: [...stopAll, election('m2', 3, 21_000)],
      status: 'not-exercised',
    },
    'but a leader must follow them': {
      events: [...stopAll, election('m2', 3, 32_000)],
      status: 'violated',
    },
    'a step that cannot be judged does not spoil the verdict on a fault': {
      events: [cutOff('m3'), down('killed', three, [30_000]), stillRunning(40_000)],
      status: 'held',
    },
    'a slow election after a removal does not hide behind a pass': {
      events: [cutOff('m3'), membership('m1', 'out', 40_000), election('m2', 3, 45_000)],
      status: 'inconclusive',
      summary:
        'New leader in 5 s (limit 4.2 s): m2, term 3, but it is unknown from when that election was due',
    },
  });
});

describe('a fault acts at unknown moments', () => {
  const flapLeader = flapping(isolate(['m1']), [25_000, 30_000]);
  cases({
    'an election that is certainly in time passes': {
      events: [stallDisks('m1'), election('m2', 3, 10_150)],
      status: 'held',
      figures: time(1200),
    },
    'a later one is inconclusive': {
      events: [flapLeader, election('m2', 3, 15_950)],
      status: 'inconclusive',
    },
    'so is a stalled leader that stays': {
      events: [stallDisks('m1')],
      status: 'inconclusive',
      summary: 'No write and no new leader in 11.1 s (limit 4.2 s) during "stall"',
    },
    'unless it goes on writing': {
      events: [stallDisks('m1')],
      operations: [put('k', 2, { at: 19_000 })],
      status: 'not-exercised',
      summary: 'Elections cannot be checked during "stall"',
    },
    'a flapping leader that stays shows nothing': {
      events: [flapLeader],
      status: 'inconclusive',
      summary:
        'No election during "flap", but its cuts may have been too short. Inject the partition in a loop instead',
    },
    'a pass names what it did not check': {
      events: [flapping(isolate(['m3'])), cutOff('m3', [40_000, 50_000])],
      status: 'held',
      summary: 'Leader unchanged: m1, term 2. Not checked: "flap"',
    },
  });
});

describe('most members report no leader', () => {
  const none = [noLeaderReported(three, 11_000), stillRunning(22_000)];
  const silent = [noAnswer('m1', 8990), noAnswer('m2', 9000), leaderSeen(null, 2, 9000)];
  const hidden = (...members: string[]) => [
    fault('cut', usual, { cut: fromClients(...members) }),
    noLeaderReported(['m2', 'm3'], 10_500),
  ];
  cases({
    'for no known reason': {
      events: none,
      status: 'violated',
      summary:
        'No leader for 11 s (limit 4.2 s) from 11 s on, although drill had not cut off or stopped a majority',
    },
    'under a fault that leaves a majority': {
      events: [loss(isolate(['m3']), usual), ...none],
      status: 'violated',
      summary: 'No leader for 11 s (limit 4.2 s) from 11 s on, during "drop packets"',
    },
    'under one that may not': {
      events: [loss(onlyLinks([]), usual), ...none],
      status: 'inconclusive',
    },
    'long after it': {
      events: [loss(onlyLinks([]), usual), ...none, stillRunning(60_000)],
      status: 'violated',
    },
    'because a majority crashed': {
      events: [down('exited', ['m1', 'm2'], [10_000]), ...none],
      status: 'violated',
    },
    'while too few answer': {
      events: [silent, stillRunning(20_000)],
      status: 'inconclusive',
      summary:
        'No leader for up to 11 s (limit 4.2 s) from 9 s on, but too few members answered to be sure',
    },
    'until they report the same term again': {
      events: [silent, leaderSeen('m1', 2, 20_000)],
      status: 'not-exercised',
    },
    'while drill cannot ask a majority': {
      events: [...hidden('m1', 'm2'), leaderSeen('m1', 2, 20_500)],
      status: 'held',
    },
    'while it can': { events: [...hidden('m1'), leaderSeen('m1', 2, 20_500)], status: 'violated' },
  });
});

describe('evidence is missing', () => {
  const unproved = {
    type: 'fault.unproved',
    t: 13_000,
    fault: 'cut',
    reason: 'packets passed',
  } as const;
  const restore = {
    kind: 'restore',
    startedMs: 15_000,
    restoredRevision: 4,
    state: () => [],
  } as const;
  cases({
    'no log has the election': {
      events: [cutOff('m1'), leaderSeen('m2', 3, 11_200)],
      status: 'inconclusive',
      summary: 'No log records the election of m2 at term 3, so others may be missing too',
    },
    'most members never report the new leader': {
      events: [cutOff('m1'), elected('m2', 3, 11_150)],
      status: 'inconclusive',
      summary: 'm2 was elected at term 3, but most members never reported a new leader',
    },
    'the fault lost its effect': {
      events: [
        fault('cut', usual, { cut: isolate(['m1']) }, { plus: [unproved] }),
        election('m2', 3, 11_000),
      ],
      status: 'inconclusive',
      summary: '"cut" was not active: packets passed',
    },
    'the run was stopped': { events: [cutOff('m3'), load()], status: 'inconclusive' },
    'a new cluster began under the fault': {
      events: [cutOff('m3')],
      epochStarts: [restore],
      status: 'inconclusive',
      summary: 'A new cluster began while "cut m3 off" was active',
    },
    'the timeouts are unknown': {
      spec: {},
      events: [cutOff('m1')],
      status: 'inconclusive',
      summary: 'The election and heartbeat timeouts of this run are unknown',
    },
    'the timeouts were only assumed': {
      spec: { electionMs: 1000, heartbeatMs: 100, assumed: [] },
      events: [noLeaderReported(three, 9000), stillRunning(20_000)],
      status: 'inconclusive',
    },
  });
  testCases(elects(), [], {
    'no leader was seen': {
      events: [cutOff('m3')],
      status: 'inconclusive',
      summary: 'No leader was seen',
    },
    'the members were not asked': {
      events: [elected('m1', 2, 1000), cutOff('m3')],
      status: 'inconclusive',
    },
  });
});
