import { expect, test } from 'vitest';
import { recordedTest } from '../../src/alerts/recorded-test.ts';
import { alertTests } from '../../src/alerts/tests.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import { runOf } from '../fixtures/run-builder.ts';

const rule = { name: 'Down', expr: 'up == 0', forMs: 300_000 };

test('a run that ended before the alerts could clear, or without Prometheus, is no result', () => {
  const quiet = alertTests.find(({ id }) => id === 'quiet')!;
  const told: JournalEvent = {
    type: 'observation',
    t: 1000,
    name: 'alert-rule',
    data: { rule: 'etcd#0', ...rule },
  };
  const clear: JournalEvent = { type: 'step.started', t: 9000, id: 'clear', step: 'Wait' };
  const cleared: JournalEvent = { type: 'step.ended', t: 9900, step: 'Wait', outcome: 'done' };
  const value: JournalEvent = {
    type: 'observation',
    t: 9950,
    name: 'alert-values',
    data: { expr: 'up', points: [[5000, 1, 1]] },
  };
  const found = (...events: JournalEvent[]) =>
    recordedTest({ test: quiet, run: 'runs/quiet', journal: runOf({ events }) }, rule);
  expect(found(told)).toEqual([]);
  expect(found(told, clear)).toEqual([]);
  expect(found(told, clear, cleared)).toEqual([]);
  const empty: JournalEvent = { ...value, data: { expr: 'down', points: [] } };
  const [one] = found(told, clear, cleared, value, empty);
  expect([...(one?.values.keys() ?? [])]).toEqual(['up', 'down']);
  const alert = (t: number, state: string): JournalEvent => ({
    type: 'observation',
    t,
    name: 'alert',
    data: { rule: 'etcd#0', setup: 'hosts', series: '{}', state },
  });
  const spansUntil = (t: number) =>
    found(told, alert(4000, 'firing'), clear, cleared, value, alert(t, 'inactive'))[0]?.activity[0]
      ?.spans;
  // Only the first evaluation lacks the series of recording rules.
  expect(spansUntil(19_000)).toEqual([]);
  expect(spansUntil(49_000)).toHaveLength(1);
  // Both record a stall of the machine that they share.
  const stalls = (['drill', 'Docker host'] as const).map((where): JournalEvent => ({
    type: 'stall',
    t: 5000,
    where,
    lastedMs: 700,
  }));
  const short: JournalEvent = { type: 'stall', t: 8000, where: 'Docker host', lastedMs: 120 };
  expect(found(told, clear, cleared, value, ...stalls, short)).toMatchObject([
    { stallsMs: [5000] },
  ]);
  const long: JournalEvent = { type: 'stall', t: 8000, where: 'Docker host', lastedMs: 3000 };
  expect(found(told, clear, cleared, value, long)[0]?.stallsMs).toHaveLength(3);
  const error = (id: string): JournalEvent => ({
    type: 'observation',
    t: 5000,
    name: 'alert-error',
    data: { rule: id, setup: 'pods', reason: `of ${id}` },
  });
  expect(found(told, error('etcd#1'), error('etcd#0'), clear, cleared, value)).toMatchObject([
    { errors: [{ setup: 'pods', reason: 'of etcd#0' }] },
  ]);
  const unknown: JournalEvent = {
    type: 'observation',
    t: 5000,
    name: 'alerts-unknown',
    data: { setup: 'hosts', reason: 'Prometheus does not answer within 60 s' },
  };
  expect(found(told, unknown, clear, cleared, value)).toEqual([]);
});

test.for(['transfer', 'defragmentation'])(
  'a %s that Prometheus had no time to see is no result',
  (id) => {
    const found = (endMs: number) => {
      const events: JournalEvent[] = [
        { type: 'observation', t: 1000, name: 'alert-rule', data: { rule: 'etcd#0', ...rule } },
        { type: 'step.started', t: 81_000, id: 'clear', step: 'Wait' },
        { type: 'step.ended', t: endMs, step: 'Wait', outcome: 'done' },
        { type: 'observation', t: endMs, name: 'alert-values', data: { expr: 'up', points: [] } },
      ];
      const own = alertTests.find((each) => each.id === id)!;
      return recordedTest({ test: own, run: id, journal: runOf({ events }) }, rule);
    };
    expect(found(83_000)).toEqual([]);
    expect(found(130_000)).toHaveLength(1);
  },
);
