import { describe, expect, test } from 'vitest';
import { stableLeader } from '../../src/assertions/stable-leader.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import {
  elected,
  faultEvents,
  isolate,
  leaderSeen,
  load,
  membersDown,
  memberState,
  noAnswer,
  noLeaderReported,
  runOf,
  three,
  view,
} from '../fixtures/run-builder.ts';

const title = 'delay what m1 sends to m2 by 50 ms';
const answered = three.map((member) => view(member, 'm1', 2, 550));
const led = [elected('m1', 2, 500), leaderSeen('m1', 2, 600)];
const judged = (
  events: readonly JournalEvent[],
  { fault = faultEvents({ title }), before = led } = {},
) => stableLeader().judge(runOf({ events: [...answered, ...before, ...fault, ...events] }));

describe('stable-leader', () => {
  test('does not pass a run that was stopped', () => {
    expect(judged(load()).status).toBe('inconclusive');
    expect(judged(load({ endMs: 25_000 })).status).toBe('held');
  });

  test('passes without an election during the fault', () => {
    expect(judged([elected('m2', 3, 21_000)])).toMatchObject({
      status: 'held',
      summary: 'Leader unchanged during 1 fault',
      counts: { faults: 1, losses: 0 },
    });
  });

  test('rejects an election during the fault', () => {
    expect(judged([elected('m2', 3, 15_000)])).toMatchObject({
      status: 'violated',
      summary: `Leader changed at 15 s during "${title}": m2, term 3`,
      violations: [{ moments: [{ t: 15_000, member: 'm2', text: 'elected at term 3' }] }],
    });
  });

  test('is inconclusive if members report a leader whose election no log has', () => {
    expect(judged([leaderSeen('m2', 3, 15_000)])).toMatchObject({
      status: 'inconclusive',
      summary: expect.stringContaining('No log records the election of m2 at term 3') as string,
    });
    expect(judged([leaderSeen('m2', 3, 21_000)]).status).toBe('held');
  });

  test('does not speak of a change if the same member was elected again', () => {
    expect(judged([elected('m1', 3, 15_000)])).toMatchObject({
      status: 'violated',
      summary: `Leader elected again at 15 s during "${title}": m1, term 3`,
    });
  });

  test('without a fault, judges the time after the scenario took a member down', () => {
    const fault = [...load({ endMs: 30_000 }), memberState('m3', 'paused', 10_000)];
    expect(judged([elected('m2', 3, 15_000)], { fault })).toMatchObject({
      status: 'violated',
      summary: 'Leader changed at 15 s during "m3 was paused": m2, term 3',
    });
    expect(judged([elected('m2', 3, 31_000)], { fault })).toMatchObject({
      status: 'held',
      summary: 'Leader unchanged after m3 was paused',
    });
  });

  test('rejects an election during the injection', () => {
    expect(judged([elected('m2', 3, 9970)]).status).toBe('violated');
  });

  test('rejects a moment without a leader, even if no new one is elected', () => {
    expect(judged(noLeaderReported(['m2', 'm3'], 12_000))).toMatchObject({
      status: 'violated',
      summary: `Most members had no leader at 12 s during "${title}"`,
    });
  });

  test('rejects a cluster that has no leader since before the fault', () => {
    expect(judged(noLeaderReported(['m2', 'm3'], 9000))).toMatchObject({
      status: 'violated',
      summary: `Most members had no leader at 9.95 s during "${title}"`,
    });
  });

  describe('two of three members briefly do not answer', () => {
    const silent = [
      noAnswer('m1', 12_000),
      noAnswer('m2', 12_010),
      leaderSeen(null, 2, 12_010),
      view('m2', 'm1', 2, 12_110),
    ];

    test('passes if they report the same leader and term afterwards', () => {
      expect(judged([...silent, leaderSeen('m1', 2, 12_111)]).status).toBe('held');
    });

    test('is inconclusive if they report no leader or another term afterwards', () => {
      const back = [
        ...silent.slice(0, 3),
        view('m2', 'm2', 3, 12_110),
        leaderSeen('m2', 3, 12_111),
      ];
      expect(judged(back)).toMatchObject({
        status: 'inconclusive',
        summary: `No log records the election of m2 at term 3, so others may be missing too. Too few members answered for 101 ms at 12 s to tell who led during "${title}"`,
      });
      expect(judged(silent.slice(0, 3)).status).toBe('inconclusive');
    });

    test('rejects members that answer again but report no leader', () => {
      const none = [
        ...silent.slice(0, 3),
        view('m3', null, 2, 12_100),
        view('m2', null, 2, 12_110),
        leaderSeen('m1', 2, 12_300),
      ];
      expect(judged(none)).toMatchObject({
        status: 'violated',
        summary: `Most members had no leader at 12.1 s during "${title}"`,
      });
    });
  });

  test('passes if one isolated member reports no leader and another does not answer', () => {
    const events = [
      view('m3', null, 2, 11_000),
      noAnswer('m1', 12_000),
      leaderSeen(null, 2, 12_000),
      view('m1', 'm1', 2, 13_000),
      leaderSeen('m1', 2, 13_000),
    ];
    expect(judged(events).status).toBe('held');
  });

  test('is inconclusive if the leader was not observed', () => {
    expect(judged([], { before: [] })).toMatchObject({
      status: 'inconclusive',
      summary: `No leader was seen before "${title}", so a change may have been missed`,
    });
    expect(judged([], { before: [leaderSeen('m1', 2, 600)] })).toMatchObject({
      status: 'inconclusive',
      summary: 'No log records the election of m1 at term 2, so others may be missing too',
    });
  });

  test('is inconclusive if the fault was not verified, and skipped without a fault', () => {
    const unproved = faultEvents({ title, without: ['fault.proved'] });
    expect(judged([], { fault: unproved })).toMatchObject({
      status: 'inconclusive',
      summary: `"${title}" was injected but never verified`,
    });
    expect(judged([], { fault: [] })).toMatchObject({ status: 'not-exercised' });
  });

  test('rejects an election in a step in which nothing is broken', () => {
    const step = { step: 'Use the cluster', id: 'use' };
    const use: JournalEvent[] = [
      { type: 'step.started', t: 10_000, ...step },
      { type: 'step.ended', t: 20_000, ...step, outcome: 'done' },
    ];
    const during = (id: string, ...events: JournalEvent[]) =>
      stableLeader({ during: id }).judge(
        runOf({ events: [...answered, ...led, ...use, ...events] }),
      );
    expect(during('use', elected('m2', 3, 21_000))).toMatchObject({
      status: 'held',
      summary: 'Leader unchanged during 1 step',
    });
    expect(during('use', elected('m2', 3, 15_000))).toMatchObject({
      status: 'violated',
      summary: 'Leader changed at 15 s during "Use the cluster": m2, term 3',
    });
    const killed = (member: string) =>
      during('use', memberState(member, 'killed', 19_900), elected('m2', 3, 21_000));
    expect(killed('m1').summary).toBe('Leader changed at 21 s after "Use the cluster": m2, term 3');
    expect(killed('m3').status).toBe('held');
    const expelled = (member: string) =>
      during(
        'use',
        { type: 'membership', t: 19_999, member, standing: 'out' },
        elected('m2', 3, 21_000),
      );
    expect([expelled('m1').status, expelled('m3').status]).toEqual(['violated', 'held']);
    const followers = ['m2', 'm3'].map((member) => memberState(member, 'killed', 19_900));
    expect(during('use', ...followers, elected('m3', 3, 24_000)).status).toBe('violated');
    expect(
      during('use', ...followers, leaderSeen(null, 2, 20_100), ...load({ endMs: 30_000 })).status,
    ).not.toBe('held');
    expect(during('hold').status).toBe('inconclusive');
  });
});

test('members that were paused do not vouch for a leader that has stepped down', () => {
  const paused = [noAnswer('m2', 10_100), noAnswer('m3', 10_100), leaderSeen(null, 2, 10_100)];
  const thawed = [
    view('m2', 'm1', 2, 20_100),
    view('m3', 'm1', 2, 20_100),
    leaderSeen('m1', 2, 20_100),
  ];
  expect(judged([...paused, ...thawed]).status).toBe('held');
  expect(judged([...paused, view('m1', null, 2, 11_500), ...thawed]).status).toBe('violated');
});

test.each([
  ['m1', 'violated'],
  ['m3', 'held'],
])('an election just after a short kill of %s: %s', (killed, status) => {
  const fault = faultEvents({ name: 'kill', cut: membersDown([killed]), healingMs: 10_600 });
  expect(judged([elected('m2', 3, 11_500)], { fault }).status).toBe(status);
});

describe('after a step', () => {
  const step = { step: 'Use', id: 'use' };
  const statusWith = (...events: JournalEvent[]) =>
    stableLeader({ during: 'use' }).judge(
      runOf({
        events: [
          ...answered,
          ...led,
          { type: 'step.started', t: 10_000, ...step },
          { type: 'step.ended', t: 20_000, ...step, outcome: 'done' },
          ...events,
          elected('m2', 3, 23_000),
        ],
      }),
    ).status;
  const blip = (members: string[], t: number) =>
    members.flatMap((member) => [
      memberState(member, 'paused', t),
      memberState(member, 'running', t + 200),
    ]);
  const cut = (member: string, injectedMs: number) =>
    faultEvents({ cut: isolate([member]), injectedMs, healingMs: 22_500 });
  const transfer = {
    type: 'observation',
    t: 22_990,
    name: 'transfer',
    member: 'm2',
    data: {},
  } as const;

  test.each<[string, JournalEvent[]]>([
    ['froze the followers at its end', blip(['m2', 'm3'], 19_500)],
    [
      'froze a follower while the other was cut off',
      [...cut('m2', 5000), memberState('m3', 'paused', 19_900)],
    ],
    ['cut off the leader at its end', cut('m1', 19_900)],
    [
      'killed the leader, whatever follows',
      [memberState('m1', 'killed', 19_900), memberState('m3', 'killed', 20_100)],
    ],
  ])('that %s, an election counts', (_, events) => {
    expect(statusWith(...events)).toBe('violated');
  });

  test.each<[string, JournalEvent[]]>([
    ['long after a short loss of the quorum', blip(['m2', 'm3'], 10_500)],
    [
      'under a later fault',
      [...blip(['m1'], 19_500), ...faultEvents({ injectedMs: 20_500, healingMs: 25_000 })],
    ],
    ['that the scenario asked for', [...blip(['m2', 'm3'], 19_500), transfer]],
    ['that a later kill caused', [...blip(['m1'], 19_500), memberState('m1', 'killed', 21_000)]],
  ])('an election %s does not count', (_, events) => {
    expect(statusWith(...events)).toBe('held');
  });
});

test.each([
  [1, 'held'],
  [5, 'inconclusive'],
])('a transfer 8 s after a fault with %i cycles of 2 s began: %s', (cycles, status) => {
  const fault = faultEvents({ name: 'flapping' }).map((event) =>
    event.type === 'fault.injecting'
      ? { ...event, parameters: { on: 1000, off: 1000, cycles } }
      : event,
  );
  const data = { beganMs: 17_900 };
  const asked = { type: 'observation', t: 18_100, name: 'transfer', member: 'm2', data } as const;
  expect(judged([elected('m2', 3, 18_000), asked], { fault }).status).toBe(status);
});

test('a leader that resigns counts, even if its followers notice only after the fault', () => {
  expect(judged([view('m1', null, 2, 12_000)]).summary).toMatch(
    /^m1 gave up its leadership at 12 s/,
  );
  expect(judged([view('m2', null, 2, 12_000)]).status).toBe('held');
  expect(judged([view('m1', null, 2, 25_000)]).status).toBe('held');
});

test.each([
  ['disk-stall', 'violated'],
  ['delay', 'held'],
])('an election follows the revert of a short %s of the leader: %s', (name, status) => {
  const fault = faultEvents({ name, healingMs: 11_000 });
  expect(judged([elected('m2', 3, 11_150)], { fault }).status).toBe(status);
});

describe('a transfer that the scenario asks for during a fault', () => {
  const transfer: JournalEvent[] = [
    { type: 'observation', t: 15_100, name: 'transfer', member: 'm2', data: { beganMs: 14_900 } },
    elected('m2', 3, 15_000),
    leaderSeen('m2', 3, 15_100),
  ];

  test('is inconclusive, with its moment without a leader', () => {
    expect(judged(transfer)).toMatchObject({
      status: 'inconclusive',
      summary: `Leader changed at 15 s during "${title}": m2, term 3, but the scenario asked for a transfer`,
    });
    for (const t of [14_950, 15_050])
      expect(judged([...transfer, ...noLeaderReported(['m1', 'm3'], t)]).status).toBe(
        'inconclusive',
      );
  });

  test('excuses no other loss of the leader', () => {
    expect(judged([...transfer, elected('m2', 4, 16_500)]).status).toBe('violated');
    expect(judged([...transfer, ...noLeaderReported(['m1', 'm3'], 14_000)]).status).toBe(
      'violated',
    );
  });
});

test.for([
  [1000, 3000, false, 'inconclusive'],
  [1000, 3000, true, 'violated'],
  [1000, 9000, false, 'violated'],
  [3000, 3000, false, 'violated'],
] as const)(
  'a cut of %i ms lasts 5 s; election timeout %i ms, pre-vote %s: %s',
  ([on, electionMs, preVote, status]) => {
    const fault = faultEvents({ name: 'flapping' }).map((event) =>
      event.type === 'fault.injecting' ? { ...event, parameters: { on, off: 1000 } } : event,
    );
    const events = [...answered, ...led, ...fault, elected('m2', 3, 15_000)];
    const spec = { electionMs, heartbeatMs: 100, preVote };
    expect(stableLeader().judge(runOf({ spec, events })).status).toBe(status);
  },
);
