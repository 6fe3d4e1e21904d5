import { expect, test } from 'vitest';
import type { Metrics } from '../../src/lib/histogram.ts';
import { observedIn, type Recording } from '../../src/diagnosis/watch.ts';
import { probes } from '../fixtures/cluster-state.ts';

/** A watch of 40 s, with the metrics at each second. */
function observed(metricsAt: (second: number) => Metrics | undefined, more?: Partial<Recording>) {
  const startMs = performance.now() - 40_000;
  const [first, second, third, last] = [0, 9, 25, 40].map((at) => {
    const metrics = metricsAt(at);
    return metrics && { atMs: startMs + 1000 * at, metrics, clockAheadMs: 0 };
  });
  const recorded = { probes: probes(), reads: [], counted: undefined, throttled: undefined };
  return observedIn({ startMs, first, between: [second, third], last, ...recorded, ...more });
}

const startedAgo = (seconds: number) => ({
  process_start_time_seconds: Math.round(Date.now() / 1000) - seconds,
});
const old = startedAgo(9000);
const refused = { probes: probes([5, 6, 'refused']) };

test.for<[string, Parameters<typeof observed>, boolean | undefined]>([
  ['keeps its start', [() => old, refused], false],
  ['has a new start', [(at) => (at < 20 ? old : startedAgo(20))], true],
  [
    'answers only later, as a young process',
    [(at) => (at < 20 ? undefined : startedAgo(20))],
    true,
  ],
  ['answers only later, as an old process', [(at) => (at < 20 ? undefined : old)], false],
  ['refuses, and tells no start', [() => ({}), refused], undefined],
  ['serves no metrics', [() => undefined], undefined],
])('a member that %s', ([, given, hasRestarted]) => {
  expect(observed(...given).restarted.value).toBe(hasRestarted);
});

test('a restart leaves the activity unseen, because the counters began again', () => {
  const { activity } = observed((at) => (at < 20 ? old : startedAgo(20)));
  expect(activity).toEqual({ unseen: 'a restart interrupted the watch' });
});

test('gauges are those at the end, and a missing one is not zero', () => {
  const { metrics } = observed((at) => ({ etcd_server_quota_backend_bytes: at }));
  expect(metrics.value).toEqual({ clockAheadMs: 0, quotaBytes: 40 });
});

test.for([
  ['steadily', (at: number) => 50 * at, 50],
  ['at once', (at: number) => (at < 20 ? 0 : 2000), 0],
] as const)('watches that are opened %s', ([, watchesAt, leastPerSecond]) => {
  const { watchGrowth } = observed((at) => ({
    etcd_debugging_mvcc_watcher_total: watchesAt(at),
    process_resident_memory_bytes: 100 * at,
  }));
  expect(watchGrowth.value).toEqual({
    seconds: expect.closeTo(40),
    gained: 2000,
    leastPerSecond: expect.closeTo(leastPerSecond),
    memoryGrownBytes: 4000,
  });
});

test.for<[string, number, number, Recording['counted'], string[] | undefined]>([
  ['works', 1, 4, undefined, ['b']],
  ['is closed', 0, 4, undefined, []],
  ['looks open, while etcd probes it again and again', 1, 16, undefined, []],
  ['looks open, without heartbeats', 1, 4, { value: { reaches: [] } }, []],
  ['has too few heartbeats to count', 1, 4, { unseen: 'too rare' }, undefined],
])('a link that %s', ([, active, trips, counted, reaches]) => {
  const metricsAt = (at: number) => ({
    'etcd_network_active_peers{Local="a",Remote="b"}': active,
    'etcd_network_peer_round_trip_time_seconds_count{To="b"}': (trips * at) / 40,
  });
  expect(observed(metricsAt, { counted }).links.value?.reaches).toEqual(reaches);
});
