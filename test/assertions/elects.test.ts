import { describe, expect, test } from 'vitest';
import { elects } from '../../src/assertions/elects.ts';
import type { Operation } from '../../src/record/history/operation.ts';
import type { Cut, JournalEvent } from '../../src/record/journal/events.ts';
import {
  elected,
  faultEvents,
  flappingEvents,
  finalState,
  five,
  isolate,
  leaderSeen,
  load,
  learnerFromStart,
  membership,
  memberState,
  noAnswer,
  noLeaderReported,
  notOk,
  onlyLinks,
  put,
  runOf,
  seven,
  stillRunning,
  membersDown,
  three,
  view,
} from '../fixtures/run-builder.ts';

const answered = three.map((member) => view(member, 'm1', 2, 1050));
const before = [elected('m1', 2, 1000), ...answered, leaderSeen('m1', 2, 1100)];
const title = 'cut m1 off';
const judge = elects().judge;
const transferTo = (member: string, t: number): JournalEvent => ({
  type: 'observation',
  t,
  name: 'transfer',
  member,
  data: { beganMs: t },
});

describe('the leader loses its quorum', () => {
  const cut = faultEvents({ cut: isolate(['m1']), title });

  test('passes if a new leader is elected in time', () => {
    const events = [...before, ...cut, elected('m2', 3, 11_150), leaderSeen('m2', 3, 11_200)];
    expect(judge(runOf({ events }))).toEqual({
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
          value: 1250,
          unit: 'ms',
        },
      ],
    });
  });

  test('fails if no leader is elected', () => {
    const verdict = judge(runOf({ events: [...before, ...cut, leaderSeen(null, 2, 11_000)] }));
    expect(verdict).toMatchObject({
      status: 'violated',
      summary:
        'No new leader in 10 s (limit 4.2 s) after m1 was cut off, though m2 and m3 had a quorum',
    });
  });

  test.each(['killed', 'exited'] as const)(
    'expects no new leader while another member is %s, as no quorum is left',
    (state) => {
      const events = [
        ...before,
        ...cut,
        memberState('m2', state, 10_100),
        leaderSeen(null, 2, 11_000),
      ];
      expect(judge(runOf({ events })).status).toBe('inconclusive');
    },
  );

  test('fails if a new leader is elected too late', () => {
    const events = [...before, ...cut, elected('m3', 7, 15_000), leaderSeen('m3', 7, 15_100)];
    expect(judge(runOf({ events }))).toMatchObject({
      status: 'violated',
      summary: 'New leader in 5 s (limit 4.2 s): m3, term 7',
    });
  });

  test('fails if the isolated member is elected', () => {
    const events = [...before, ...cut, elected('m1', 3, 11_000), elected('m2', 4, 12_000)];
    expect(judge(runOf({ events }))).toMatchObject({
      status: 'violated',
      summary: 'm1 was elected without a quorum, 1 s after "cut m1 off" (term 3)',
    });
  });

  describe('a second election follows', () => {
    const moved = [...before, ...cut, elected('m2', 3, 11_150), leaderSeen('m2', 3, 11_200)];

    test('fails during the fault if the new leader had a quorum', () => {
      expect(judge(runOf({ events: [...moved, elected('m3', 4, 15_000)] }))).toMatchObject({
        status: 'violated',
        summary: 'Needless election under "cut m1 off": m3, term 4, though m2 had a quorum',
      });
    });

    test('fails in a restored cluster, whose terms are lower than before', () => {
      const epochStarts = [
        { kind: 'restore', startedMs: 900, restoredRevision: 1, state: () => [] } as const,
      ];
      const events = [elected('m1', 7, 100), ...moved, elected('m3', 4, 15_000)];
      expect(judge(runOf({ events, epochStarts })).status).toBe('violated');
    });

    test('fails when the old leader reconnects', () => {
      expect(judge(runOf({ events: [...moved, elected('m1', 4, 22_000)] })).status).toBe(
        'violated',
      );
    });

    test('passes without pre-vote', () => {
      const spec = { electionMs: 1000, heartbeatMs: 100, preVote: false };
      const events = [...moved, elected('m3', 4, 15_000)];
      expect(judge(runOf({ events, spec })).status).toBe('held');
    });

    test('passes before most members reported the new leader', () => {
      const late = [
        elected('m2', 3, 11_150),
        elected('m3', 4, 11_190),
        leaderSeen('m3', 4, 11_300),
      ];
      expect(judge(runOf({ events: [...before, ...cut, ...late] })).status).toBe('held');
    });
  });

  test('is inconclusive if no log records the election', () => {
    const events = [...before, ...cut, leaderSeen('m2', 3, 11_200)];
    expect(judge(runOf({ events }))).toMatchObject({
      status: 'inconclusive',
      summary: 'Most members reported m2 as leader at term 3, but no log records its election',
    });
  });

  test('is inconclusive if most members never report the new leader', () => {
    const events = [...before, ...cut, elected('m2', 3, 11_150)];
    expect(judge(runOf({ events }))).toMatchObject({
      status: 'inconclusive',
      summary: 'm2 was elected at term 3, but most members never reported a new leader',
    });
  });

  test('is inconclusive if the fault was shorter than an election may take', () => {
    const short = faultEvents({ cut: isolate(['m1']), title, healingMs: 12_000 });
    expect(judge(runOf({ events: [...before, ...short] }))).toMatchObject({
      status: 'inconclusive',
      summary: 'No election during "cut m1 off", but it lasted 2 s and an election may take 4.2 s',
    });
  });

  test('is inconclusive if the fault stopped being active', () => {
    const reason = 'packets passed from m1 to m2';
    const broken = faultEvents({
      cut: isolate(['m1']),
      title,
      plus: [{ type: 'fault.unproved', t: 13_000, fault: 'f1', reason }],
    });
    expect(judge(runOf({ events: [...before, ...broken] }))).toMatchObject({
      status: 'inconclusive',
      summary: '"cut m1 off" was not active: packets passed from m1 to m2',
    });
  });

  test('is inconclusive if the timeouts are unknown', () => {
    expect(judge(runOf({ events: cut, spec: {} }))).toMatchObject({
      status: 'inconclusive',
      summary: 'The election and heartbeat timeouts of this run are unknown',
    });
  });

  test('does not fail by timeouts that were only assumed', () => {
    const events = [...before, ...cut, elected('m3', 7, 15_000), leaderSeen('m3', 7, 15_100)];
    const run = runOf({ events, spec: { heartbeatMs: 100, electionMs: 1000, assumed: [] } });
    expect(judge(run)).toMatchObject({
      status: 'inconclusive',
      summary: expect.stringContaining('m3, term 7, but drill only assumed') as string,
    });
    expect(elects({ within: '1s' }).judge(run).status).toBe('violated');
  });

  test('an explicit limit needs no timeouts', () => {
    const events = [...before, ...cut, elected('m2', 3, 11_150), leaderSeen('m2', 3, 11_200)];
    const assertion = elects({ within: '1s' });
    expect(assertion.options).toEqual({ within: 1000 });
    expect(assertion.judge(runOf({ events, spec: {} }))).toMatchObject({
      status: 'violated',
      summary: 'New leader in 1.15 s (limit 1 s): m2, term 3',
    });
  });

  test.each([
    [five, ['m1', 'm2'], 'm4'],
    [seven, ['m1', 'm2', 'm3'], 'm7'],
  ])('passes with members %j if the leader is in the minority %j', (members, minority, leader) => {
    const events = [
      ...before,
      ...faultEvents({ cut: isolate(minority, { members }), title }),
      elected(leader, 3, 11_500),
      leaderSeen(leader, 3, 11_600),
    ];
    expect(judge(runOf({ members, events })).status).toBe('held');
  });
});

describe('the leader is killed', () => {
  const kill = faultEvents({ cut: membersDown(['m1']), title: 'kill m1' });

  test('passes if a new leader is elected in time', () => {
    const events = [...before, ...kill, elected('m2', 3, 11_150), leaderSeen('m2', 3, 11_200)];
    expect(judge(runOf({ events }))).toMatchObject({
      status: 'held',
      summary: 'New leader in 1.2 s (limit 4.2 s): m2, term 3',
    });
  });

  describe('and drill hears of it only after the election', () => {
    const slow = (injectingMs: number, operations: readonly Operation[] = []) => {
      const late = kill.map((event) =>
        event.type === 'fault.injecting' ? { ...event, t: injectingMs } : event,
      );
      const after = [elected('m2', 3, 9900), leaderSeen('m2', 3, 9950)];
      return judge(runOf({ events: [...before, ...late, ...after], operations }));
    };

    test('counts from the last write that the old leader acknowledged', () => {
      const writes = [
        put('a', 2, { at: 7990 }),
        put('a', 3, { at: 8700 }),
        put('a', 4, { at: 9890, member: 'm2' }),
      ];
      expect(slow(7000, writes)).toMatchObject({
        status: 'held',
        summary: 'New leader in at most 1.2 s (limit 4.2 s): m2, term 3',
      });
    });

    test('counts from the injection without such a write', () => {
      expect(slow(8000).summary).toBe('New leader in at most 1.9 s (limit 4.2 s): m2, term 3');
    });

    test('is inconclusive if the election may have been too late', () => {
      expect(slow(5000)).toMatchObject({
        status: 'inconclusive',
        summary:
          'New leader in 0 ms to 4.9 s (limit 4.2 s): it is unknown when "kill m1" took effect',
      });
    });
  });

  test('fails if no leader is elected', () => {
    expect(judge(runOf({ events: [...before, ...kill] }))).toMatchObject({
      status: 'violated',
      summary: 'No new leader in 10 s (limit 4.2 s) after "kill m1", though m2 and m3 had a quorum',
    });
  });

  test('fails if a leader is elected although most members are down', () => {
    const majority = faultEvents({ cut: membersDown(['m2', 'm3']), title: 'kill m2, m3' });
    const events = [...before, ...majority, elected('m1', 3, 12_000), leaderSeen('m1', 3, 12_100)];
    expect(judge(runOf({ events }))).toMatchObject({
      status: 'violated',
      summary: 'm1 was elected without a quorum, 2 s after "kill m2, m3" (term 3)',
    });
  });
});

test.each([
  [21_900, 'held', 'New leader at most 1.5 s after quorum returned (limit 4.2 s): m2, term 3'],
  [
    27_000,
    'inconclusive',
    'New leader 1.6 s to 6.6 s after quorum returned (limit 4.2 s): it is unknown how long the members took to start',
  ],
  [30_000, 'violated', 'New leader at least 4.6 s after quorum returned (limit 4.2 s): m2, term 3'],
])(
  'members that were all killed have a quorum before they answer (new leader at %i)',
  (t, status, summary) => {
    const events = [
      ...before,
      ...faultEvents({ cut: membersDown(three), title: 'kill all', revertedMs: t + 500 }),
      ...three.map((member, index) => memberState(member, 'running', 20_300 + index * 100)),
      leaderSeen(null, 2, 10_100),
      elected('m2', 3, t),
      leaderSeen('m2', 3, t + 100),
    ];
    expect(judge(runOf({ events }))).toMatchObject({ status, summary });
  },
);

test('times an election from the start of a member, although links are cut, too', () => {
  const cut = { ...isolate(['m3']), down: ['m2'] };
  const events = [
    ...before,
    ...faultEvents({ cut, revertedMs: 22_000 }),
    memberState('m2', 'running', 20_100),
    leaderSeen(null, 2, 11_000),
    elected('m1', 3, 21_500),
    leaderSeen('m1', 3, 21_600),
  ];
  expect(judge(runOf({ events })).summary).toContain('at most 1.4 s after quorum returned');
});

describe('a follower is killed, restarts and deposes the leader', () => {
  const kill = faultEvents({ cut: membersDown(['m3']), title: 'kill m3' });
  const back = [
    memberState('m3', 'killed', 10_000),
    memberState('m3', 'starting', 20_010),
    memberState('m3', 'running', 20_090),
    elected('m3', 3, 21_500),
  ];

  test('fails, because restarting a follower must not cause an election', () => {
    expect(judge(runOf({ events: [...before, ...kill, ...back] }))).toMatchObject({
      status: 'violated',
      summary:
        'Needless election 1.5 s after "kill m3" was reverted: m3, term 3, though m1 had a quorum',
    });
  });

  test('passes if the leader was stopped meanwhile', () => {
    const stopped = [memberState('m1', 'killed', 20_500), leaderSeen('m3', 3, 21_600)];
    expect(judge(runOf({ events: [...before, ...kill, ...back, ...stopped] })).status).toBe('held');
  });
});

describe('the leader keeps its quorum', () => {
  const cut = faultEvents({ cut: isolate(['m3']), title: 'cut m3 off' });

  test('passes if the logs show no election', () => {
    expect(judge(runOf({ events: [...before, ...cut] }))).toMatchObject({
      status: 'held',
      summary: 'Leader unchanged: m1, term 2',
      measurements: [],
    });
  });

  test('is inconclusive if the run was stopped', () => {
    const events = [...before, ...cut, ...load()].filter(({ type }) => type !== 'load.ended');
    expect(judge(runOf({ events })).summary).toContain('The run was stopped');
  });

  describe('another leader is elected after the revert', () => {
    const after = [elected('m3', 5, 21_000), leaderSeen('m3', 5, 21_100)];
    const events = [...before, ...cut, ...after];

    test('fails with pre-vote, because a returning member must not depose the leader', () => {
      expect(judge(runOf({ events }))).toMatchObject({
        status: 'violated',
        summary:
          'Needless election 1 s after "cut m3 off" was reverted: m3, term 5, though m1 had a quorum',
      });
    });

    test('passes without pre-vote, because a returning member has a higher term', () => {
      const spec = { electionMs: 1000, heartbeatMs: 100, preVote: false };
      expect(judge(runOf({ events, spec }))).toMatchObject({
        status: 'held',
        summary: 'Leader unchanged during the fault: m1, term 2; m3 was elected 1 s later (term 5)',
      });
    });

    test('passes if a member was stopped meanwhile', () => {
      const stopped = [...events, memberState('m1', 'killed', 20_500)];
      expect(judge(runOf({ events: stopped })).status).toBe('held');
    });

    test('passes if another fault was active', () => {
      const stall = faultEvents({
        id: 'f2',
        title: 'stall m1',
        injectedMs: 20_400,
        healingMs: 22_000,
      });
      expect(judge(runOf({ events: [...events, ...stall] })).status).toBe('held');
    });

    test('passes if the drill was over and its members were stopped', () => {
      const over = [...events, finalState('m1', { revision: 1, hash: 1 }, 20_900)];
      expect(judge(runOf({ events: over })).status).toBe('held');
    });

    test('passes if the election is too late to be caused by the fault', () => {
      const late = [...before, ...cut, elected('m3', 5, 24_400)];
      expect(judge(runOf({ events: late })).status).toBe('held');
    });
  });

  test('fails after an unexpected election', () => {
    const events = [...before, ...cut, elected('m2', 3, 14_000)];
    expect(judge(runOf({ events }))).toMatchObject({
      status: 'violated',
      summary: 'Needless election 4 s after "cut m3 off": m2, term 3, though m1 had a quorum',
    });
  });

  test('is inconclusive if a new leader was reported but no log records its election', () => {
    const events = [...before, ...cut, leaderSeen('m2', 3, 14_000)];
    expect(judge(runOf({ events }))).toMatchObject({
      status: 'inconclusive',
      summary: 'Most members reported m2 as leader at term 3, but no log records its election',
    });
  });

  test('is inconclusive if the logs were not read', () => {
    expect(judge(runOf({ events: [leaderSeen('m1', 2, 1100), ...cut] }))).toMatchObject({
      status: 'inconclusive',
      summary: 'No log records the election of m1 at term 2, so others may be missing too',
    });
  });

  test('is inconclusive if the members were not observed', () => {
    expect(judge(runOf({ events: [elected('m1', 2, 1000), ...cut] }))).toMatchObject({
      status: 'inconclusive',
      summary: 'Most members never reported m1 as leader at term 2, so others may be missing too',
    });
  });

  test('passes without an election if the leader is at one end of a bridge and the far end has no leader', () => {
    const bridge = onlyLinks([
      ['m1', 'm2'],
      ['m2', 'm3'],
    ]);
    expect(judge(runOf({ events: [...before, ...faultEvents({ cut: bridge })] }))).toMatchObject({
      status: 'held',
      summary: 'Leader unchanged: m1, term 2; m3 had no leader',
    });
  });
});

describe('no side has a quorum', () => {
  const cut = onlyLinks([]);
  const lost = [...before, ...faultEvents({ cut, title: 'cut all' }), leaderSeen(null, 2, 11_500)];

  test('passes if a leader is elected only after the revert', () => {
    const events = [...lost, elected('m3', 4, 21_100), leaderSeen('m3', 4, 21_300)];
    expect(judge(runOf({ events }))).toMatchObject({
      status: 'held',
      summary: 'New leader 1.1 s after quorum returned (limit 4.2 s): m3, term 4',
    });
  });

  test('is inconclusive if the limit is only met from the end of the revert', () => {
    const events = [...lost, elected('m3', 4, 21_100), leaderSeen('m3', 4, 21_300)];
    expect(elects({ within: 1050 }).judge(runOf({ events }))).toMatchObject({
      status: 'inconclusive',
      summary: expect.stringContaining('it is unknown when the revert took effect'),
    });
  });

  test('fails if a leader is elected without a quorum', () => {
    const events = [...lost, elected('m3', 4, 15_000), elected('m2', 5, 21_000)];
    expect(judge(runOf({ events }))).toMatchObject({
      status: 'violated',
      summary: 'm3 was elected without a quorum, 5 s after "cut all" (term 4)',
    });
  });

  test('fails if no leader is elected after the revert', () => {
    expect(judge(runOf({ events: [...lost, stillRunning(26_000)] }))).toMatchObject({
      status: 'violated',
      summary: 'No new leader in the 5.9 s after "cut all" was reverted (limit 4.2 s)',
    });
  });

  test('passes if the leader goes on at the same term, because it was paused or lacked the quorum for a moment', () => {
    const events = [...lost, leaderSeen('m1', 2, 21_100), stillRunning(40_000)];
    expect(judge(runOf({ events }))).toMatchObject({
      status: 'held',
      summary: 'm1 led again after 1 s (limit 4.2 s)',
    });
    const later = [elected('m2', 3, 35_000), leaderSeen('m2', 3, 35_100)];
    expect(judge(runOf({ events: [...events, ...later] })).status).toBe('held');
    const unnoticed = faultEvents({ cut, title: 'cut all', healingMs: 10_300 });
    expect(judge(runOf({ events: [...before, ...unnoticed, stillRunning(40_000)] }))).toMatchObject(
      {
        status: 'held',
        summary: 'm1 still led when the quorum returned',
      },
    );
  });

  test.each([11_500, 20_200])(
    'does not believe resumed members if the leader stepped down by %i ms',
    (t) => {
      const events = [
        ...lost,
        view('m1', null, 2, t),
        leaderSeen('m1', 2, 20_060),
        leaderSeen(null, 2, 21_500),
        elected('m2', 3, 25_400),
        leaderSeen('m2', 3, 25_500),
      ];
      expect(judge(runOf({ events }))).toMatchObject({
        status: 'violated',
        summary: 'New leader 5.3 s after quorum returned (limit 4.2 s): m2, term 3',
      });
    },
  );

  test('does not time a transfer that follows a cut which the leader outlasted', () => {
    const short = faultEvents({ cut, title: 'cut all', healingMs: 10_500 });
    const moved = [transferTo('m2', 13_490), elected('m2', 3, 13_500), leaderSeen('m2', 3, 13_600)];
    expect(judge(runOf({ events: [...before, ...short, ...moved] }))).toMatchObject({
      status: 'held',
      summary: 'm1 still led when the quorum returned',
      measurements: [],
    });
  });

  test('fails if the new leader is lost for good while the fault is still being reverted', () => {
    const slow = faultEvents({ cut, title: 'cut all', revertedMs: 26_000 });
    const moved = [
      leaderSeen(null, 2, 11_500),
      elected('m3', 4, 21_100),
      leaderSeen('m3', 4, 21_300),
    ];
    const events = [...before, ...slow, ...moved, ...noLeaderReported(three, 24_000)];
    expect(judge(runOf({ events: [...events, stillRunning(60_000)] }))).toMatchObject({
      status: 'violated',
      summary:
        'No leader for 36 s (limit 4.2 s) from 24 s on, although drill had not cut off or stopped a majority',
    });
  });

  test('fails if the leader leads again too late, or steps down during the revert for good', () => {
    expect(judge(runOf({ events: [...lost, leaderSeen('m1', 2, 25_100)] })).status).toBe(
      'violated',
    );
    const events = [...before, ...faultEvents({ cut, title: 'cut all', healingMs: 10_300 })];
    const down = [leaderSeen(null, 2, 10_350), stillRunning(40_000)];
    expect(judge(runOf({ events: [...events, ...down] })).status).toBe('violated');
  });

  test('fails if a leader is elected too late after the revert', () => {
    const events = [...lost, elected('m3', 4, 25_100), leaderSeen('m3', 4, 25_300)];
    expect(judge(runOf({ events }))).toMatchObject({
      status: 'violated',
      summary: 'New leader 5 s after quorum returned (limit 4.2 s): m3, term 4',
    });
  });

  test('passes if connections that recover by themselves take as long again as the fault lasted', () => {
    const natural = faultEvents({ cut, title: 'cut all', heal: 'natural' });
    const events = [...before, ...natural, elected('m3', 4, 32_000), leaderSeen('m3', 4, 32_100)];
    const { status, measurements } = judge(runOf({ events }));
    expect(status).toBe('held');
    expect(measurements.filter(({ value, bound = Infinity }) => value > bound)).toEqual([]);
  });

  test('is inconclusive if the run ended before an election was due', () => {
    expect(judge(runOf({ events: [...lost, stillRunning(21_100)] }))).toMatchObject({
      status: 'inconclusive',
      summary:
        'No new leader in the 1 s after "cut all" was reverted, but an election may take 4.2 s',
    });
  });

  test('is inconclusive if the fault was never reverted', () => {
    const unhealed = faultEvents({ cut, title: 'cut all', without: ['fault.healed'] });
    expect(judge(runOf({ events: [...before, ...unhealed] }))).toMatchObject({
      status: 'inconclusive',
      summary: '"cut all" was never reverted, so no election could follow',
    });
  });

  test('is inconclusive if no log records the election after the revert', () => {
    expect(judge(runOf({ events: [...lost, leaderSeen('m3', 4, 21_300)] }))).toMatchObject({
      status: 'inconclusive',
      summary: 'Most members reported m3 as leader at term 4, but no log records its election',
    });
  });
});

describe('times without a leader around a cut without quorum', () => {
  const led = (leader: string, term: number, t: number) => [
    elected(leader, term, t),
    ...three.map((member) => view(member, leader, term, t)),
    leaderSeen(leader, term, t),
  ];
  const cut = faultEvents({ cut: onlyLinks([]), title: 'cut all' });
  const judged = (...events: JournalEvent[]) =>
    judge(runOf({ events: [...before, ...cut, ...events, stillRunning(60_000)] }));

  test('fail the check if the new leader is lost at once', () => {
    const lost = noLeaderReported(three, 11_500);
    expect(judged(...lost, ...led('m2', 3, 21_000)).status).toBe('held');
    expect(judged(...lost, elected('m2', 3, 21_000), ...led('m3', 5, 44_000))).toMatchObject({
      status: 'violated',
      summary:
        'No leader for 23 s (limit 4.2 s) from 21 s on, although drill had not cut off or stopped a majority',
    });
  });

  test('fail the check if they began long before', () => {
    const lost = noLeaderReported(three, 2000);
    expect(judged(...lost, ...led('m2', 3, 21_000))).toMatchObject({
      status: 'violated',
      summary:
        'No leader for 7.95 s (limit 4.2 s) from 2 s on, although drill had not cut off or stopped a majority',
    });
  });
});

test('fails if a follower deposes the leader on its return, although it was cut off twice', () => {
  const cutOff = (id: string, injectedMs: number, healingMs: number) =>
    faultEvents({ id, cut: isolate(['m3']), injectedMs, healingMs });
  const cuts = [...cutOff('f1', 10_000, 20_000), ...cutOff('f2', 15_000, 25_000)];
  const events = [...before, ...cuts, elected('m3', 3, 26_000), leaderSeen('m3', 3, 26_100)];
  expect(judge(runOf({ events }))).toMatchObject({
    status: 'violated',
    summary: expect.stringMatching(/^Needless election 1 s after "cut m1 off" was rev/) as string,
  });
});

test('fails if the cluster has no leader while a learner is cut off', () => {
  const cut = isolate(['m4'], { members: [...three, 'm4'] });
  const events = [
    ...before,
    learnerFromStart('m4'),
    ...faultEvents({ cut, title: 'cut m4 off', healingMs: 30_000 }),
    ...noLeaderReported(three, 12_000),
    leaderSeen('m1', 2, 25_000),
  ];
  expect(judge(runOf({ members: [...three, 'm4'], events }))).toMatchObject({
    status: 'violated',
    summary:
      'No leader for 13 s (limit 4.2 s) from 12 s on, although drill had not cut off or stopped a majority',
  });
});

describe('members stay connected', () => {
  test.each([
    ['passes', 11_000, 'held', 'New leader in 1 s (limit 4.2 s): m2, term 3'],
    ['fails', 18_000, 'violated', expect.stringContaining('8 s (limit 4.2 s)')],
  ])('%s if the scenario itself killed the leader', (_, electedMs, status, summary) => {
    const events = [
      ...before,
      memberState('m1', 'killed', 10_000),
      elected('m2', 3, electedMs),
      leaderSeen('m2', 3, electedMs + 100),
      memberState('m1', 'starting', 25_000),
      memberState('m1', 'running', 25_200),
    ];
    expect(judge(runOf({ events }))).toMatchObject({ status, summary });
  });

  test('is skipped if nothing happened', () => {
    expect(judge(runOf({ events: before }))).toMatchObject({
      status: 'not-exercised',
      summary: 'No fault cut off a member or kept it down, and no step killed or paused one',
    });
  });

  test('fails if the cluster has no leader for no known reason', () => {
    const events = [...before, ...noLeaderReported(['m2', 'm3'], 9000), stillRunning(20_000)];
    expect(judge(runOf({ events }))).toMatchObject({
      status: 'violated',
      summary:
        'No leader for 11 s (limit 4.2 s) from 9 s on, although drill had not cut off or stopped a majority',
    });
  });

  test.each([
    [
      { lossy: onlyLinks([]) },
      'inconclusive',
      /^No leader for 11 s .*, but "Drop packets" may have left no member a majority$/,
    ],
    [{ lossy: isolate(['m3']) }, 'violated', /on, during "Drop packets"$/],
    [{}, 'violated', /on, during "Drop packets"$/],
  ])('names a fault that cuts no link for sure %#', (lossy, status, summary) => {
    const fault = faultEvents({ name: 'loss', title: 'Drop packets' }).map((event) =>
      event.type === 'fault.injecting' ? { ...event, ...lossy } : event,
    );
    const events = [...before, ...fault, ...noLeaderReported(three, 11_000), stillRunning(22_000)];
    expect(judge(runOf({ events }))).toMatchObject({
      status,
      summary: expect.stringMatching(summary) as string,
    });
  });

  test.each<[[string, string][], string]>([
    [
      [
        ['m2', 'm3'],
        ['m3', 'm2'],
      ],
      'inconclusive',
    ],
    [
      [
        ['m1', 'm2'],
        ['m2', 'm1'],
      ],
      'violated',
    ],
  ])('a late election after a kill, with a heavy loss on %j, is %s', (links, status) => {
    const loss = faultEvents({ id: 'f2', name: 'loss', injectedMs: 9000 }).map((event) =>
      event.type === 'fault.injecting' ? { ...event, lossy: { ...isolate([]), links } } : event,
    );
    const kill = faultEvents({ cut: membersDown(['m1']) });
    const late = [elected('m2', 3, 19_000), leaderSeen('m2', 3, 19_100)];
    const events = [...before, ...loss, ...kill, ...late, stillRunning(30_000)];
    expect(judge(runOf({ events })).status).toBe(status);
  });

  test.each([
    [18_000, 'inconclusive'],
    [9500, 'violated'],
  ])(
    'a late election after a kill, with a survivor that flaps until %i ms, is %s',
    (startMs, status) => {
      const flapping = flappingEvents(isolate(['m2']), [{ startMs, endMs: 30_000 }]);
      const kill = faultEvents({ cut: membersDown(['m1']) });
      const late = [elected('m2', 3, 19_000), leaderSeen('m2', 3, 19_100), stillRunning(31_000)];
      expect(judge(runOf({ events: [...before, ...flapping, ...kill, ...late] })).status).toBe(
        status,
      );
    },
  );

  test.each([
    ['m2', 'inconclusive'],
    ['m1', 'violated'],
  ])('a late election after a kill of m1, with a stalled disk of %s, is %s', (target, status) => {
    const stall = faultEvents({ id: 'f2', name: 'disk-stall', injectedMs: 9000 }).map((event) =>
      event.type === 'fault.injecting' ? { ...event, targets: [target] } : event,
    );
    const kill = faultEvents({ cut: membersDown(['m1']) });
    const late = [elected('m2', 3, 19_000), leaderSeen('m2', 3, 19_100), stillRunning(31_000)];
    expect(judge(runOf({ events: [...before, ...stall, ...kill, ...late] })).status).toBe(status);
  });

  test.each([
    [[1000], 'inconclusive'],
    [[600, 600], 'inconclusive'],
    [[600], 'violated'],
  ])('a late election after a kill, with %j ms between the survivors, is %s', (delays, status) => {
    const slow = delays.flatMap((delayMs, nth) =>
      faultEvents({ id: `d${nth}`, name: 'delay', injectedMs: 9000 + nth }).map((event) =>
        event.type === 'fault.injecting'
          ? { ...event, delays: [{ from: 'm2', to: 'm3', delayMs }] }
          : event,
      ),
    );
    const kill = faultEvents({ cut: membersDown(['m1']) });
    const late = [elected('m2', 3, 19_000), leaderSeen('m2', 3, 19_100), stillRunning(31_000)];
    expect(judge(runOf({ events: [...before, ...slow, ...kill, ...late] })).status).toBe(status);
  });

  test.each([
    ['a light loss', { name: 'loss' }, 'violated'],
    ['a cut of m3', { cut: isolate(['m3']), heal: 'natural' }, 'held'],
  ] as const)('an election after a revert, in the backoff of %s', (_, earlier, status) => {
    const events = [
      ...before,
      ...faultEvents({ id: 'f2', injectedMs: 1000, healingMs: 9500, ...earlier }),
      ...faultEvents({ cut: isolate(['m2']), healingMs: 12_000 }),
      elected('m2', 3, 13_000),
      leaderSeen('m2', 3, 13_100),
      stillRunning(31_000),
    ];
    expect(judge(runOf({ events })).status).toBe(status);
  });

  test.each([
    ['disk-slow', 'm2', 'violated'],
    ['disk-slow', 'm3', 'held'],
    ['clock-skew', 'm1', 'violated'],
  ])('an election after a cut of m2, with %s of %s: %s', (name, member, status) => {
    const slow = faultEvents({ id: 'f2', name, injectedMs: 5000 }).map((event) =>
      event.type === 'fault.injecting' ? { ...event, targets: [member] } : event,
    );
    const cut = faultEvents({ cut: isolate(['m2']), healingMs: 12_000 });
    const late = [elected('m2', 3, 13_000), leaderSeen('m2', 3, 13_100), stillRunning(31_000)];
    expect(judge(runOf({ events: [...before, ...slow, ...cut, ...late] })).status).toBe(status);
  });

  test('an election in the backoff of a repeated cut is inconclusive', () => {
    const times = { injectedMs: 1000, healingMs: 9500 };
    const earlier = faultEvents({ id: 'f2', name: 'flapping', heal: 'natural', ...times }).map(
      (event) => (event.type === 'fault.injecting' ? { ...event, flaps: isolate(['m3']) } : event),
    );
    const late = [elected('m2', 3, 19_000), leaderSeen('m2', 3, 19_100), stillRunning(31_000)];
    const events = [...before, ...earlier, ...faultEvents({ cut: isolate(['m2']) }), ...late];
    expect(judge(runOf({ events })).status).toBe('inconclusive');
  });

  describe.for([
    ['natural', 'inconclusive'],
    ['fast', 'violated'],
  ] as const)('after a long cut of m3 with a %s revert', ([heal, status]) => {
    const times = { injectedMs: 1000, healingMs: 9500 };
    const earlier = faultEvents({ id: 'f2', cut: isolate(['m3']), heal, ...times });
    const late = [elected('m2', 3, 19_000), leaderSeen('m2', 3, 19_100), stillRunning(31_000)];

    test.for([
      ['a late election', membersDown(['m1'])],
      ['a needless election', isolate(['m2'])],
    ] as const)(`%s is ${status}`, ([, cut]) => {
      const events = [...before, ...earlier, ...faultEvents({ cut }), ...late];
      expect(judge(runOf({ events })).status).toBe(status);
    });
  });

  test.each([
    [11_800, 20_000, 'inconclusive'],
    [2000, 11_200, 'inconclusive'],
    [16_000, 20_000, 'violated'],
  ])('no leader after a kill, with a heavy loss from %i to %i ms, is %s', (from, to, status) => {
    const times = { injectedMs: from, healingMs: to };
    const loss = faultEvents({ id: 'f2', name: 'loss', ...times }).map((event) =>
      event.type === 'fault.injecting' ? { ...event, lossy: isolate(['m3']) } : event,
    );
    const kill = faultEvents({ cut: membersDown(['m1']) });
    const none = noLeaderReported(['m2', 'm3'], 11_500);
    const late = [elected('m2', 3, 19_000), leaderSeen('m2', 3, 19_100), stillRunning(30_000)];
    const events = [...before, ...loss, ...kill, ...none, ...late];
    expect(judge(runOf({ events })).status).toBe(status);
  });

  test.each([19_000, 100_000])(
    'fails if no leader returns after a cut, with a short heavy loss at %i ms',
    (injectedMs) => {
      const times = { injectedMs, healingMs: injectedMs + 2000 };
      const loss = faultEvents({ id: 'f2', name: 'loss', ...times }).map((event) =>
        event.type === 'fault.injecting' ? { ...event, lossy: onlyLinks([]) } : event,
      );
      const cut = [...faultEvents({ cut: onlyLinks([]) }), ...noLeaderReported(three, 11_500)];
      const events = [...before, ...cut, ...loss, stillRunning(120_000)];
      expect(judge(runOf({ events })).status).toBe('violated');
    },
  );

  const lossOf = (lossy: Cut, injectedMs: number, healingMs: number) =>
    faultEvents({ id: `loss ${injectedMs}`, name: 'loss', injectedMs, healingMs }).map((event) =>
      event.type === 'fault.injecting' ? { ...event, lossy } : event,
    );
  const onThird = lossOf(isolate(['m3']), 5000, 110_000);
  const ofClients: Cut = { ...isolate(['m2']), scope: 'client' };

  test.each([
    [
      'losses only at its ends',
      [10_000, 98_000].flatMap((t) => lossOf(onlyLinks([]), t, t + 2000)),
    ],
    ['a second loss only for a moment', [...onThird, ...lossOf(isolate(['m2']), 60_000, 62_000)]],
    [
      'a cut only for a moment',
      [...onThird, ...faultEvents({ cut: isolate(['m1']), healingMs: 12_000 })],
    ],
    ['a cut only of clients', [...onThird, ...faultEvents({ cut: ofClients, healingMs: 110_000 })]],
  ])('fails if a majority was possible in a long time without a leader, with %s', (_, faults) => {
    const none = [...noLeaderReported(three, 11_500), elected('m2', 3, 100_000)];
    const end = [leaderSeen('m2', 3, 100_100), stillRunning(140_000)];
    expect(judge(runOf({ events: [...before, ...faults, ...none, ...end] })).status).toBe(
      'violated',
    );
  });

  test('fails if the leader outlived a heavy loss, and a later election is late', () => {
    const kill = faultEvents({ cut: membersDown(['m1']), injectedMs: 110_000, healingMs: 130_000 });
    const none = [...noLeaderReported(['m2', 'm3'], 111_500), elected('m2', 3, 128_000)];
    const end = [leaderSeen('m2', 3, 128_100), stillRunning(140_000)];
    const events = [
      ...before,
      ...lossOf(isolate(['m3']), 10_000, 70_000),
      ...kill,
      ...none,
      ...end,
    ];
    expect(judge(runOf({ events })).status).toBe('violated');
  });

  test('fails if no leader returns after a heavy loss', () => {
    const fault = faultEvents({ name: 'loss' }).map((event) =>
      event.type === 'fault.injecting' ? { ...event, lossy: onlyLinks([]) } : event,
    );
    const events = [...before, ...fault, ...noLeaderReported(three, 11_000), stillRunning(60_000)];
    expect(judge(runOf({ events })).status).toBe('violated');
  });

  test('is skipped if the drill itself stopped one of two members', () => {
    const events = [
      elected('m1', 2, 1000),
      leaderSeen('m1', 2, 1100),
      memberState('m1', 'stopped', 9000),
      noAnswer('m1', 9000),
      view('m2', null, 2, 9900),
      leaderSeen(null, 2, 9900),
      memberState('m1', 'starting', 19_000),
      elected('m2', 3, 20_500),
      leaderSeen('m2', 3, 20_600),
    ];
    expect(judge(runOf({ members: ['m1', 'm2'], events })).status).toBe('not-exercised');
  });

  describe('two of three members do not answer', () => {
    const silent = [noAnswer('m1', 8990), noAnswer('m2', 9000), leaderSeen(null, 2, 9000)];

    test('is inconclusive if it is unknown who led', () => {
      const events = [...before, ...silent, stillRunning(20_000)];
      expect(judge(runOf({ events }))).toMatchObject({
        status: 'inconclusive',
        summary:
          'No leader seen for 11 s (limit 4.2 s) from 9 s on, but too few members answered to be sure',
      });
    });

    test('fails if they report no leader once they answer again', () => {
      const back = [...noLeaderReported(['m1', 'm3'], 12_000), stillRunning(20_000)];
      expect(judge(runOf({ events: [...before, ...silent, ...back] }))).toMatchObject({
        status: 'violated',
        summary:
          'No leader for 8 s (limit 4.2 s) from 12 s on, although drill had not cut off or stopped a majority',
      });
    });

    test('is skipped if the same leader is reported at the same term afterwards', () => {
      const back = [view('m1', 'm1', 2, 20_000), leaderSeen('m1', 2, 20_000)];
      const events = [...before, ...silent, ...back];
      expect(judge(runOf({ events })).status).toBe('not-exercised');
    });
  });
});

test('checks each of two faults separately', () => {
  const events = [
    ...before,
    ...faultEvents({ cut: isolate(['m1']) }),
    elected('m2', 3, 11_150),
    leaderSeen('m2', 3, 11_200),
    ...faultEvents({
      id: 'f2',
      title: 'cut m3 off',
      injectedMs: 25_000,
      healingMs: 35_000,
      cut: { ...isolate(['m3'], { leader: 'm2' }), term: 3 },
    }),
  ];
  expect(judge(runOf({ events }))).toMatchObject({
    status: 'held',
    summary: 'New leader in 1.2 s (limit 4.2 s): m2, term 3 (slowest of 2 faults)',
  });
});

test('the summary of one fault does not speak for another one with another leader', () => {
  const first = faultEvents({ cut: isolate(['m3']), injectedMs: 10_000, healingMs: 20_000 });
  const summaryWith = (leader: string, term: number, ...between: JournalEvent[]) => {
    const cut = { ...isolate(['m3']), leader, term };
    const second = faultEvents({ id: 'f2', cut, injectedMs: 60_000, healingMs: 70_000 });
    return judge(runOf({ events: [...before, ...first, ...between, ...second] })).summary;
  };
  expect(summaryWith('m1', 2)).toContain('(all of 2 faults)');
  const moved = [elected('m2', 3, 50_000), leaderSeen('m2', 3, 50_100)];
  expect(summaryWith('m2', 3, ...moved)).toContain('(first of 2 faults)');
});

describe('two faults overlap', () => {
  const oneWay: Cut = {
    links: [
      ['m2', 'm1'],
      ['m3', 'm1'],
    ],
    scope: 'peer',
    leader: 'm1',
    term: 2,
  };
  const first = faultEvents({ cut: oneWay, title: 'cut m1 off', healingMs: 30_000 });
  const moved = [elected('m2', 3, 11_150), leaderSeen('m2', 3, 11_200)];
  const kill = faultEvents({
    id: 'f2',
    title: 'kill m2',
    injectedMs: 16_000,
    healingMs: 22_000,
    cut: { ...membersDown(['m2'], 'm2'), term: 3 },
  });
  const events = [...before, ...first, ...moved, ...kill, leaderSeen(null, 3, 17_000)];
  const judged = (...more: JournalEvent[]) =>
    judge(runOf({ events: [...events, ...more].toSorted((one, other) => one.t - other.t) }));

  test('passes if a leader returns as soon as one is possible', () => {
    expect(judged(elected('m3', 4, 23_400), leaderSeen('m3', 4, 23_500))).toMatchObject({
      status: 'held',
      summary:
        'New leader 1.4 s after quorum returned (limit 4.2 s): m3, term 4 (slowest of 3 phases)',
    });
  });

  test('fails if a leader is elected while neither side has a quorum', () => {
    expect(judged(elected('m3', 4, 18_000), leaderSeen('m3', 4, 18_100))).toMatchObject({
      status: 'violated',
      summary: 'm3 was elected without a quorum, 2 s after "cut m1 off + kill m2" (term 4)',
    });
  });

  test('fails if no leader is elected once one is possible', () => {
    expect(judged(stillRunning(40_000))).toMatchObject({
      status: 'violated',
      summary:
        'No new leader in 7.9 s (limit 4.2 s) after "cut m1 off", though m2 and m3 had a quorum',
    });
  });

  test('passes if the leader returns without an election', () => {
    const followers = [
      ...before,
      ...faultEvents({ cut: isolate(['m3']), title: 'cut m3 off', healingMs: 30_000 }),
      ...faultEvents({
        id: 'f2',
        title: 'pause m2',
        injectedMs: 16_000,
        healingMs: 16_500,
        cut: membersDown(['m2']),
      }),
      leaderSeen(null, 2, 16_400),
      leaderSeen('m1', 2, 16_700),
    ].toSorted((one, other) => one.t - other.t);
    expect(judge(runOf({ events: followers })).status).toBe('held');
  });

  test('fails after an election that no fault explains', () => {
    const cutOff = [
      ...before,
      ...faultEvents({ cut: isolate(['m5'], { members: five }), title: 'cut m5 off' }),
      ...faultEvents({
        id: 'f2',
        title: 'kill m4',
        injectedMs: 12_000,
        healingMs: 18_000,
        cut: membersDown(['m4']),
      }),
      elected('m2', 3, 15_000),
    ].toSorted((one, other) => one.t - other.t);
    expect(judge(runOf({ members: five, events: cutOff }))).toMatchObject({
      status: 'violated',
      summary:
        'Needless election 3 s after "cut m5 off + kill m4": m2, term 3, though m1 had a quorum',
    });
  });
});

describe('faults overlap for a part of their time', () => {
  const fault = (
    name: string,
    injectedMs: number,
    healingMs: number,
    cut: Cut,
    more: Parameters<typeof faultEvents>[0] = {},
  ) => faultEvents({ id: name, title: name, injectedMs, healingMs, cut, ...more });
  const judged = (...events: JournalEvent[]) =>
    judge(runOf({ events: [...before, ...events, stillRunning(60_000)] }));

  test('passes if the leader goes on after it lacked its quorum for a moment', () => {
    const cutOff = fault('cut m3 off', 10_000, 40_000, isolate(['m3']));
    expect(
      judged(...cutOff, ...fault('pause m2', 20_000, 20_500, membersDown(['m2']))).status,
    ).toBe('held');
  });

  test.for([
    [22_000, 22_100, 'held', 'New leader at most 1.9 s after quorum returned'],
    [27_000, 27_100, 'inconclusive', 'New leader 1.9 s to 6.9 s after quorum returned'],
    [32_000, 32_100, 'violated', 'New leader at least 6.9 s after quorum returned'],
    [32_000, 29_000, 'violated', 'New leader at least 6.9 s after quorum returned'],
  ] as const)(
    'an election at %d ms, after a revert that returns the quorum and ends at %d ms, is %s',
    ([t, revertedMs, status, summary]) => {
      expect(
        judged(
          ...fault('kill m2', 10_000, 20_000, membersDown(['m2']), { revertedMs }),
          ...fault('kill m1', 15_000, 50_000, membersDown(['m1'])),
          memberState('m2', 'running', 20_100),
          elected('m3', 3, t),
          leaderSeen('m3', 3, t + 50),
        ),
      ).toMatchObject({ status, summary: expect.stringContaining(summary) });
    },
  );

  test.for([
    [14_000, 'held', 'New leader in at most 4 s'],
    [
      16_000,
      'inconclusive',
      'New leader in 3 s to 6 s (limit 4.2 s): the faults changed meanwhile',
    ],
    [18_000, 'violated', 'New leader in at least 5 s'],
  ] as const)('an election at %d ms that a second fault met is %s', ([t, status, summary]) => {
    const events = [
      ...before,
      ...fault('kill m1', 10_000, 50_000, membersDown(['m1'])),
      ...fault('kill m5', 13_000, 50_000, membersDown(['m5'])),
      elected('m3', 3, t),
      leaderSeen('m3', 3, t + 50),
    ];
    expect(judge(runOf({ events, members: five }))).toMatchObject({
      status,
      summary: expect.stringContaining(summary),
    });
  });

  test.for([
    [21_000, 'held', 'New leader in at most 1.05 s'],
    [26_000, 'inconclusive', 'New leader in 0 ms to 6.05 s'],
  ] as const)(
    'an election at %d ms, while another fault is reverted, is %s',
    ([t, status, summary]) => {
      const events = [
        ...before,
        ...fault('kill m5', 10_000, 20_000, membersDown(['m5']), { revertedMs: t + 100 }),
        ...fault('kill m1', 20_000, 50_000, membersDown(['m1'])),
        elected('m3', 3, t),
        leaderSeen('m3', 3, t + 50),
      ];
      expect(judge(runOf({ events, members: five }))).toMatchObject({
        status,
        summary: expect.stringContaining(summary),
      });
    },
  );

  test('a short pause of the leader does not start the clock of a later election', () => {
    const events = [
      ...before,
      ...fault('kill m5', 5000, 50_000, membersDown(['m5'])),
      ...fault('pause m1', 10_000, 10_500, membersDown(['m1'])),
      ...fault('kill m1', 14_000, 50_000, membersDown(['m1'])),
      elected('m3', 3, 15_300),
      leaderSeen('m3', 3, 15_350),
    ];
    expect(judge(runOf({ events, members: five })).summary).toMatch(/^New leader in 1.3 s /);
  });

  test('passes if a quorum is lost again before an election was due', () => {
    const faults = [
      ...fault('cut all', 10_000, 20_000, onlyLinks([])),
      ...fault('cut all again', 21_000, 30_000, onlyLinks([])),
    ];
    const silent = [...faults, ...noLeaderReported(three, 11_500)];
    const back = [elected('m2', 3, 31_000), leaderSeen('m2', 3, 31_100)];
    expect(judged(...silent, ...back).status).toBe('held');
    expect(judged(...silent).status).toBe('violated');
  });

  test('fails if a new leader is replaced needlessly while both are active', () => {
    const clients: Cut = { links: [['clients', 'm3']], scope: 'client', leader: 'm1', term: 2 };
    const faults = [
      ...fault('cut m3 off from clients', 9000, 40_000, clients),
      ...fault('cut m1 off', 10_000, 30_000, isolate(['m1'])),
    ];
    const moved = [elected('m2', 3, 11_000), leaderSeen('m2', 3, 11_100)];
    expect(judged(...faults, ...moved).status).toBe('held');
    expect(judged(...faults, ...moved, elected('m3', 4, 20_000))).toMatchObject({
      status: 'violated',
      summary: expect.stringMatching(/^Needless election under .*: m3, term 4/) as string,
    });
  });

  test('fails if no leader follows a lost quorum, however often faults change', () => {
    const faults = [
      ...fault('pause m2', 10_000, 20_000, membersDown(['m2'])),
      ...fault('kill m3', 12_000, 23_000, membersDown(['m3'])),
    ];
    expect(judged(...faults, ...noLeaderReported(three, 13_500))).toMatchObject({
      status: 'violated',
      summary: expect.stringMatching(/^No leader for 39.9 s .* from 20.1 s on/) as string,
    });
  });

  test('is inconclusive if a fault that may have ended early can explain that none is elected', () => {
    const lost = {
      type: 'fault.unproved',
      t: 15_000,
      fault: 'cut m2 off',
      reason: 'gone',
    } as const;
    const faults = [
      ...fault('cut m2 off', 10_000, 50_000, isolate(['m2']), { plus: [lost] }),
      ...fault('cut m1 off', 20_000, 30_000, isolate(['m1'])),
    ];
    const back = [elected('m3', 3, 31_000), leaderSeen('m3', 3, 31_100)];
    expect(judged(...faults, ...noLeaderReported(three, 21_000), ...back).status).toBe(
      'inconclusive',
    );
  });

  test('fails if no leader follows a lost quorum, even if the fault may have ended early', () => {
    const lost = { type: 'fault.unproved', t: 15_000, fault: 'cut all', reason: 'gone' } as const;
    const faults = fault('cut all', 10_000, 20_000, onlyLinks([]), { plus: [lost] });
    expect(judged(...faults, ...noLeaderReported(three, 11_500)).status).toBe('violated');
    const back = [elected('m2', 3, 21_000), leaderSeen('m2', 3, 21_100)];
    expect(judged(...faults, ...noLeaderReported(three, 15_100), ...back).status).toBe(
      'inconclusive',
    );
    expect(judged(...faults, ...noLeaderReported(three, 11_500), ...back).status).toBe(
      'inconclusive',
    );
  });
});

test.each([
  [20_900, 'held'],
  [27_000, 'violated'],
])('a voter that starts late takes the quorum away; an election at %d is %s', (t, status) => {
  const events = [
    ...before,
    ...faultEvents({ cut: isolate(['m3']), title }),
    membership('m4', 'voter', 12_000),
    ...noLeaderReported(three, 13_500),
    elected('m1', 3, t),
    leaderSeen('m1', 3, t + 100),
    memberState('m4', 'starting', 30_000),
    memberState('m4', 'running', 30_400),
  ];
  const verdict = judge(runOf({ events }));
  expect(verdict.status).toBe(status);
  expect(verdict.summary).toContain('after quorum returned');
});

test('a voter that starts under a cut returns the quorum', () => {
  const events = [
    ...before,
    membership('m4', 'voter', 9000),
    ...faultEvents({ cut: isolate(['m3']), title }),
    ...noLeaderReported(three, 11_500),
    memberState('m4', 'starting', 14_000),
    memberState('m4', 'running', 14_200),
    elected('m1', 3, 15_200),
    leaderSeen('m1', 3, 15_300),
  ];
  expect(judge(runOf({ events }))).toMatchObject({ status: 'held' });
});

test('a leader that is discarded under a cut is replaced', () => {
  const events = [
    ...before,
    ...faultEvents({ cut: { ...isolate([]), links: [['clients', 'm3']], scope: 'client' }, title }),
    memberState('m1', 'removed', 12_000),
    elected('m2', 3, 13_500),
    leaderSeen('m2', 3, 13_600),
  ];
  expect(judge(runOf({ events })).summary).toContain('New leader in 1.5 s');
});

describe('clients are cut off', () => {
  const clients = (...cutOff: readonly string[]): Cut => ({
    links: cutOff.map((member) => ['clients', member]),
    scope: 'client',
    leader: 'm1',
    term: 2,
  });

  test('passes, because Raft is not affected', () => {
    const events = [...before, ...faultEvents({ cut: clients('m1'), title })];
    expect(judge(runOf({ events }))).toMatchObject({
      status: 'held',
      summary: 'Leader unchanged: m1, term 2',
    });
  });

  test('fails after an election', () => {
    const events = [
      ...before,
      ...faultEvents({ cut: clients('m1'), title }),
      elected('m2', 3, 12_000),
    ];
    expect(judge(runOf({ events }))).toMatchObject({
      status: 'violated',
      summary: 'Needless election 2 s after "cut m1 off": m2, term 3, though m1 had a quorum',
    });
  });

  test('passes if the leader has just been removed', () => {
    const events = [
      ...before,
      membership('m1', 'out', 9800),
      ...faultEvents({ cut: clients('m3'), title }),
      elected('m2', 3, 10_400),
      leaderSeen('m2', 3, 10_500),
    ];
    expect(judge(runOf({ events })).status).toBe('held');
  });

  const unseen = [...noLeaderReported(['m2', 'm3'], 10_500), leaderSeen('m1', 2, 20_500)];

  test('passes if clients cannot ask a majority for the leader', () => {
    const events = [...before, ...faultEvents({ cut: clients('m1', 'm2'), title }), ...unseen];
    expect(judge(runOf({ events })).status).toBe('held');
  });

  test('fails if the members report no leader once they can be reached again', () => {
    const events = [
      ...before,
      ...faultEvents({ cut: clients('m1', 'm2'), title }),
      ...noLeaderReported(['m2', 'm3'], 10_500),
      stillRunning(60_000),
    ];
    expect(judge(runOf({ events }))).toMatchObject({
      status: 'violated',
      summary:
        'No leader for 39.9 s (limit 4.2 s) from 20.1 s on, although drill had not cut off or stopped a majority',
    });
  });

  test('fails if a reachable member reports no leader', () => {
    const events = [...before, ...faultEvents({ cut: clients('m1'), title }), ...unseen];
    expect(judge(runOf({ events }))).toMatchObject({
      status: 'violated',
      summary:
        'No leader for 10 s (limit 4.2 s) from 10.5 s on, although drill had not cut off or stopped a majority',
    });
  });

  test('passes if the leader is killed meanwhile and replaced', () => {
    const events = [
      ...before,
      ...faultEvents({ cut: clients('m3'), title: 'no clients', id: 'f2', healingMs: 40_000 }),
      ...faultEvents({ cut: membersDown(['m1']), injectedMs: 20_000, healingMs: 30_000 }),
      elected('m2', 3, 21_000),
      leaderSeen('m2', 3, 21_100),
    ];
    expect(judge(runOf({ events })).status).toBe('held');
  });

  test('passes if clients cannot see the new leader while other members fail', () => {
    const fault = (id: string, injectedMs: number, healingMs: number, cut: Cut) =>
      faultEvents({ id, title: id, injectedMs, healingMs, cut });
    const events = [
      elected('m1', 2, 1000),
      ...five.map((member) => view(member, 'm1', 2, 1050)),
      leaderSeen('m1', 2, 1100),
      ...fault('no clients', 9000, 60_000, clients('m4', 'm5')),
      ...['m4', 'm5'].map((member) => noAnswer(member, 9000)),
      ...fault('kill m3', 25_000, 36_000, membersDown(['m3'])),
      noAnswer('m3', 25_000),
      leaderSeen(null, 2, 25_000),
      ...fault('cut m1 off', 26_000, 28_000, isolate(['m1'], { members: five })),
      elected('m5', 3, 27_200),
      view('m2', 'm5', 3, 27_300),
      leaderSeen(null, 3, 27_300),
      view('m1', 'm5', 3, 28_200),
      view('m3', 'm5', 3, 36_200),
      leaderSeen('m5', 3, 36_200),
    ];
    expect(judge(runOf({ members: five, events })).status).toBe('held');
  });

  test('passes if clients cannot see that the leader stays while other members fail', () => {
    const events = [
      ...before,
      ...faultEvents({ cut: clients('m1', 'm2'), title: 'no clients', healingMs: 40_000 }),
      ...['m1', 'm2'].map((member) => noAnswer(member, 10_000)),
      leaderSeen(null, 2, 10_000),
      ...faultEvents({ cut: membersDown(['m3']), id: 'f2', injectedMs: 20_000, healingMs: 30_000 }),
      ...['m1', 'm2'].map((member) => view(member, 'm1', 2, 40_100)),
      leaderSeen('m1', 2, 40_100),
    ];
    expect(judge(runOf({ events })).status).toBe('held');
  });

  test('passes with a network partition, which is checked separately', () => {
    const events = [
      ...before,
      ...faultEvents({ cut: clients('m3'), title: 'no clients', id: 'f2' }),
      ...faultEvents({ cut: isolate(['m3']), title }),
    ];
    expect(judge(runOf({ events })).status).toBe('held');
  });
});

test('expects an election if drill itself stops the leader during a cut, and no other one', () => {
  const cut = faultEvents({
    cut: isolate(['m5'], { members: five }),
    title: 'cut m5 off',
    healingMs: 40_000,
  });
  const restart = [
    memberState('m1', 'stopped', 15_000),
    elected('m2', 3, 15_300),
    leaderSeen('m2', 3, 15_400),
    memberState('m1', 'starting', 16_000),
    memberState('m1', 'running', 16_200),
    view('m1', 'm2', 3, 17_000),
  ];
  const judged = (...more: JournalEvent[]) =>
    judge(runOf({ members: five, events: [...before, ...cut, ...restart, ...more] })).status;
  expect(judged()).toBe('held');
  expect(judged(elected('m3', 4, 25_000), leaderSeen('m3', 4, 25_100))).toBe('violated');
});

test.for([
  ['exit code 0: ', 14_000, 'held'],
  ['exit code 0: ', 17_000, 'violated'],
  ['exit code 2: ', 14_000, 'violated'],
] as const)(
  'a leader that ends with "%s" turned clients away at %d ms: its successor is %s',
  ([detail, goneMs, status]) => {
    const cut = faultEvents({ cut: isolate(['m5'], { members: five }), healingMs: 40_000 });
    const stop: JournalEvent[] = [
      { type: 'view', t: goneMs, member: 'm1', reachable: false, leader: null, term: 2 },
      elected('m2', 3, 15_300),
      leaderSeen('m2', 3, 15_400),
      { type: 'member.state', t: 18_000, member: 'm1', state: 'exited', detail },
      memberState('m1', 'running', 19_000),
      view('m1', 'm2', 3, 20_000),
    ];
    const { events, history } = runOf({ members: five, events: [...before, ...cut, ...stop] });
    const began = { kind: 'shared', startedMs: 0, restoredRevision: 1, state: () => [] } as const;
    expect(judge({ events, history: { ...history, began } }).status).toBe(status);
    expect(judge({ events, history }).status).toBe('violated');
  },
);

test('a member that is being stopped does not excuse a needless election, unless the leader needs it', () => {
  const judged = (...stopped: string[]) => {
    const events = [
      ...before,
      ...faultEvents({ cut: isolate(['m5'], { members: five }), healingMs: 40_000 }),
      ...stopped.map((member) => memberState(member, 'stopped', 15_000)),
      elected('m2', 3, 15_500),
      leaderSeen('m2', 3, 15_600),
      ...stopped.map((member) => memberState(member, 'running', 16_500)),
      ...stopped.map((member) => view(member, 'm2', 3, 17_000)),
    ];
    return judge(runOf({ members: five, events }));
  };
  expect(judged('m4')).toMatchObject({
    status: 'violated',
    summary: 'Needless election under "cut m1 off": m2, term 3, though m1 had a quorum',
  });
  expect(judged('m1').status).toBe('held');
  expect(judged('m3', 'm4').status).toBe('held');
});

test('a cut from clients that begins without a leader does not excuse a needless election', () => {
  const cut = isolate(['m3'], { leader: null, scope: 'client' });
  const events = [
    ...before,
    leaderSeen(null, 2, 9000),
    ...faultEvents({ cut, title: 'cut m3 from clients', healingMs: 30_000 }),
    elected('m2', 3, 10_500),
    leaderSeen('m2', 3, 10_600),
  ];
  expect(judge(runOf({ events })).status).toBe('held');
  const again = [elected('m1', 4, 20_000), leaderSeen('m1', 4, 20_100)];
  expect(judge(runOf({ events: [...events, ...again] }))).toMatchObject({
    status: 'violated',
    summary: 'Needless election under "cut m3 from clients": m1, term 4, though m2 had a quorum',
  });
});

test('counts from the injection of a fault that itself stops the leader', () => {
  const stop = faultEvents({
    cut: membersDown(['m1']),
    title: 'stop m1',
    plus: [memberState('m1', 'stopped', 9960), memberState('m1', 'starting', 20_010)],
  });
  const judged = (t: number) =>
    judge(
      runOf({ events: [...before, ...stop, elected('m2', 3, t), leaderSeen('m2', 3, t + 50)] }),
    );
  expect(judged(11_000)).toMatchObject({
    status: 'held',
    summary: 'New leader in 1.05 s (limit 4.2 s): m2, term 3',
  });
  expect(judged(15_000).status).toBe('violated');
});

test('counts from the last write of a leader that goes on leading while it shuts down', () => {
  const [injecting, ...stop] = faultEvents({
    cut: membersDown(['m1']),
    title: 'stop m1',
    injectedMs: 18_000,
  });
  const events = [...before, { ...injecting!, t: 10_000 }, memberState('m1', 'stopped', 10_000)];
  events.push(...stop, elected('m2', 3, 17_100), leaderSeen('m2', 3, 17_150));
  const judged = (...times: number[]) => {
    const operations = times.map((at) => put('k', at, { at, member: 'm3' }));
    return judge(runOf({ events, operations }));
  };
  expect(judged(17_000, 17_500)).toMatchObject({
    status: 'held',
    summary: 'New leader in at most 100 ms (limit 4.2 s): m2, term 3',
  });
  expect(judged(11_000, 17_098, 17_500).status).toBe('inconclusive');
});

test('expects an election if a fault takes the majority while a step stops a member', () => {
  const events = [
    ...before,
    memberState('m3', 'stopped', 17_400),
    ...faultEvents({ cut: isolate(['m2']), injectedMs: 19_600, healingMs: 21_600 }),
    leaderSeen(null, 2, 20_700),
    elected('m2', 3, 22_500),
    leaderSeen('m2', 3, 22_600),
    memberState('m3', 'running', 32_100),
    stillRunning(44_000),
  ];
  expect(judge(runOf({ events })).status).not.toBe('violated');
});

test('is inconclusive if a member is being stopped for as long as another one is cut off', () => {
  const events = [
    ...before,
    ...faultEvents({ cut: isolate(['m3']), title: 'cut m3 off', healingMs: 18_000 }),
    memberState('m1', 'stopped', 10_100),
    ...noLeaderReported(['m2', 'm3'], 11_000),
    memberState('m1', 'running', 18_200),
    elected('m2', 3, 19_500),
    leaderSeen('m2', 3, 19_600),
  ];
  expect(judge(runOf({ events }))).toMatchObject({ status: 'inconclusive' });
});

test('a leader that led again after a short loss of its quorum needs no election later', () => {
  const events = [
    ...before,
    ...faultEvents({ cut: onlyLinks([['m1', 'm2'], ['m2', 'm3']]), healingMs: 40_000 }), // oxfmt-ignore
    view('m3', null, 2, 11_000),
    memberState('m2', 'killed', 15_000),
    noAnswer('m2', 15_000),
    leaderSeen(null, 2, 15_000),
    memberState('m2', 'running', 15_800),
    view('m2', 'm1', 2, 15_900),
    leaderSeen('m1', 2, 15_900),
    ...faultEvents({
      id: 'f2',
      title: 'cut m2 off from its clients',
      cut: { links: [['clients', 'm2']], scope: 'client', leader: 'm1', term: 2 },
      injectedMs: 25_000,
      healingMs: 35_000,
    }),
    noAnswer('m2', 25_000),
    leaderSeen(null, 2, 25_000),
    view('m2', 'm1', 2, 35_200),
    leaderSeen('m1', 2, 35_200),
  ];
  expect(judge(runOf({ events })).status).not.toBe('violated');
});

test.each([15_000, 22_000])('an election at %d ms is not needless after a transfer', (t) => {
  const statusOf = (heir: string, ...later: JournalEvent[]) => {
    const asked: JournalEvent = {
      type: 'observation',
      t,
      name: 'transfer',
      member: heir,
      data: {},
    };
    const moved = [asked, elected('m2', 3, t + 20), leaderSeen('m2', 3, t + 100), ...later];
    const events = [...before, ...faultEvents({ cut: isolate(['m3']) }), ...moved];
    return judge(runOf({ events })).status;
  };
  expect(statusOf('m2')).toBe('held');
  expect(statusOf('m3')).toBe('violated');
  expect(statusOf('m2', elected('m1', 4, t + 1500))).toBe('violated');
});

test('judges a leader that the scenario killed, even if a fault follows', () => {
  const electedAt = (t: number) => [
    ...before,
    memberState('m1', 'killed', 2000),
    elected('m2', 3, t),
    leaderSeen('m2', 3, t + 100),
    memberState('m1', 'starting', 8000),
    view('m1', 'm2', 3, 8500),
    ...faultEvents({ cut: { ...isolate(['m3'], { leader: 'm2' }), term: 3 } }),
  ];
  expect(judge(runOf({ events: electedAt(3500) })).status).toBe('held');
  expect(judge(runOf({ events: electedAt(7000) })).status).toBe('violated');
});

describe('the leader changes while a fault begins', () => {
  const transfer = { type: 'observation', name: 'transfer', member: 'm2', data: {} } as const;
  const paused = faultEvents({ name: 'pause', cut: membersDown(['m2']) });
  const replaced = [elected('m3', 4, 11_500), leaderSeen('m3', 4, 11_600)];

  test.each([
    ['before it', [elected('m2', 3, 9900)]],
    ['by a transfer', [{ ...transfer, t: 9900 }, elected('m2', 3, 9970)]],
  ])('expects an election if the fault hits a member that was elected %s', (_, change) => {
    const events = [...before, ...paused, ...change, leaderSeen('m2', 3, 9990)];
    expect(judge(runOf({ events: [...events, ...replaced] })).status).toBe('held');
    expect(judge(runOf({ events })).status).toBe('violated');
  });
});

test.each([
  ['m1', 'inconclusive'],
  ['m4', 'violated'],
])('an election while a follower is cut off and the disk of %s hangs is %s', (target, status) => {
  const stall = faultEvents({ id: 'f2', name: 'disk-stall', injectedMs: 12_000 }).map((event) =>
    event.type === 'fault.injecting' ? { ...event, targets: [target] } : event,
  );
  const events = [
    ...before,
    ...faultEvents({ cut: isolate(['m5'], { members: five }) }),
    ...stall,
    elected('m2', 3, 13_500),
    leaderSeen('m2', 3, 13_600),
  ];
  expect(judge(runOf({ members: five, events })).status).toBe(status);
});

test('a pause that is too short to judge does not spoil the verdict on a fault', () => {
  const events = [
    ...before,
    memberState('m1', 'paused', 2000),
    memberState('m1', 'running', 2300),
    elected('m2', 3, 3500),
    view('m1', 'm2', 3, 3600),
    leaderSeen('m2', 3, 3600),
    ...faultEvents({ cut: { ...isolate(['m3'], { leader: 'm2' }), term: 3 } }),
  ];
  expect(judge(runOf({ events }))).toMatchObject({
    status: 'held',
    summary: 'Leader unchanged: m2, term 3',
  });
});

describe('a leader that restarts at once', () => {
  const crash = (t: number, term: number, tookMs: number) => [
    memberState('m1', 'killed', t),
    memberState('m1', 'starting', t + 250),
    memberState('m1', 'running', t + 700),
    elected('m1', term, t + tookMs),
    leaderSeen('m1', term, t + tookMs + 100),
    view('m1', 'm1', term, t + tookMs + 100),
  ];
  const loop = faultEvents({ name: 'crash-loop' });

  test.each([
    ['by a fault', loop],
    ['by the scenario', []],
  ])('is replaced in time after each kill %s', (_, fault) => {
    const events = [...before, ...fault, ...crash(10_000, 3, 1400), ...crash(12_700, 4, 1200)];
    expect(judge(runOf({ events }))).toMatchObject({
      status: 'held',
      summary: 'New leader in 1.4 s (limit 4.2 s): m1, term 3 (slowest of 2 faults)',
    });
  });

  test.for([
    ['2s', 'held'],
    ['500ms', 'inconclusive'],
  ] as const)('and is replaced just before the next kill: within %s is %s', ([within, status]) => {
    const restart = (t: number) => crash(t, 0, 0).slice(0, 3);
    const election = [elected('m2', 3, 11_200), leaderSeen('m2', 3, 11_220)];
    // It is not seen again before it is killed the second time.
    const back = view('m1', 'm2', 3, 11_400);
    const events = [...before, ...loop, ...restart(10_000), ...election, ...restart(11_250), back];
    expect(elects({ within }).judge(runOf({ events })).status).toBe(status);
  });

  test('is replaced too late', () => {
    const without = noLeaderReported(three, 11_500);
    const events = [...before, ...loop, ...without, ...crash(10_000, 3, 6000)];
    expect(judge(runOf({ events })).status).toBe('violated');
  });
});

test('a transfer is recorded when it has ended, and explains elections since it began', () => {
  const statusOf = (beganMs: number) => {
    const data = { beganMs };
    const asked = { type: 'observation', t: 15_400, name: 'transfer', member: 'm2', data } as const;
    const moved = [elected('m2', 3, 15_000), leaderSeen('m2', 3, 15_100), asked];
    const events = [...before, ...faultEvents({ cut: isolate(['m3']) }), ...moved];
    return judge(runOf({ events })).status;
  };
  expect(statusOf(14_980)).toBe('held');
  expect(statusOf(15_300)).toBe('violated');
});

describe('a fault that drill cannot time takes the leader away', () => {
  const replacedAt = (t: number) => [elected('m2', 3, t), leaderSeen('m2', 3, t + 100)];
  const flapping = (flapper: string): JournalEvent[] =>
    faultEvents({ name: 'flapping', title: 'flap' }).map((event) =>
      event.type === 'fault.injecting'
        ? { ...event, targets: [flapper], flaps: isolate([flapper]) }
        : event,
    );
  const stall = faultEvents({ name: 'disk-stall', title: 'stall' });

  test('a step afterwards that cannot be judged changes nothing', () => {
    const killed = three.map((member) => memberState(member, 'killed', 25_000));
    const events = [...before, ...flapping('m1'), ...replacedAt(11_150), ...killed];
    expect(judge(runOf({ events })).status).toBe('held');
  });

  test('a transfer that had its election does not hide the next one', () => {
    const data = { beganMs: 9000 };
    const asked = { type: 'observation', t: 9050, name: 'transfer', member: 'm2', data } as const;
    const later = [elected('m1', 4, 9500), leaderSeen('m1', 4, 9600), elected('m2', 5, 11_150)];
    const events = [...before, asked, elected('m2', 3, 9010), ...flapping('m1'), ...later];
    expect(judge(runOf({ events })).summary).toContain('New leader in at most 1.');
  });

  test('no election at all is inconclusive, unless the stall was short or writes went on', () => {
    const events = [...before, ...stall];
    expect(judge(runOf({ events }))).toMatchObject({
      status: 'inconclusive',
      summary: 'No write and no new leader in 10 s (limit 4.2 s) during "stall"',
    });
    expect(elects({ within: '11s' }).judge(runOf({ events })).status).toBe('not-exercised');
    const operations = [put('k', 2, { at: 15_000 })];
    expect(judge(runOf({ events, operations })).status).toBe('not-exercised');
    // Nobody can take over.
    const both = events.map((each) =>
      each.type === 'fault.injecting' ? { ...each, targets: ['m1', 'm2'] } : each,
    );
    expect(judge(runOf({ events: both })).status).toBe('not-exercised');
  });

  test('a transfer is not the election that it requires', () => {
    const data = { beganMs: 11_100 };
    const asked = { type: 'observation', t: 11_400, name: 'transfer', member: 'm2', data } as const;
    const events = [...before, ...flapping('m1'), ...replacedAt(11_150), asked];
    expect(judge(runOf({ events })).status).toBe('inconclusive');
  });

  test.each([
    ['flap', flapping('m1')],
    ['stall', stall],
  ])('%s: passes only if the election is certainly in time', (name, fault) => {
    const judged = (t: number) => judge(runOf({ events: [...before, ...fault, ...replacedAt(t)] }));
    expect(judged(11_150)).toMatchObject({
      status: 'held',
      summary: 'New leader in at most 1.2 s (limit 4.2 s): m2, term 3',
      measurements: [{ label: 'Time to elect, at most' }],
    });
    expect(judged(15_950)).toMatchObject({
      status: 'inconclusive',
      summary: `New leader 6 s after "${name}" began (limit 4.2 s), but it is unknown from when m1 could not lead`,
    });
  });

  test('is inconclusive if a flapping leader stays', () => {
    expect(judge(runOf({ events: [...before, ...flapping('m1')] })).status).toBe('inconclusive');
  });

  test('says what it did not check', () => {
    expect(judge(runOf({ events: [...before, ...flapping('m3')] }))).toMatchObject({
      status: 'not-exercised',
      summary: 'Elections cannot be checked during "flap"',
    });
    const later = { cut: isolate(['m3']), id: 'f2', injectedMs: 30_000, healingMs: 40_000 };
    const events = [...before, ...flapping('m3'), ...faultEvents(later)];
    expect(judge(runOf({ events })).summary).toMatch(/^Leader unchanged.*\. Not checked: "flap"$/);
  });

  test.each([
    [13_200, 'held', 'New leader in 1.2 s (limit 4.2 s): m2, term 3'],
    [17_000, 'violated', 'New leader in 5 s (limit 4.2 s): m2, term 3'],
  ])('counts from its exit if the fault ends etcd: %s', (electedMs, status, summary) => {
    const events = [
      ...before,
      ...faultEvents({ name: 'disk-full' }),
      memberState('m1', 'exited', 12_000),
      ...replacedAt(electedMs),
      memberState('m1', 'starting', 25_000),
      memberState('m1', 'running', 25_200),
    ];
    expect(judge(runOf({ events }))).toMatchObject({ status, summary });
  });
});

test('names the fault during which there was no leader', () => {
  const events = [
    ...before,
    ...faultEvents({ name: 'disk-stall', title: 'Stall m1 and m2' }),
    leaderSeen(null, 2, 12_000),
    ...noLeaderReported(three, 12_000),
    elected('m2', 3, 20_500),
    leaderSeen('m2', 3, 20_600),
  ];
  expect(judge(runOf({ events })).summary).toMatch(
    /^No leader for .* on, during "Stall m1 and m2"$/,
  );
});

test.each([
  [22_600, 'inconclusive'],
  [28_000, 'violated'],
])('an election at %i ms, after a slow disk took the quorum until 20 s, is %s', (t, status) => {
  const slow = faultEvents({ id: 'f2', name: 'disk-latency', injectedMs: 17_000 }).map((event) =>
    event.type === 'fault.injecting' ? { ...event, targets: ['m2'] } : event,
  );
  const events = [
    ...before,
    ...faultEvents({ cut: isolate(['m3']), healingMs: 35_000 }),
    ...slow,
    view('m3', null, 2, 11_500),
    elected('m1', 3, t),
    leaderSeen('m1', 3, t + 50),
    stillRunning(50_000),
  ];
  expect(judge(runOf({ events })).status).toBe(status);
});

test('a leader that is frozen and then killed, as by a power loss, is down once', () => {
  const events = [
    ...before,
    memberState('m1', 'paused', 10_000),
    memberState('m1', 'killed', 10_040),
    elected('m2', 3, 11_150),
    leaderSeen('m2', 3, 11_200),
    memberState('m1', 'running', 15_000),
    stillRunning(25_000),
  ];
  expect(judge(runOf({ events })).summary).toBe('New leader in 1.15 s (limit 4.2 s): m2, term 3');
});

test('a leader that is stopped and then killed must be replaced in time', () => {
  const events = [
    ...before,
    memberState('m1', 'stopped', 10_000),
    memberState('m1', 'killed', 10_500),
    elected('m2', 3, 16_000),
    leaderSeen('m2', 3, 16_050),
    stillRunning(25_000),
  ];
  expect(judge(runOf({ events })).status).toBe('violated');
});

test('an election after a natural revert beside another fault counts from that revert', () => {
  const events = [
    ...before,
    ...faultEvents({ id: 'f0', cut: membersDown(['m2']), injectedMs: 5000, healingMs: 40_000 }),
    ...faultEvents({ cut: isolate(['m1']), heal: 'natural' }),
    leaderSeen(null, 2, 12_000),
    elected('m3', 3, 26_100),
    leaderSeen('m3', 3, 26_200),
  ];
  expect(judge(runOf({ events })).summary).toMatch(
    /^New leader 6 s after quorum returned \(limit 14.3 s\)/,
  );
});

test('a fault within the backoff after a natural revert is not passed over', () => {
  const members = five;
  const events = [
    ...before,
    ...faultEvents({ id: 'f0', cut: membersDown(['m5']), injectedMs: 5000, healingMs: 40_000 }),
    ...faultEvents({ cut: isolate(['m5'], { members }), heal: 'natural', title: 'Cut' }),
    ...faultEvents({
      id: 'f2',
      title: 'Kill',
      cut: membersDown(['m1']),
      injectedMs: 21_000,
      healingMs: 28_000,
    }),
    elected('m3', 3, 27_000),
    leaderSeen('m3', 3, 27_100),
  ];
  expect(judge(runOf({ members, events }))).toMatchObject({
    status: 'inconclusive',
    summary:
      '"Kill" cannot be checked, because the effect of another fault or step was unknown then',
  });
});

test.each([
  [[{ type: 'observation', t: 9500, name: 'ended', member: 'm5', data: {} } as const], 'violated'],
  [[], 'inconclusive'],
])('a leader that is killed soon after a stop is not passed over: %#', (ended, status) => {
  const events = [
    ...before,
    memberState('m5', 'stopped', 9000),
    ...ended,
    ...faultEvents({ cut: membersDown(['m1']), healingMs: 17_000 }),
    elected('m3', 3, 16_000),
    leaderSeen('m3', 3, 16_100),
    memberState('m5', 'running', 25_000),
    stillRunning(35_000),
  ];
  expect(judge(runOf({ members: five, events })).status).toBe(status);
});

test('a follower that is down during the backoff after a natural revert needs no election', () => {
  const members = five;
  const events = [
    ...before,
    ...faultEvents({ id: 'f0', cut: membersDown(['m5']), injectedMs: 5000, healingMs: 40_000 }),
    ...faultEvents({ cut: isolate(['m5'], { members }), heal: 'natural' }),
    ...faultEvents({ id: 'f2', cut: membersDown(['m4']), injectedMs: 21_000, healingMs: 28_000 }),
  ];
  expect(judge(runOf({ members, events })).status).toBe('held');
  const needless = [...events, elected('m2', 3, 25_000), leaderSeen('m2', 3, 25_050)];
  expect(judge(runOf({ members, events: needless })).status).toBe('inconclusive');
});

test.for([
  [31_500, 'held'],
  [45_000, 'violated'],
] as const)('a majority is stopped right after a revert, and elects at %i ms', ([atMs, status]) => {
  const events = [
    ...before,
    ...faultEvents({ cut: onlyLinks([]) }),
    ...noLeaderReported(three, 12_000),
    ...['m2', 'm3'].flatMap((member) => [
      memberState(member, 'stopped', 20_150),
      noAnswer(member, 20_400),
      memberState(member, 'starting', 30_000),
      memberState(member, 'running', 30_300),
      ...noLeaderReported([member], 30_400),
    ]),
    elected('m2', 3, atMs),
    ...three.map((member) => view(member, 'm2', 3, atMs + 50)),
    leaderSeen('m2', 3, atMs + 60),
    stillRunning(60_000),
  ];
  expect(judge(runOf({ events })).status).toBe(status);
});

test('the backoff after a natural revert may cost the majority beside a fault that no phase has', () => {
  const members = five;
  const events = [
    ...before,
    ...faultEvents({
      id: 'f0',
      cut: isolate(['m5'], { members }),
      injectedMs: 5000,
      healingMs: 50_000,
    }),
    ...faultEvents({ cut: isolate(['m4'], { members }), heal: 'natural' }),
    ...faultEvents({ id: 'f2', cut: membersDown(['m2']), injectedMs: 20_500, healingMs: 29_000 }),
    ...noLeaderReported(['m1', 'm3', 'm4', 'm5'], 22_000),
    elected('m3', 3, 28_000),
    ...members.map((member) => view(member, 'm3', 3, 28_050)),
    leaderSeen('m3', 3, 28_060),
    stillRunning(60_000),
  ];
  expect(judge(runOf({ members, events })).summary).toContain('may have left no member a majority');
});

test('an election before a slow revert was verified counts from the start of the revert', () => {
  const slow = faultEvents({ cut: onlyLinks([]) }).map((event) =>
    event.type === 'fault.healed' ? { ...event, t: 21_600 } : event,
  );
  const events = [...before, ...slow, elected('m2', 3, 21_350), leaderSeen('m2', 3, 21_400)];
  expect(judge(runOf({ events })).measurements[0]).toMatchObject({
    label: 'Time to elect, at most',
    value: 1350,
  });
});

test.for([
  [21_500, 'held'],
  [35_000, 'violated'],
] as const)('all members were killed, start one by one, and elect at %i ms', ([atMs, status]) => {
  const kill = faultEvents({ name: 'kill', cut: membersDown(three) }).map((event) =>
    event.type === 'fault.healed' ? { ...event, t: atMs + 200 } : event,
  );
  const events = [
    ...before,
    ...kill,
    ...three.flatMap((member, index) => [
      memberState(member, 'running', 100),
      memberState(member, 'killed', 9990),
      memberState(member, 'starting', 20_010 + index),
      memberState(member, 'running', 20_300 + 10 * index),
    ]),
    elected('m2', 3, atMs),
    leaderSeen('m2', 3, atMs + 60),
    stillRunning(60_000),
  ];
  expect(judge(runOf({ events }))).toMatchObject({
    status,
    measurements: [{ name: 'election.time' }, { name: 'election.seen' }],
  });
});

test.for([
  ['1s', 'held', 'New leader at most 600 ms after quorum returned'],
  ['300ms', 'inconclusive', 'New leader 0 ms to 600 ms after quorum returned'],
] as const)('an election between two phases, with a limit of %s', ([within, status, summary]) => {
  const events = [
    ...before,
    ...faultEvents({ cut: isolate(['m3']) }),
    memberState('m1', 'killed', 12_000),
    noAnswer('m1', 12_050),
    memberState('m1', 'starting', 12_400),
    memberState('m1', 'running', 12_700),
    memberState('m2', 'paused', 12_750),
    memberState('m2', 'running', 13_650),
    elected('m1', 3, 14_250),
    ...['m1', 'm2'].map((member) => view(member, 'm1', 3, 14_300)),
    leaderSeen('m1', 3, 14_310),
    stillRunning(40_000),
  ];
  const verdict = elects({ within }).judge(runOf({ events }));
  expect(verdict).toMatchObject({ status, summary: expect.stringContaining(summary) });
  // After this write, the lost quorum cannot be the cause.
  const operations = [put('k', 2, { at: 13_700, tookMs: 5 })];
  expect(elects({ within }).judge(runOf({ events, operations })).summary).not.toContain('600 ms');
  // This one may be the first of the new leader.
  const late = [put('k', 2, { at: 14_240, tookMs: 5 })];
  expect(elects({ within }).judge(runOf({ events, operations: late })).status).toBe(status);
});

describe('five members with overlapping cuts', () => {
  const start = [
    elected('m1', 2, 1000),
    ...five.flatMap((member) => [memberState(member, 'running', 10), view(member, 'm1', 2, 1050)]),
    leaderSeen('m1', 2, 1100),
    stillRunning(70_000),
  ];
  const cutOff = (member: string, injectedMs: number, healingMs: number) =>
    faultEvents({
      id: member,
      title: member,
      cut: isolate([member], { members: five }),
      injectedMs,
      healingMs,
    });
  const judgedWith = (spec: Record<string, number | boolean>, ...faults: JournalEvent[][]) => {
    const events = [
      ...start,
      ...faults.flat(),
      elected('m2', 3, 17_000),
      leaderSeen('m2', 3, 17_050),
    ];
    return elects().judge(runOf({ members: five, spec, events }));
  };

  test.each([
    [true, 'violated'],
    [false, 'inconclusive'],
  ])('an election after one member has returned, with pre-vote %s: %s', (preVote, status) => {
    const spec = { electionMs: 1000, heartbeatMs: 100, preVote };
    expect(judgedWith(spec, cutOff('m5', 5000, 50_000), cutOff('m4', 10_000, 15_000)).status).toBe(
      status,
    );
  });

  test('without pre-vote, a flapping link may explain an election', () => {
    const spec = { electionMs: 1000, heartbeatMs: 100, preVote: false };
    const flapping = cutOff('m4', 10_000, 30_000).map((event) =>
      event.type === 'fault.injecting' ? { ...event, cut: undefined, flaps: event.cut } : event,
    );
    expect(judgedWith(spec, cutOff('m5', 5000, 50_000), flapping).summary).toContain(
      'Without pre-vote',
    );
  });

  test('with long timeouts, members report a lost leader for more than 5 s', () => {
    const spec = { electionMs: 5000, heartbeatMs: 500 };
    const { summary } = judgedWith(
      spec,
      cutOff('m1', 10_000, 50_000),
      cutOff('m5', 16_050, 40_000),
    );
    expect(summary).toContain('7 s');
  });
});

test.each([
  [31_600, 'held'],
  [36_000, 'inconclusive'],
])(
  'two members are cut off in turn and healed one after the other; election at %i',
  (t, status) => {
    const second = { ...isolate(['m2']), leader: 'm2', term: 3 };
    const events = [
      ...before,
      ...faultEvents({ cut: isolate(['m1']), healingMs: 30_000 }),
      elected('m2', 3, 11_500),
      leaderSeen('m2', 3, 11_600),
      ...faultEvents({ id: 'f2', cut: second, injectedMs: 20_000, healingMs: 30_700 }),
      leaderSeen(null, 3, 22_000),
      elected('m3', 4, t),
      leaderSeen('m3', 4, t + 100),
    ];
    expect(judge(runOf({ events })).status).toBe(status);
  },
);

test('an election that was under way before the fault took at least the time since', () => {
  const events = [
    ...before,
    leaderSeen(null, 2, 9000),
    ...faultEvents({ cut: { ...isolate(['m3']), leader: null } }),
    elected('m2', 3, 11_000),
    leaderSeen('m2', 3, 11_100),
  ];
  const time = judge(runOf({ events })).measurements.find(({ name }) => name === 'election.time');
  expect(time).toMatchObject({ value: 1000, label: expect.stringContaining('at least') });
});

test('the election after the removal of the leader is needed, however late its exit is seen', () => {
  const judged = (...removal: JournalEvent[]) => {
    const cut = faultEvents({ cut: isolate(['m5'], { members: five }) });
    const events = [
      ...before,
      ...cut,
      ...removal,
      elected('m2', 3, 16_200),
      leaderSeen('m2', 3, 16_300),
    ];
    return judge(runOf({ members: five, events })).status;
  };
  expect(judged()).toBe('violated');
  expect(judged(membership('m1', 'out', 15_000))).not.toBe('violated');
});

describe('an election that no cut explains', () => {
  const cut = faultEvents({ cut: isolate(['m3']), title: 'cut m3 off' });
  const later = [elected('m2', 3, 45_000), leaderSeen('m2', 3, 45_100)];
  const request = { kind: 'put', key: 'k', value: 'v' } as const;
  const stuck = notOk('unknown', request, { at: 40_000, tookMs: 3000 });
  const removal = membership('m1', 'out', 40_000);

  test.each([
    ['waited for longer than the limit', [stuck], 'inconclusive'],
    ['wrote within the limit', [put('k', 2, { at: 41_000 }), stuck], 'held'],
    [
      'got a late answer within the limit',
      [put('k', 2, { at: 40_000, tookMs: 2000 }), stuck],
      'held',
    ],
    ['began to write just before it', [put('k', 2, { at: 44_900, tookMs: 200 })], 'held'],
    ['did not write', [], 'held'],
  ])('if clients %s', (_, operations, status) => {
    const events = [...before, ...cut, removal, ...later];
    expect(judge(runOf({ events, operations })).status).toBe(status);
  });

  test('is named as unchecked under heavy loss', () => {
    const loss = faultEvents({
      id: 'f2',
      name: 'loss',
      title: 'lose',
      injectedMs: 40_000,
      healingMs: 50_000,
    }).map((event) =>
      event.type === 'fault.injecting' ? { ...event, lossy: isolate(['m1']) } : event,
    );
    const events = [...before, ...cut, ...loss, ...later];
    expect(judge(runOf({ events, operations: [stuck] }))).toMatchObject({
      status: 'held',
      summary: expect.stringMatching(/Not checked: "lose"$/) as string,
    });
  });
});

test('a transfer that its target does not win explains an election', () => {
  const events = [
    ...before,
    ...faultEvents({ cut: isolate(['m3']), title }),
    elected('m1', 4, 21_000),
    leaderSeen('m1', 4, 21_100),
    stillRunning(40_000),
  ];
  const judged = (...others: JournalEvent[]) =>
    judge(runOf({ events: [...events, ...others] })).status;
  expect(judged(transferTo('m2', 19_900))).toBe('held');
  expect(judged(transferTo('m2', 12_000))).toBe('violated');
  expect(judged(transferTo('m1', 17_500))).toBe('violated');
});

test('does not count the start of a new voter that the quorum needs as time to elect', () => {
  const events = [
    ...before,
    ...faultEvents({ name: 'kill', cut: membersDown(['m3']), title: 'kill m3', healingMs: 40_000 }),
    memberState('m3', 'killed', 10_000),
    membership('m4', 'voter', 14_000),
    leaderSeen(null, 2, 14_010),
    memberState('m4', 'starting', 18_000),
    memberState('m4', 'running', 18_300),
    elected('m1', 4, 33_000),
    leaderSeen('m1', 4, 33_100),
  ];
  expect(judge(runOf({ events }))).toMatchObject({
    status: 'inconclusive',
    summary: expect.stringContaining('the quorum needed m4, which may still have been starting'),
    measurements: [],
  });
  const started = view('m4', null, 0, 19_000);
  expect(judge(runOf({ events: [...events, started] })).status).toBe('violated');
});
