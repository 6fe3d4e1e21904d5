import { expect, test } from 'vitest';
import { activityBetween } from '../../src/diagnosis/activity.ts';

test.each([
  ['far away', [60, 61, 62], 1],
  ['without CPU time now and then', [1, 90, 91], 89],
  ['without CPU time at all', [2500, 2600, 2700], 2200],
])('how late a member answers that is %s', (_, answersMs, p50Ms) => {
  const reading = (atMs: number) => ({ atMs, metrics: {} });
  const activity = activityBetween(reading(0), reading(1000), answersMs);
  expect(activity?.answers).toMatchObject({ count: 3, p50Ms });
});

test.each(['etcd_mvcc_put_total', 'etcd_debugging_mvcc_put_total'])(
  'tells the share of %s that added a key',
  (puts) => {
    const metrics = { etcd_debugging_mvcc_keys_total: 30, [puts]: 40 };
    const activity = activityBetween({ atMs: 0, metrics: {} }, { atMs: 1000, metrics }, []);
    expect(activity?.newKeys).toBe(0.75);
  },
);

test('has no round trip to a member that was never reached', () => {
  const trip = 'etcd_network_peer_round_trip_time_seconds';
  const metrics = {
    [`${trip}_count{To="a"}`]: 2,
    [`${trip}_sum{To="a"}`]: 0.1,
    [`${trip}_count{To="b"}`]: 8,
    [`${trip}_sum{To="b"}`]: 0,
  };
  const activity = activityBetween({ atMs: 0, metrics: {} }, { atMs: 1000, metrics }, []);
  expect(activity?.roundTripsMs).toEqual({ a: 50 });
});

test('estimates what watches and snapshots sent', () => {
  const metrics = {
    etcd_debugging_mvcc_events_total: 60,
    etcd_debugging_mvcc_total_put_size_in_bytes: 10_000,
    etcd_mvcc_put_total: 10,
    'grpc_server_msg_sent_total{grpc_method="Snapshot"}': 2,
    'grpc_server_msg_sent_total{grpc_method="Range"}': 500,
  };
  const activity = activityBetween({ atMs: 0, metrics: {} }, { atMs: 1000, metrics }, []);
  expect(activity?.streamedBytes).toBe(120_000 + 65_536);
});

test('events may be as large as stored values, even if new ones are small', () => {
  const metrics = {
    etcd_debugging_mvcc_events_total: 60,
    etcd_debugging_mvcc_total_put_size_in_bytes: 100,
    etcd_mvcc_put_total: 10,
    etcd_debugging_mvcc_keys_total: 40,
    etcd_debugging_mvcc_current_revision: 1060,
    etcd_debugging_mvcc_compact_revision: 1000,
    etcd_mvcc_db_total_size_in_use_in_bytes: 50_000,
  };
  const activity = activityBetween({ atMs: 0, metrics: {} }, { atMs: 1000, metrics }, []);
  expect(activity?.streamedBytes).toBe(60 * 500);
});

test.for([
  ['one for each revision', 60, 0, 10, 0],
  ['perhaps old, beside transactions of six', 10, 0, 60, 50 * 1.5 * 1024 ** 2],
  ['old ones in few messages', 2, 0, 10, 58 * 1.5 * 1024 ** 2],
  ['one for each new watch', 120, 60, 10, 60 * 1.5 * 1024 ** 2],
] as const)('events that are %s', ([, messages, watches, puts, bytes]) => {
  const metrics = {
    etcd_debugging_mvcc_events_total: 60,
    etcd_mvcc_put_total: puts,
    etcd_debugging_mvcc_current_revision: 10,
    'grpc_server_msg_sent_total{grpc_method="Watch"}': messages,
    'grpc_server_msg_received_total{grpc_method="Watch"}': watches,
  };
  const activity = activityBetween({ atMs: 0, metrics: {} }, { atMs: 1000, metrics }, []);
  expect(activity?.streamedBytes).toBe(bytes);
});

test('times the commits of the database', () => {
  const metrics = { 'etcd_disk_backend_commit_duration_seconds_bucket{le="0.2"}': 30 };
  const activity = activityBetween({ atMs: 0, metrics: {} }, { atMs: 1000, metrics }, []);
  expect(activity?.commits).toMatchObject({ count: 30, p50Ms: 100 });
});

test('tells the share of the time in which answers were very late, without the way', () => {
  const reading = (atMs: number) => ({ atMs, metrics: {} });
  expect(activityBetween(reading(0), reading(2000), [300, 350, 800])?.stalled).toBe(0.25);
});

test('tells what the slowest sync took at least', () => {
  const bucket = (le: string) => `etcd_disk_wal_fsync_duration_seconds_bucket{le="${le}"}`;
  const metrics = { [bucket('0.008')]: 384, [bucket('8.192')]: 384, [bucket('+Inf')]: 385 };
  const activity = activityBetween({ atMs: 0, metrics: {} }, { atMs: 1000, metrics }, []);
  expect(activity?.longestSyncMs).toBe(8192);
});

test('tells the longest commit', () => {
  const bucket = (le: string) => `etcd_disk_backend_commit_duration_seconds_bucket{le="${le}"}`;
  const metrics = { [bucket('4.096')]: 384, [bucket('8.192')]: 385, [bucket('+Inf')]: 385 };
  const activity = activityBetween({ atMs: 0, metrics: {} }, { atMs: 1000, metrics }, []);
  expect(activity?.longestCommitMs).toBe(4096);
});

test.each(['etcd_mvcc_range_total', 'grpc_server_handled_total{grpc_method="RangeStream"}'])(
  'counts reads in transactions and streams by %s',
  (name) => {
    const last = { atMs: 1000, metrics: { [name]: 40 } };
    expect(activityBetween({ atMs: 0, metrics: {} }, last, [])?.reads).toBe(40);
  },
);

test('does not count its own reads as those of clients', () => {
  const metrics = { etcd_mvcc_range_total: 40, etcd_server_slow_apply_total: 3 };
  const own = [2, 150, 150].map((ms) => ({ ms, isAnswered: true }));
  const first = { atMs: 0, metrics: {} };
  const activity = activityBetween(first, { atMs: 1000, metrics }, [1], first, own);
  expect(activity).toMatchObject({ reads: 37, slowRequests: 1, quorumReadMs: 75 });
});

test('its own reads do not hide those in transactions', () => {
  const metrics = {
    etcd_mvcc_range_total: 40,
    'grpc_server_handled_total{grpc_method="Range"}': 1,
  };
  const [first, own] = [{ atMs: 0, metrics: {} }, [{ ms: 2, isAnswered: true }]];
  expect(activityBetween(first, { atMs: 1000, metrics }, [1], first, own)?.reads).toBe(39);
});

test('an answer that may have waited for a lost packet is a stall, not a late one', () => {
  const reading = (atMs: number) => ({ atMs, metrics: {} });
  expect(activityBetween(reading(0), reading(2000), [1, 2, 60, 250])?.late).toBe(0.25);
});

test('tells the share of the time in slow syncs, however few they are', () => {
  const bucket = (le: string) => `etcd_disk_wal_fsync_duration_seconds_bucket{le="${le}"}`;
  const metrics = { [bucket('0.001')]: 900, [bucket('0.128')]: 900, [bucket('0.256')]: 910 };
  const activity = activityBetween({ atMs: 0, metrics: {} }, { atMs: 2560, metrics }, []);
  expect(activity?.slowSyncing).toBeCloseTo(0.5);
  // The 900 quick ones took about 0.45 s.
  const summed = { ...metrics, etcd_disk_wal_fsync_duration_seconds_sum: 2.37 };
  const better = activityBetween({ atMs: 0, metrics: {} }, { atMs: 2560, metrics: summed }, []);
  expect(better?.slowSyncing).toBeCloseTo(0.75);
});

test('the time of reads is that of the latest ones', () => {
  const reads = Array.from({ length: 100 }, (_, at) => ({
    ms: at < 30 ? 300 : 2,
    isAnswered: true,
  }));
  const reading = { atMs: 0, metrics: {} };
  const activity = activityBetween(reading, { ...reading, atMs: 40_000 }, [0], reading, reads);
  expect(activity?.quorumReadMs).toBe(2);
});

test.for([
  [10, 2],
  [99, undefined],
] as const)('if read %i of 100 gets no answer, the latest take %s ms', ([lost, ms]) => {
  const reads = Array.from({ length: 100 }, (_, at) => ({ ms: 2, isAnswered: at !== lost }));
  const reading = { atMs: 0, metrics: {} };
  const activity = activityBetween(reading, { ...reading, atMs: 40_000 }, [0], reading, reads);
  expect(activity?.quorumReadMs).toBe(ms);
});

test('one read that waited for a cut does not make reads slow', () => {
  const reads = [2, 4000, 2, 2].map((ms) => ({ ms, isAnswered: true }));
  const reading = { atMs: 0, metrics: {} };
  const activity = activityBetween(reading, { ...reading, atMs: 40_000 }, [0], reading, reads);
  expect(activity?.quorumReadMs).toBe(2);
});
