import { describe, expect, test } from 'vitest';
import type { JournalEvent } from '../../../src/record/journal/events.ts';
import { leadershipOf } from '../../../src/report/model/leadership.ts';
import { timeAxis } from '../../../src/report/page/charts/frame.ts';
import { leadersChart } from '../../../src/report/page/charts/leaders.ts';
import { html } from '../../../src/report/page/html.ts';
import { inMemoryHistory, partitionRun } from '../../fixtures/recorded-run.ts';
import { elected, leaderSeen, runOf, view } from '../../fixtures/run-builder.ts';

describe('leadershipOf', () => {
  test('shows the old leader as stale until it steps down', () => {
    const { lanes } = leadershipOf(partitionRun(), 22_000);
    const roles = lanes.map(({ spans }) => spans.map(({ role, term }) => `${role} ${term}`));
    expect(roles).toEqual([
      ['leader 2', 'stale-leader 2', 'no-leader 2', 'follower 3'],
      ['follower 2', 'no-leader 2', 'follower 3'],
      ['follower 2', 'no-leader 2', 'leader 3'],
    ]);
  });

  test.each([
    [80, false],
    [900, true],
  ])('an old leader names its successor %i ms after the election: stale is %s', (ms, isStale) => {
    const events = [
      view('m1', 'm1', 2, 10),
      elected('m2', 3, 1000),
      view('m1', 'm2', 3, 1000 + ms),
    ];
    const [lane] = leadershipOf(runOf({ events }), 3000).lanes;
    expect(lane?.spans.some(({ role }) => role === 'stale-leader')).toBe(isStale);
  });

  test('does not call a new leader stale while its status still has the old term', () => {
    const events: JournalEvent[] = [
      { type: 'elected', t: 10, member: 'm2', term: 3 },
      { type: 'view', t: 20, member: 'm2', reachable: true, leader: 'm2', term: 2 },
      { type: 'view', t: 30, member: 'm2', reachable: false, leader: null, term: 2 },
      { type: 'view', t: 40, member: 'm2', reachable: true, leader: 'm2', term: 2 },
    ];
    const [lane] = leadershipOf({ ...partitionRun(), events }, 100).lanes;
    expect(lane?.spans.map(({ role, term }) => `${role} ${term}`)).toEqual([
      'leader 3',
      'unreachable 2',
      'leader 3',
    ]);
  });

  test('shows a stopped member as down only when its process has ended', () => {
    const events: JournalEvent[] = [
      { type: 'view', t: 10, member: 'm1', reachable: true, leader: 'm1', term: 2 },
      { type: 'member.state', t: 20, member: 'm1', state: 'stopped' },
      { type: 'elected', t: 21, member: 'm2', term: 3 },
      { type: 'view', t: 22, member: 'm1', reachable: false, leader: null, term: 2 },
      { type: 'observation', t: 90, name: 'ended', member: 'm1', data: {} },
    ];
    const [lane] = leadershipOf({ ...partitionRun(), events }, 100).lanes;
    expect(lane?.spans.map(({ role, startMs }) => `${role} ${startMs}`)).toEqual([
      'leader 10',
      'unreachable 20',
      'down 90',
    ]);
  });

  test('shows a killed member as down, and nothing before a member was seen', () => {
    const events: JournalEvent[] = [
      { type: 'member.state', t: 10, member: 'm1', state: 'starting' },
      { type: 'view', t: 50, member: 'm1', reachable: true, leader: 'm1', term: 2 },
      { type: 'member.state', t: 80, member: 'm1', state: 'killed' },
    ];
    const run = { events, history: inMemoryHistory([]) };
    expect(leadershipOf(run, 100).lanes).toEqual([
      {
        member: 'm1',
        spans: [
          { role: 'leader', term: 2, startMs: 50, endMs: 80 },
          { role: 'down', term: 2, startMs: 80, endMs: 100 },
        ],
      },
    ]);
  });

  test('keeps a killed member down, even if its log is read late', () => {
    const events: JournalEvent[] = [
      { type: 'view', t: 50, member: 'm1', reachable: true, leader: 'm1', term: 2 },
      { type: 'member.state', t: 80, member: 'm1', state: 'killed' },
      { type: 'elected', t: 81, member: 'm1', term: 2 },
      { type: 'view', t: 90, member: 'm1', reachable: false, leader: null, term: 2 },
    ];
    const run = { events, history: inMemoryHistory([]) };
    const roles = leadershipOf(run, 100).lanes[0]?.spans.map(({ role }) => role);
    expect(new Set(roles)).toEqual(new Set(['leader', 'down']));
    expect(roles?.at(-1)).toBe('down');
  });

  test('shows no stale leader in a restored cluster, whose terms start again', () => {
    const events: JournalEvent[] = [
      { type: 'elected', t: 50, member: 'm1', term: 5 },
      { type: 'member.state', t: 80, member: 'm1', state: 'killed' },
      { type: 'member.state', t: 90, member: 'm1', state: 'running' },
      { type: 'elected', t: 95, member: 'm1', term: 2 },
    ];
    const start = { kind: 'restore', startedMs: 70, restoredRevision: 4, state: () => [] } as const;
    const run = runOf({ events, epochStarts: [start] });
    const m1 = leadershipOf(run, 100).lanes.find(({ member }) => member === 'm1');
    expect(m1?.spans.at(-1)).toMatchObject({ role: 'leader', term: 2 });
    const next = { type: 'observation', t: 70, name: 'next-epoch', data: {} } as const;
    const unsaved = runOf({ events: [...events, next] });
    const { lanes } = leadershipOf(
      { ...unsaved, history: { ...unsaved.history, cut: 'Cut' } },
      100,
    );
    expect(lanes[0]?.spans.at(-1)).toMatchObject({ role: 'leader', term: 2 });
  });

  test('shows a learner until it is promoted', () => {
    const learns = { ...view('m4', 'm1', 2, 50), learner: true } as JournalEvent;
    const run = runOf({ events: [learns, view('m4', 'm1', 2, 80)] });
    const { lanes } = leadershipOf(run, 100);
    expect(lanes.at(-1)).toMatchObject({
      member: 'm4',
      spans: [
        { role: 'learner', startMs: 50, endMs: 80 },
        { role: 'follower', startMs: 80, endMs: 100 },
      ],
    });
    const canvas = { axis: timeAxis(100), backdrop: html`` };
    const shown = String(leadersChart(canvas, { lanes, leaders: [] }));
    expect(shown).toContain('learner');
  });

  test('lists a new leader with its own term, although members first report the one before', () => {
    const events = [
      leaderSeen('m1', 2, 10),
      elected('m2', 3, 50),
      leaderSeen('m2', 2, 60),
      leaderSeen('m2', 3, 70),
    ];
    expect(leadershipOf(runOf({ events }), 100).leaders).toEqual([
      { leader: 'm1', term: 2, startMs: 10, endMs: 60 },
      { leader: 'm2', term: 3, startMs: 60, endMs: 100 },
    ]);
  });

  test('lists the leaders by majority, and the time without one', () => {
    const { leaders } = leadershipOf(partitionRun(), 22_000);
    expect(leaders.map(({ leader, term }) => [leader, term])).toEqual([
      ['m1', 2],
      [null, 2],
      ['m3', 3],
    ]);
  });
});

test('a member that exited and runs again is not down until its first answer', () => {
  const events: JournalEvent[] = [
    view('m1', 'm2', 2, 10),
    { type: 'member.state', t: 20, member: 'm1', state: 'exited' },
    { type: 'member.state', t: 30, member: 'm1', state: 'starting' },
  ];
  const [lane] = leadershipOf(runOf({ events }), 100).lanes;
  expect(lane?.spans.map(({ role }) => role)).toEqual(['follower', 'down', 'unreachable']);
});
