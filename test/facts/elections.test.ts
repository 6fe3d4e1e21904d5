import { expect, test } from 'vitest';
import { electionsOf } from '../../src/facts/elections.ts';
import { elected, leaderSeen, runOf } from '../fixtures/run-builder.ts';

/** drill follows the logs from 1 s on. */
const run = runOf({
  events: [leaderSeen('m1', 2, 500), elected('m2', 3, 2000), leaderSeen('m2', 3, 2100)],
});
const began = { kind: 'shared', startedMs: 0, restoredRevision: 1, state: () => [] } as const;
const terms = (others: typeof run) => electionsOf(others).map(({ term }) => term);

test('counts the election before drill followed the logs of a running cluster', () => {
  expect(terms(run)).toEqual([3]);
  expect(terms({ ...run, history: { ...run.history, began } })).toEqual([2, 3]);
});

test('in a cluster that drill started, a report stands for no election, not even a transfer', () => {
  const events = [...run.events, leaderSeen('m3', 4, 3000)];
  const asked = { type: 'observation', t: 2900, name: 'transfer', member: 'm3', data: {} } as const;
  expect(terms({ ...run, events })).toEqual([3]);
  expect(terms({ ...run, events: [...events, asked] })).toEqual([3]);
});

test('believes reports if the logs of a running cluster leave elections out', () => {
  const events = run.events.filter(({ type }) => type !== 'elected');
  expect(terms({ events, history: { ...run.history, began } })).toEqual([2, 3]);
});

test('believes complete logs rather than a later report', () => {
  const events = [...run.events, leaderSeen('m3', 4, 3000)];
  expect(terms({ events, history: { ...run.history, began } })).toEqual([2, 3]);
});

test('an election is no later than its report by most members, however late the log arrives', () => {
  const events = [leaderSeen('m1', 2, 500), leaderSeen('m2', 3, 1600), elected('m2', 3, 2000)];
  const timesIn = (all: typeof run.events) =>
    electionsOf({ events: all, history: { ...run.history, began } }).map(({ t }) => t);
  expect(timesIn(events)).toEqual([500, 1600]);
  expect(timesIn(run.events)).toEqual([500, 2000]);
});

test('an election after a restore is not the one with the same term before it', () => {
  const events = [elected('m2', 2, 400), leaderSeen('m2', 2, 500), elected('m2', 2, 9000)];
  const restore = { ...began, kind: 'restore', startedMs: 8000 } as const;
  const history = { ...run.history, began, epochStarts: [restore] };
  expect(electionsOf({ events, history }).map(({ t }) => t)).toEqual([400, 9000]);
});
