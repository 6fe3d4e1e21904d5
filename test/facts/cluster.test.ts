import { describe, expect, test } from 'vitest';
import { membersAt, votersAt } from '../../src/facts/cluster.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import { membership, memberState, runOf, view } from '../fixtures/run-builder.ts';

const grown = [
  memberState('m1', 'killed', 2000),
  memberState('m1', 'starting', 3000),
  memberState('m4', 'starting', 5000),
  membership('m3', 'out', 25_000),
  memberState('m3', 'removed', 25_000),
];

test.each([
  [4999, ['m1', 'm2', 'm3']],
  [5000, ['m1', 'm2', 'm3', 'm4']],
  [24_999, ['m1', 'm2', 'm3', 'm4']],
  [Infinity, ['m1', 'm2', 'm4']],
])('at %d ms the members are %j', (t, members) => {
  expect(membersAt(runOf({ events: grown }), t)).toEqual(members);
});

describe('membership changes acknowledged by etcd', () => {
  const changed = runOf({
    events: [
      membership('m4', 'learner', 5000),
      memberState('m4', 'starting', 6000),
      membership('m4', 'voter', 9000),
      // The member's own view lags behind.
      { ...view('m4', 'm1', 2, 9050), learner: true } as JournalEvent,
      membership('m3', 'out', 12_000),
      memberState('m3', 'exited', 12_100),
      membership('m3', 'voter', 20_000),
    ],
  });

  test.each([
    [5000, ['m1', 'm2', 'm3', 'm4'], ['m1', 'm2', 'm3']],
    [9050, ['m1', 'm2', 'm3', 'm4'], ['m1', 'm2', 'm3', 'm4']],
    [13_000, ['m1', 'm2', 'm4'], ['m1', 'm2', 'm4']],
    // A voter counts even if its etcd was never started.
    [20_000, ['m1', 'm2', 'm3', 'm4'], ['m1', 'm2', 'm3', 'm4']],
  ])('at %d ms the members are %j and the voters %j', (t, members, voters) => {
    expect(membersAt(changed, t)).toEqual(members);
    expect(votersAt(changed, t)).toEqual(voters);
  });
});

describe('learners have no vote', () => {
  const learner = { ...view('m4', 'm1', 2, 6000), learner: true } as JournalEvent;
  const lost = { ...view('m4', null, 2, 7000), reachable: false } as JournalEvent;
  const promoted = view('m4', 'm1', 2, 12_000);
  const grownBy = (...views: readonly JournalEvent[]) =>
    runOf({ events: [memberState('m4', 'starting', 5000), ...views] });

  test.each([
    [6000, ['m1', 'm2', 'm3']],
    [8000, ['m1', 'm2', 'm3']],
    [12_000, ['m1', 'm2', 'm3', 'm4']],
  ])('at %d ms the voters are %j', (t, voters) => {
    expect(votersAt(grownBy(learner, lost, promoted), t)).toEqual(voters);
  });
});
