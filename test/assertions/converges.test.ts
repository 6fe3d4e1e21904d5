import { expect, test } from 'vitest';
import { converges } from '../../src/assertions/converges.ts';
import { excuse } from '../../src/assertions/time/excuses.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import {
  faultEvents,
  finalState,
  isolate,
  load,
  membersDown,
  membership,
  memberState,
  notOk,
  put,
  runOf,
  three,
  view,
} from '../fixtures/run-builder.ts';

const judge = converges().judge;
const same = { revision: 5120, hash: 37, compactRevision: 0, term: 3, leader: 'm2', healthy: true };

test('passes if all members have the same revision and hash', () => {
  const events = [
    finalState('m1', { ...same, revision: 9 }, 20_000),
    ...three.map((member) => finalState(member, same)),
  ];
  expect(judge(runOf({ events }))).toMatchObject({
    status: 'held',
    summary: 'All members agree at revision 5120',
    counts: { members: 3, finalStates: 3 },
  });
});

test('fails if the cluster accepts no writes at the end, unless something is left broken', () => {
  const events = load({ endMs: 25_000 });
  const request = { kind: 'put', key: 'final', value: '1' } as const;
  const operations = [
    put('k', 1, { at: 10_000 }),
    notOk('unknown', request, { at: 10_100, tookMs: 5000 }),
    notOk('unknown', request, { at: 44_000, tookMs: 1000 }),
  ];
  expect(judge(runOf({ events, operations }))).toMatchObject({
    status: 'violated',
    summary: expect.stringContaining('The cluster accepted no writes at the end') as string,
  });
  const left = faultEvents({ without: ['fault.healed'] });
  const brokeOff: JournalEvent[] = [
    { type: 'step.started', t: 10_000, step: 'Fill the database' },
    { type: 'step.ended', t: 12_000, step: 'Fill the database', outcome: 'failed' },
  ];
  for (const more of [left, brokeOff])
    expect(judge(runOf({ events: [...events, ...more], operations })).status).toBe('inconclusive');
});

test('ignores a removed member', () => {
  const events = [
    finalState('m1', same),
    finalState('m2', same),
    membership('m3', 'out', 8900),
    memberState('m3', 'removed', 9000),
  ];
  expect(judge(runOf({ events })).status).toBe('held');
});

test('ignores a removed member that the revert of a fault starts again', () => {
  const events = [
    memberState('m3', 'killed', 5000),
    membership('m3', 'out', 6000),
    memberState('m3', 'starting', 9000),
    memberState('m3', 'exited', 9100),
    finalState('m1', same),
    finalState('m2', same),
  ];
  expect(judge(runOf({ events })).status).toBe('held');
});

test('ignores a learner until it is promoted', () => {
  const finals = three.map((member) => finalState(member, same));
  const learner = membership('m4', 'learner', 9000);
  expect(judge(runOf({ events: [...finals, learner] }))).toMatchObject({
    status: 'held',
    summary: 'All other members agree at revision 5120. Not compared: m4 (learner)',
  });
  const promoted = membership('m4', 'voter', 9500);
  expect(judge(runOf({ events: [...finals, learner, promoted] }))).toMatchObject({
    status: 'inconclusive',
    summary: 'The final state of m4 was not recorded',
  });
});

test('needs no data of a member of an external cluster that has never started', () => {
  const finals = three.map((member) => finalState(member, same));
  const run = runOf({ events: [membership('8e9e', 'voter', 0), ...finals] });
  const began = { kind: 'shared', startedMs: 0, restoredRevision: 1, state: () => [] } as const;
  expect(judge({ ...run, history: { ...run.history, began } })).toMatchObject({
    status: 'held',
    summary: 'All other members agree at revision 5120. Not compared: 8e9e (never started)',
    counts: { members: 3 },
  });
});

test('fails if revisions differ', () => {
  const events = [
    finalState('m1', same),
    finalState('m2', same),
    finalState('m3', { ...same, revision: 5090, hash: 4 }),
  ];
  expect(judge(runOf({ events }))).toMatchObject({
    status: 'violated',
    summary: 'Members disagree: m1 and m2 at revision 5120, m3 at revision 5090',
  });
});

test('cannot tell whether members agree if the machine stalls while they are read', () => {
  const judged = (lastedMs: number, last: object) => {
    const finals = three.map((member) =>
      finalState(member, { ...same, ...(member === 'm3' && last) }),
    );
    const stall: JournalEvent = { type: 'stall', t: 29_900, where: 'drill', lastedMs };
    const run = runOf({ events: [...finals, stall] });
    return excuse(run, judge(run)).status;
  };
  for (const last of [{ healthy: false }, { revision: 5119, hash: 4 }]) {
    expect(judged(6000, last)).toBe('inconclusive');
    expect(judged(300, last)).toBe('violated');
  }
  expect(judged(6000, { hash: 4 })).toBe('violated');
});

test('fails if hashes differ', () => {
  const events = [
    finalState('m1', same),
    finalState('m2', same),
    finalState('m3', { ...same, hash: 4 }),
  ];
  expect(judge(runOf({ events }))).toMatchObject({
    status: 'violated',
    summary: 'Members disagree: m1 and m2 with hash 37, m3 with hash 4',
  });
});

test.each([
  [{ leases: ['7', '8'] }, { leases: ['7'] }, 'leases: m1 and m2 have 8, m3 does not'],
  [{ alarms: [] }, { alarms: ['NOSPACE of 1f'] }, 'alarms: m3 has NOSPACE of 1f, m1 and m2 do not'],
  [{ members: ['m1 1f'] }, { members: ['m1 2f'] }, 'members: m1 and m2 have m1 1f, m3 has m1 2f'],
  [{ users: ['root'] }, { users: [] }, 'users: m1 and m2 have root, m3 does not'],
])('fails if lists differ: %j and %j', (most, other, summary) => {
  const finals = (last: object) => [
    finalState('m1', { ...same, ...most }),
    finalState('m2', { ...same, ...most }),
    finalState('m3', { ...same, ...last }),
  ];
  expect(judge(runOf({ events: finals(other) }))).toMatchObject({
    status: 'violated',
    summary: `Members disagree on ${summary}`,
  });
  expect(judge(runOf({ events: finals(most) })).status).toBe('held');
});

test('cannot compare the data of a member that was added with another version', () => {
  const joined = (version: string): JournalEvent[] => [
    { ...membership('m4', 'voter', 9000), version } as JournalEvent,
    ...three.map((member) => finalState(member, same)),
    finalState('m4', { ...same, hash: 4 }),
  ];
  expect(judge(runOf({ events: joined('3.6.16') }))).toMatchObject({
    status: 'inconclusive',
    summary: 'Hashes cannot be compared: the members run etcd 3.7.3 and 3.6.16',
  });
  expect(judge(runOf({ events: joined('3.7.3') })).status).toBe('violated');
});

test('ignores what a learner or a removed member lists', () => {
  const odd = { ...same, leases: ['9'] };
  const events = [
    ...three.map((member) => finalState(member, { ...same, leases: [] })),
    finalState('m4', odd),
    membership('m4', 'learner', 9000),
    finalState('m5', odd),
    membership('m5', 'out', 9000),
  ];
  expect(judge(runOf({ events })).status).toBe('held');
});

test('is skipped if there is only one member, unless it is down', () => {
  const judgeOne = (event: JournalEvent) => judge(runOf({ members: ['m1'], events: [event] }));
  expect(judgeOne(finalState('m1', same))).toMatchObject({
    status: 'not-exercised',
    summary: 'The cluster has only one member',
  });
  expect(judgeOne(memberState('m1', 'killed', 9000)).status).toBe('violated');
});

test('fails if a member stays down', () => {
  const events = [
    finalState('m1', same),
    finalState('m2', same),
    memberState('m3', 'killed', 9000),
  ];
  expect(judge(runOf({ events }))).toMatchObject({
    status: 'violated',
    summary: 'm3 was down at the end (killed)',
  });
});

/** The scenario stops m3 at 10 s, and only the teardown reverts that. */
const judgeWithoutM3 = (...more: JournalEvent[]) => {
  const stop = faultEvents({ name: 'stop', cut: membersDown(['m3']), healingMs: 31_000 });
  const events = [...load({ endMs: 25_000 }), ...stop, memberState('m3', 'stopped', 9990)];
  return judge(runOf({ events: [...events, finalState('m1', same), ...more] }));
};

test('compares the members that run, and names the one that the scenario left down', () => {
  expect(judgeWithoutM3(finalState('m2', same))).toMatchObject({
    status: 'held',
    summary:
      'All other members agree at revision 5120. Not compared: m3 (left down by the scenario)',
    counts: { members: 2, finalStates: 2 },
  });
  expect(judgeWithoutM3(finalState('m2', { ...same, hash: 4 })).status).toBe('violated');
});

test('fails if a member crashed, although the scenario left one down', () => {
  expect(judgeWithoutM3(memberState('m2', 'exited', 12_000)).status).toBe('violated');
  const crashedInstead = [finalState('m2', same), memberState('m3', 'exited', 9995)];
  expect(judgeWithoutM3(...crashedInstead).status).toBe('violated');
});

test('fails if the scenario waited in vain for the member that it left down', () => {
  const verdict = judgeWithoutM3(
    finalState('m2', same),
    { type: 'step.started', t: 15_000, step: 'Recover' },
    { type: 'step.ended', t: 20_000, step: 'Recover', outcome: 'failed', exitCode: 1 },
  );
  expect(verdict.status).toBe('violated');
});

test('is inconclusive if the run was stopped while a member was down', () => {
  const events = [...load(), memberState('m3', 'stopped', 5000)];
  const verdict = judge(runOf({ events }));
  expect(verdict.status).toBe('inconclusive');
  expect(verdict.summary).toMatch(/^m3 was down when the run was stopped \(stopped\)/);
});

test('fails if a member only restarts during the teardown', () => {
  const events = [
    finalState('m1', same),
    finalState('m2', same),
    finalState('m3', { error: 'no connection' }),
    memberState('m3', 'killed', 9000),
    memberState('m3', 'running', 31_000),
  ];
  expect(judge(runOf({ events }))).toMatchObject({
    status: 'violated',
    summary: 'm3 was down at the end (killed)',
  });
});

test('fails if a member is unhealthy', () => {
  const events = [
    finalState('m1', same),
    finalState('m2', same),
    finalState('m3', { ...same, healthy: false }),
  ];
  expect(judge(runOf({ events }))).toMatchObject({
    status: 'violated',
    summary: 'm3 was unhealthy at the end',
  });
});

test('is inconclusive if the state of a member could not be read', () => {
  const events = [finalState('m1', same), finalState('m2', { error: 'no answer within 3 s' })];
  expect(judge(runOf({ events }))).toMatchObject({
    status: 'inconclusive',
    summary:
      'The final state of m2 could not be read: no answer within 3 s. The final state of m3 was not recorded',
  });
});

test('names the fault that keeps a member from being read', () => {
  const unread = three.map((member) => finalState(member, { error: 'no answer' }));
  const summaryWith = (without: 'fault.healed'[]) =>
    judge(runOf({ events: [...faultEvents({ without }), ...unread] }));
  const named = { summary: expect.stringContaining('was still active. Revert it') as string };
  expect(summaryWith(['fault.healed'])).toMatchObject(named);
  expect(summaryWith([])).not.toMatchObject(named);
});

test('is inconclusive if members are compacted at different revisions', () => {
  const events = [
    finalState('m1', same),
    finalState('m2', same),
    finalState('m3', { ...same, hash: 4, compactRevision: 100 }),
  ];
  expect(judge(runOf({ events }))).toMatchObject({
    status: 'inconclusive',
    summary: 'Hashes cannot be compared: the members are compacted at different revisions',
  });
  const apart = events.with(1, finalState('m2', { ...same, hash: 5 }));
  expect(judge(runOf({ events: apart }))).toMatchObject({
    status: 'violated',
    summary: 'Members disagree: m1 with hash 37, m2 with hash 5',
  });
});

test('is inconclusive if the data was not hashed, or by different versions', () => {
  const { hash: _, ...unhashed } = same;
  const events = three.map((member) => finalState(member, unhashed));
  expect(judge(runOf({ events }))).toMatchObject({
    status: 'inconclusive',
    summary: 'The data of m1, m2 and m3 was not compared: there is no hash of it',
  });
  const upgraded: JournalEvent = {
    type: 'observation',
    t: 9000,
    name: 'version',
    member: 'm3',
    data: { from: '3.7.3', to: '3.8.0' },
  };
  const differ = three.map((member) =>
    finalState(member, { ...same, ...(member === 'm3' && { hash: 4 }) }),
  );
  expect(judge(runOf({ events: [...differ, upgraded] }))).toMatchObject({
    status: 'inconclusive',
    summary: expect.stringMatching(
      /^Hashes cannot be compared: the members run etcd .* and 3.8.0$/,
    ),
  });
});

test('is inconclusive without members', () => {
  expect(judge(runOf({ members: [] }))).toMatchObject({
    status: 'inconclusive',
    summary: 'No final state was recorded',
  });
});

test('is inconclusive if the state of an added member was not recorded', () => {
  const events = [
    ...three.map((name) => finalState(name, same)),
    memberState('m4', 'starting', 5000),
  ];
  expect(judge(runOf({ events }))).toMatchObject({
    status: 'inconclusive',
    summary: 'The final state of m4 was not recorded',
    counts: { members: 4, finalStates: 3 },
  });
});

test('fails if an added member stays down', () => {
  const events = [
    ...three.map((name) => finalState(name, same)),
    memberState('m4', 'starting', 5000),
    {
      ...memberState('m4', 'exited', 6000),
      detail: 'exit code 2: {"level":"panic","msg":"tocommit(5) is out of range [lastIndex(3)]"}',
    },
  ];
  expect(judge(runOf({ events }))).toMatchObject({
    status: 'violated',
    summary: 'm4 was down at the end (exited: tocommit(5) is out of range [lastIndex(3)])',
  });
});

const failedStep = (exitCode: number): JournalEvent[] => [
  { type: 'step.started', t: 9000, step: 'Break m1' },
  { type: 'step.ended', t: 21_000, step: 'Break m1', outcome: 'failed', exitCode },
];
const stall: JournalEvent = { type: 'stall', t: 20_000, lastedMs: 7000, where: 'drill' };
const laterStep: JournalEvent[] = [
  { type: 'step.started', t: 22_000, step: 'Go on' },
  { type: 'step.ended', t: 23_000, step: 'Go on', outcome: 'done' },
];

test.each([
  ['Docker failed', 'disk-full', 'exited', 'inconclusive', failedStep(3)],
  ['Docker failed', 'kill', 'killed', 'inconclusive', failedStep(3)],
  ['the machine stalled', 'bit-flip', 'exited', 'inconclusive', [...failedStep(1), stall]],
  ['Docker failed', 'partition', 'exited', 'violated', failedStep(3)],
  ['etcd did not recover', 'disk-full', 'exited', 'violated', failedStep(1)],
  ['the drill went on', 'kill', 'killed', 'violated', [...failedStep(3), ...laterStep]],
] as const)('if %s after %s, a member that is %s is %s', (_, name, state, status, steps) => {
  const events = [
    ...load({ endMs: 25_000 }),
    ...faultEvents({ name }),
    ...steps,
    memberState('m1', state, 12_000),
    finalState('m2', same),
    finalState('m3', same),
  ];
  expect(judge(runOf({ events })).status).toBe(status);
});

test.each([
  [2, 'inconclusive'],
  [1, 'violated'],
])(
  'a member is still killed after an error with exit code %d outside of steps: %s',
  (exitCode, status) => {
    const events: JournalEvent[] = [
      memberState('m3', 'killed', 9000),
      { type: 'observation', t: 12_000, name: 'broken-off', data: { exitCode } },
      ...load({ endMs: 14_000 }),
      ...['m1', 'm2'].map((member) => finalState(member, { revision: 5, hash: 1 })),
    ];
    expect(converges().judge(runOf({ events })).status).toBe(status);
  },
);

test('fails if the containers of a member are gone, but it is still in the cluster', () => {
  const events = [
    finalState('m1', same),
    finalState('m2', same),
    memberState('m3', 'removed', 9000),
  ];
  expect(judge(runOf({ events }))).toMatchObject({
    status: 'violated',
    summary: 'm3 was down at the end (removed)',
  });
});

test.each([
  ['m4 4f http://m4:2380', 'inconclusive'],
  ['m4 4f http://m4:2380 learner', 'held'],
])('if etcd also lists `%s`, which drill does not know, the check is %s', (added, status) => {
  const members = ['m1 1f', 'm2 2f', 'm3 3f', added];
  const events = three.map((member) => finalState(member, { ...same, members }));
  expect(judge(runOf({ events })).status).toBe(status);
});

test.for([
  ['exit code 0: ', 'inconclusive', 'somebody else had stopped it'],
  ['exit code 2: panic: x', 'violated', 'was down at the end'],
] as const)(
  'a member of an external cluster that stays down after "%s" is %s',
  ([detail, status, why]) => {
    const { events, history } = runOf({
      events: [
        { type: 'member.state', t: 5000, member: 'm3', state: 'exited', detail },
        ...['m1', 'm2'].map((member) => finalState(member, same)),
      ],
    });
    const began = { kind: 'shared', startedMs: 0, restoredRevision: 1, state: () => [] } as const;
    expect(judge({ events, history: { ...history, began } })).toMatchObject({
      status,
      summary: expect.stringContaining(why) as string,
    });
    expect(judge({ events, history }).status).toBe('violated');
  },
);

const peerless = three.map((member) => memberState(member, 'killed', 1500));

test.each([
  ['exited', [], 'violated'],
  ['exited', peerless, 'held'],
  ['exited', faultEvents({ injectedMs: 1100, cut: isolate(['m4']) }), 'held'],
  ['exited', faultEvents({ injectedMs: 1100, name: 'clock-skew' }), 'violated'],
  ['exited', [view('m4', 'm2', 3, 1400), ...peerless], 'violated'],
  ['killed', [], 'held'],
] as const)('a learner that is %s at the end: %#', (state, before, status) => {
  const events = [
    membership('m4', 'learner', 1000),
    memberState('m4', 'running', 1200),
    ...before,
    memberState('m4', state, 5000),
    ...three.flatMap((member) => [memberState(member, 'running', 6000), finalState(member, same)]),
  ];
  expect(judge(runOf({ events })).status).toBe(status);
});

test('says that it did not compare a learner that somebody added meanwhile', () => {
  const summaryWith = (members: string[]) =>
    judge(runOf({ events: three.map((name) => finalState(name, { ...same, members })) })).summary;
  expect(summaryWith(three)).toBe('All members agree at revision 5120');
  expect(summaryWith([...three, 'm4 4f learner'])).toContain('Not compared: members that drill');
});
