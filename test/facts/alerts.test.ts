import { describe, expect, test } from 'vitest';
import { alertsOf } from '../../src/facts/alerts.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import { alertLanes } from '../../src/report/model/alerts.ts';
import { runOf } from '../fixtures/run-builder.ts';

const rule: JournalEvent = {
  type: 'observation',
  t: 0,
  name: 'alert-rule',
  data: { rule: 'etcd#0', name: 'Down', expr: 'up == 0', forMs: 5000, severity: 'critical' },
};
const change = (t: number, state: string, instance = 'm1', setup = 'hosts'): JournalEvent => ({
  type: 'observation',
  t,
  name: 'alert',
  data: { rule: 'etcd#0', setup, series: JSON.stringify({ instance }), state },
});

describe('alerts of a run', () => {
  const events = [rule, change(10, 'pending'), change(20, 'firing'), change(40, 'inactive')];

  test('have a span for each state', () => {
    const [hosts, pods] = alertsOf(runOf({ events }));
    expect(hosts?.spans).toEqual([
      { state: 'pending', startMs: 10, endMs: 20, labels: { instance: 'm1' } },
      { state: 'firing', startMs: 20, endMs: 40, labels: { instance: 'm1' } },
    ]);
    expect(pods?.spans).toEqual([]);
  });

  test('one lane joins the members, and another shows that a `pod` label matters', () => {
    const more = [change(30, 'pending', 'm2'), change(50, 'firing', 'm2')];
    const { lanes, silent } = alertLanes(runOf({ events: [...events, ...more] }), 90);
    expect(silent).toBe(0);
    expect(lanes).toEqual([
      {
        rule: 'etcd#0',
        name: 'Down (critical)',
        setup: 'hosts',
        spans: [
          { state: 'pending', startMs: 10, endMs: 20 },
          { state: 'firing', startMs: 20, endMs: 40 },
          { state: 'pending', startMs: 40, endMs: 50 },
          { state: 'firing', startMs: 50, endMs: 90 },
        ],
      },
    ]);
    const podsOnly = [rule, change(10, 'firing', 'm1', 'pods')];
    expect(alertLanes(runOf({ events: podsOnly }), 90).lanes.map(({ setup }) => setup)).toEqual([
      'pods',
    ]);
  });

  test('an alert that fires as the run dies is not silent', () => {
    expect(alertLanes(runOf({ events: [rule, change(90, 'firing')] }), 90)).toMatchObject({
      lanes: [{ name: 'Down (critical)' }],
      silent: 0,
    });
  });

  test('silent rules are counted', () => {
    expect(alertLanes(runOf({ events: [rule] }), 90)).toEqual({
      lanes: [],
      silent: 1,
      hasGaps: false,
    });
  });

  test('silence is in doubt if Prometheus did not answer', () => {
    const data = { setup: 'hosts', reason: 'fetch failed' };
    const lost: JournalEvent = { type: 'observation', t: 5, name: 'alerts-unknown', data };
    expect(alertLanes(runOf({ events: [rule, lost] }), 90).hasGaps).toBe(true);
  });
});
