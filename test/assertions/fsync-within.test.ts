import { describe, expect, test } from 'vitest';
import { fsyncWithin } from '../../src/assertions/fsync-within.ts';
import { excuse } from '../../src/assertions/time/excuses.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import {
  faultEvents,
  five,
  isolate,
  leaderSeen,
  membership,
  memberState,
  runOf,
} from '../fixtures/run-builder.ts';
import { bucket, syncSample as sample } from '../fixtures/sync-sample.ts';

/**
 * Samples around a fault on `targets` from 10 s to 20 s, during which the `slow` members sync
 * slowly.
 */
const events = (
  targets: string[],
  slow: string[],
  members = ['m1', 'm2', 'm3'],
): JournalEvent[] => [
  ...faultEvents({ title: 'slow', injectedMs: 10_000, healingMs: 20_000 }).map((event) =>
    event.type === 'fault.injecting' ? { ...event, targets } : event,
  ),
  ...members.flatMap((member) => [
    sample(member, 1000, 0, 0),
    sample(member, 9000, 1000, 0),
    sample(member, 11_000, 1000, 0),
    sample(member, 19_000, 1000, slow.includes(member) ? 100 : 0),
    // After the fault, so it must not count.
    sample(member, 30_000, 9000, 900),
    ...(slow.includes(member) ? [] : [sample(member, 18_900, 2000, 0), sample(member, 19_001, 2000, 0)]), // oxfmt-ignore
  ]),
];

const judge = (of: 'quorum' | 'targets', recorded: JournalEvent[]) =>
  fsyncWithin({ p99: '100ms', of }).judge(runOf({ events: recorded }));

describe('quorum', () => {
  test('passes if one of three members is slow', () => {
    const verdict = judge('quorum', events(['m1'], ['m1']));
    expect(verdict).toMatchObject({
      status: 'held',
      summary: 'WAL sync p99 at most 4 ms (limit 100 ms), slowest in the quorum: m3',
    });
    expect(verdict.measurements).toContainEqual({
      name: 'fsync.p99.m1',
      label: 'WAL sync p99 of m1 under the fault',
      value: 254.72,
      unit: 'ms',
    });
  });

  test('does not count a learner', () => {
    const learner = membership('m2', 'learner', 500);
    const slow = [...events(['m1'], ['m2']), learner];
    expect(judge('quorum', slow).status).toBe('held');
    // Two of the two voters are needed.
    expect(judge('quorum', [...events(['m1'], ['m1']), learner]).status).toBe('violated');
  });

  test('fails if two of three members are slow', () => {
    expect(judge('quorum', events(['m1', 'm2'], ['m1', 'm2']))).toMatchObject({
      status: 'violated',
      summary: 'WAL sync p99 over 128 ms (limit 100 ms), slowest in the quorum: m1',
    });
  });
});

test('targets: fails if a target is slow, and ignores other members', () => {
  expect(judge('targets', events(['m1'], ['m1'])).status).toBe('violated');
  expect(judge('targets', events(['m2'], ['m1'])).status).toBe('held');
});

test('counts a sync that hangs during the whole fault once it ends, but no later sync', () => {
  const stalled = [
    ...faultEvents({ title: 'stall', injectedMs: 10_000, healingMs: 20_000 }).map((event) =>
      event.type === 'fault.injecting' ? { ...event, targets: ['m1'] } : event,
    ),
    sample('m1', 9000, 1000, 0),
    sample('m1', 11_000, 1000, 0),
    sample('m1', 19_000, 1000, 0),
  ];
  expect(judge('targets', stalled)).toMatchObject({
    status: 'inconclusive',
    summary: 'Too few members reported WAL syncs during "stall"',
  });
  // Reported 100 ms after the fault, but longer than that, so it started during the fault.
  expect(judge('targets', [...stalled, sample('m1', 20_100, 1000, 1)])).toMatchObject({
    status: 'violated',
    summary: 'WAL sync p99 over 128 ms (limit 100 ms), m1',
    counts: { syncs: 1 },
  });
  expect(judge('targets', [...stalled, sample('m1', 20_200, 1500, 1)])).toMatchObject({
    status: 'inconclusive',
  });
});

test('a stall of the machine excuses only slow syncs near it', () => {
  const judged = (stalledMs: number) => {
    const stall: JournalEvent = { type: 'stall', t: stalledMs, where: 'drill', lastedMs: 200 };
    const run = runOf({
      events: [
        ...faultEvents({ title: 'slow', injectedMs: 10_000, healingMs: 20_000 }),
        sample('m1', 11_000, 1000, 0),
        sample('m1', 12_000, 2000, 0),
        sample('m1', 13_000, 2000, 100),
        sample('m1', 19_000, 2500, 100),
        stall,
      ],
    });
    return excuse(run, fsyncWithin({ p99: '100ms', of: 'targets' }).judge(run)).status;
  };
  expect(judged(12_800)).toBe('inconclusive');
  expect(judged(11_800)).toBe('violated');
});

test('is inconclusive above the last bucket of the histogram, unless the limit is below it', () => {
  const values = { [bucket('8.192')]: 90, [bucket('+Inf')]: 100 };
  const recorded: JournalEvent[] = [
    ...faultEvents({ title: 'slow' }),
    { type: 'metrics', t: 11_000, member: 'm1', values: {} },
    { type: 'metrics', t: 19_000, member: 'm1', values },
  ];
  const judged = (p99: string) =>
    fsyncWithin({ p99, of: 'targets' }).judge(runOf({ events: recorded }));
  expect(judged('10s')).toMatchObject({
    status: 'inconclusive',
    summary:
      'WAL sync p99 of m1 over 8.19 s during "slow": etcd does not measure how much, so the limit of 10 s cannot be checked',
  });
  expect(judged('8s').status).toBe('violated');
});

test('is inconclusive if the members reported no syncs', () => {
  expect(judge('quorum', faultEvents({ title: 'slow' }))).toMatchObject({
    status: 'inconclusive',
    summary: 'Too few members reported WAL syncs during "slow"',
  });
});

test('is skipped without a fault', () => {
  expect(judge('quorum', [])).toMatchObject({ status: 'not-exercised' });
});

test('a member without syncs is not part of the quorum, however a stall came', () => {
  const stall: JournalEvent = { type: 'stall', t: 10_500, where: 'drill', lastedMs: 200 };
  const two = events(['m1'], ['m1']).filter(
    (event) => !('member' in event && event.member === 'm3'),
  );
  const run = runOf({ events: [...two, memberState('m3', 'killed', 500), stall] });
  const verdict = fsyncWithin({ p99: '100ms', of: 'quorum' }).judge(run);
  expect(excuse(run, verdict).status).toBe('violated');
});

test('a learner counts among the targets, but not for the quorum', () => {
  const recorded = [membership('m3', 'learner', 500), ...events(['m2', 'm3'], ['m3'])];
  expect(judge('targets', recorded).status).toBe('violated');
  expect(judge('quorum', recorded).status).toBe('held');
});

test.for([
  ['128ms', 'violated', 'over 128 ms'],
  ['129ms', 'inconclusive', 'between 128 and 256 ms'],
  ['255ms', 'inconclusive', 'between 128 and 256 ms'],
  ['256ms', 'held', 'at most 256 ms'],
] as const)('a limit of %s is %s for a p99 %s', ([p99, status, text]) => {
  const run = runOf({ events: events(['m1'], ['m1']) });
  const verdict = fsyncWithin({ p99, of: 'targets' }).judge(run);
  expect(verdict.status).toBe(status);
  expect(verdict.summary).toContain(text);
});

test('"before the fault" has no syncs of an earlier fault', () => {
  const second = faultEvents({ id: 'f2', injectedMs: 31_000, healingMs: 40_000 });
  const before = (recorded: JournalEvent[]) =>
    judge('targets', recorded).measurements.find(({ name }) => name === 'fsync.p99.m1.before');
  const first = events(['m1'], ['m1']);
  expect(before([...first, ...second])?.value).toBe(before(first)?.value ?? NaN);
});

test('the syncs of a member that was stopped meanwhile do not vouch for the quorum', () => {
  const stopped = memberState('m2', 'stopped', 19_500);
  expect(judge('quorum', [...events(['m1'], ['m1']), stopped])).toMatchObject({
    status: 'inconclusive',
    summary: 'Without m2 for a part of "slow", the quorum may have needed the slow disk of m1',
  });
  expect(judge('quorum', [...events(['m1'], []), stopped]).status).toBe('held');
});

test.for([
  ['m2', 'inconclusive'],
  ['m1', 'held'],
] as const)('while m1 is slow and %s is cut off, the quorum is %s', ([member, status]) => {
  const cut = faultEvents({ id: 'cut', cut: isolate([member]) });
  const flaps = faultEvents({ id: 'flaps', name: 'flapping' }).map((event) =>
    event.type === 'fault.injecting' ? { ...event, flaps: isolate([member]) } : event,
  );
  const lossy = faultEvents({ id: 'loss', name: 'loss' }).map((event) =>
    event.type === 'fault.injecting' ? { ...event, lossy: isolate([member]) } : event,
  );
  for (const other of [cut, flaps, lossy]) {
    const both = other.map((event) =>
      event.type === 'fault.injecting' ? { ...event, targets: ['m1', 'm2', 'm3'] } : event,
    );
    expect(judge('quorum', [...events(['m1'], ['m1']), ...both]).status).toBe(status);
  }
});

test('the fast syncs of a member whose disk stalled meanwhile make no quorum', () => {
  const stall = faultEvents({ id: 'stall', name: 'disk-stall' }).map((event) =>
    event.type === 'fault.injecting' ? { ...event, targets: ['m2'] } : event,
  );
  expect(judge('quorum', [...events(['m1'], ['m1']), ...stall]).status).toBe('inconclusive');
  expect(judge('quorum', [...events(['m1'], []), ...stall]).status).toBe('held');
});

test('nor do those of members that were stopped in turn', () => {
  const stops = [memberState('m2', 'stopped', 19_000), memberState('m3', 'stopped', 19_500)];
  expect(judge('quorum', [...events(['m1'], ['m1']), ...stops]).status).toBe('inconclusive');
  expect(judge('quorum', [...events(['m1'], []), ...stops]).status).toBe('held');
});

test.for([
  ['quorum', ['m2', 'm3']],
  ['targets', ['m2']],
] as const)('fast syncs do not pass the %s while %j stall', ([of, stalled]) => {
  const stall = faultEvents({ id: 'stall', name: 'disk-stall' }).map((event) =>
    event.type === 'fault.injecting' ? { ...event, targets: [...stalled] } : event,
  );
  expect(judge(of, [...events(['m1'], []), ...stall])).toMatchObject({
    status: 'inconclusive',
    summary: expect.stringContaining('does not show the stalls of m2'),
  });
});

test('nor the quorum while one disk stalls and another member is stopped', () => {
  const stall = faultEvents({ id: 'stall', name: 'disk-stall' }).map((event) =>
    event.type === 'fault.injecting' ? { ...event, targets: ['m2'] } : event,
  );
  const stopped = memberState('m3', 'stopped', 19_500);
  expect(judge('quorum', [...events(['m1'], []), ...stall, stopped]).status).toBe('inconclusive');
});

test('nor those of members that were all away at some time', () => {
  const stops = ['m1', 'm2', 'm3'].map((member) => memberState(member, 'stopped', 19_500));
  expect(judge('quorum', [...events(['m1'], ['m1']), ...stops]).status).toBe('inconclusive');
});

test.for([
  ['voter', ['m1'], 'inconclusive'],
  ['voter', [], 'held'],
  ['learner', ['m1'], 'held'],
] as const)('with a new %s and slow disks on %j, the quorum is %s', ([standing, slow, status]) => {
  const added = membership('m4', standing, 12_000);
  expect(judge('quorum', [...events(['m1'], [...slow]), added]).status).toBe(status);
});

test.for([
  ['natural', 'inconclusive'],
  ['fast', 'held'],
] as const)('soon after a cut with a %s heal, the quorum is %s', ([heal, status]) => {
  const cut = faultEvents({
    id: 'cut',
    cut: isolate(['m2']),
    injectedMs: 900,
    healingMs: 9500,
    heal,
  });
  expect(judge('quorum', [...cut, ...events(['m1'], ['m1'])]).status).toBe(status);
});

test('syncs that reach the limit are fast, and a voter that leaves is not a new one', () => {
  const atLimit = fsyncWithin({ p99: '4ms', of: 'quorum' });
  const removed = membership('m1', 'out', 12_000);
  const run = runOf({ events: [...events(['m1'], ['m1']), removed] });
  expect(atLimit.judge(run).status).toBe('held');
});

test.for([
  [['m3'], 'held'],
  [['m3', 'm4', 'm5'], 'inconclusive'],
] as const)('with one slow disk among five, and %j away, the quorum is %s', ([away, status]) => {
  const stops = away.map((member) => memberState(member, 'stopped', 19_500));
  const run = runOf({ members: five, events: [...events(['m1'], ['m1'], five), ...stops] });
  expect(fsyncWithin({ p99: '100ms', of: 'quorum' }).judge(run).status).toBe(status);
});

test.for([
  ['m1', 'held'],
  ['m2', 'inconclusive'],
] as const)('with m2 and m3 cut apart and %s leading, the quorum is %s', ([leader, status]) => {
  const links: [string, string][] = [
    ['m2', 'm3'],
    ['m3', 'm2'],
  ];
  const cut = faultEvents({ id: 'cut', cut: { ...isolate([]), links } });
  const seen = [leaderSeen('m1', 2, 100), leaderSeen(leader, 3, 12_000)];
  expect(judge('quorum', [...seen, ...cut, ...events(['m1'], ['m1'])]).status).toBe(status);
});

test('a member without metrics may be the fast one, unless it is down', () => {
  const unheard = events(['m1'], ['m1'], ['m1', 'm2']);
  expect(judge('quorum', unheard)).toMatchObject({
    status: 'inconclusive',
    summary: expect.stringMatching(/^m3 reported no WAL syncs/) as string,
  });
  expect(judge('quorum', [...unheard, memberState('m3', 'killed', 500)]).status).toBe('violated');
});
