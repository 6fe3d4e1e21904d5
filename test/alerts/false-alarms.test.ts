import { expect, test } from 'vitest';
import { judgeRule, type Rule, testsFor } from '../../src/alerts/judge-rule.ts';
import { partsOf } from '../../src/alerts/promql.ts';
import { down, firing, minute, silentTests, tested, worst } from '../fixtures/alert-tests.ts';

const fired = [firing(2 * minute, 12 * minute)];
const slow = 'histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket[5m]))';
const far = 'histogram_quantile(0.99, rate(etcd_network_peer_round_trip_time_seconds_bucket[5m]))';
const changes = 'etcd_server_leader_changes_seen_total';
const size = 'etcd_mvcc_db_total_size_in_bytes';
const expiry = 'probe_ssl_earliest_cert_expiry';
const used = 'etcd_mvcc_db_total_size_in_use_in_bytes';

/** Every part of the rule has this value, except for those that are `missing`. */
const valuesOf = ({ expr }: Rule, value: number, missing = /^$/) =>
  new Map(
    partsOf(expr)
      .filter((part) => !missing.test(part.expr))
      .map((part) => [part.expr, { points: [[5 * minute, value, value]] as const }]),
  );

test.for([
  [`${slow} > 0.5 and on (instance) etcd_server_is_leader == 1`, 'disk-slow'],
  [`${slow} * on (instance) etcd_server_is_leader > 0.5`, 'disk-slow'],
  [`${slow} > 0.5 and on (job) (max by (job) (etcd_server_has_leader) > 0)`, 'disk-slow'],
  [`${slow} > 0.5 unless on (job) min_over_time(up[15m]) == 0`, 'disk-slow'],
  ['etcd_server_has_leader == 0 and on (instance) (up == 1)', 'quorum-lost'],
  ['up == 1 unless etcd_server_has_leader == 1', 'quorum-lost'],
  ['etcd_server_id unless on (instance) etcd_server_has_leader == 1', 'quorum-lost'],
  ['up == 0 and on (instance) node_uname_info', 'member-down'],
  [`${used} / ${size} < 0.5`, 'space-unused'],
  ['etcd_disk_defrag_inflight == 1', undefined],
  ['rate(etcd_disk_backend_snapshot_duration_seconds_sum[5m]) > 1', undefined],
] as const)('%s must fire only in %s', ([expr, id]) => {
  const faults = testsFor({ ...down, expr }).filter(({ moves }) => moves);
  expect(faults.map((each) => each.id)).toEqual(id === undefined ? [] : [id]);
});

test.for([
  [`${size} > 6 * 1024 ^ 3`, 'space-full', 1.2e8, 'open'],
  [`${size} / 1e9 > 1.5`, 'space-full', 0.12, 'open'],
  [`${size} / etcd_server_quota_backend_bytes > 80`, 'space-full', 1, 'wrong'],
  [`${used} / etcd_server_quota_backend_bytes > 0.95`, 'space-full', 0.907, 'open'],
  [`count(${size} / etcd_server_quota_backend_bytes) > 3`, 'space-full', 3, 'open'],
  [`${size} > 1e8`, 'space-full', 1.2e8, 'wrong'],
  [`${used} / ${size} < 0.3`, 'space-unused', 0.42, 'open'],
  [`(${size} - ${used}) / etcd_server_quota_backend_bytes > 0.3`, 'space-unused', -1, 'open'],
  ['max_over_time(up[30m]) == 0', 'member-down', 1, 'open'],
  ['max_over_time(up[5m]) == 0', 'member-down', 0, 'wrong'],
  [`${size} / etcd_server_quota_backend_bytes > 0.8 < 0.95`, 'space-full', 1, 'open'],
  [`${slow} > 0.1 and ${slow} <= 0.5`, 'disk-slow', 2, 'open'],
  [`3 <= (${expiry} - time()) / 86400 < 20`, 'certificates', 0, 'open'],
  [`${expiry} - time() < 0`, 'certificates', 60, 'open'],
  [`${expiry} < 86400`, 'certificates', 1.8e9, 'wrong'],
  [`${used} / ${size} < 0.5 and ${used} > 0`, 'space-unused', 0.42, 'wrong'],
  ['rate(etcd_disk_wal_fsync_duration_seconds_count[5m]) == 0', 'disk-slow', 4, 'open'],
  ['rate(etcd_server_slow_apply_total[5m]) > 50', 'disk-slow', 2, 'open'],
  ['changes(up[15m]) > 4', 'member-down', 2, 'open'],
  ['up == 0 and on () (hour() >= 8 < 18)', 'member-down', 1, 'open'],
  ['up == 0 and up offset 1h == 1', 'member-down', 1, 'open'],
  [
    'etcd_server_has_leader == 0 and time() - process_start_time_seconds > 3600',
    'quorum-lost',
    1,
    'open',
  ],
  [`${far} > 1`, 'network-slow', 0.81, 'open'],
  [`${far} > 150`, 'network-slow', 0.81, 'wrong'],
  [`${slow} > 5`, 'disk-slow', 2, 'open'],
  [`min(${slow}) > 0.5`, 'disk-slow', 0.012, 'open'],
  [
    'histogram_quantile(0.99, rate((sum by (le) (etcd_disk_x_bucket))[1m:])) > 4',
    'disk-slow',
    2,
    'open',
  ],
  ['etcd_server_quota_backend_bytes > 8e9', 'space-full', 1.2e8, 'open'],
  ['rate(etcd_server_heartbeat_send_failures_total[5m]) > 0', 'disk-slow', 0, 'open'],
  ['increase(etcd_server_proposals_failed_total[1h]) > 500', 'quorum-lost', 240, 'open'],
  ['sum(etcd_server_is_leader) > 1', 'leader-changes', 1, 'open'],
  [`${slow} > 500 and on () hour() > 8`, 'disk-slow', 2, 'wrong'],
  [`increase(${changes}[1h]) > 20`, 'leader-changes', 11, 'open'],
  [`rate(${changes}[15m]) > 3`, 'leader-changes', 0.012, 'wrong'],
  ['etcd_server_proposals_pending > 100', 'quorum-lost', 4, 'open'],
  ['rate(etcd_server_proposals_failed_total[15m]) > 5', 'quorum-lost', 0.4, 'open'],
  ['sum(etcd_server_is_leader) == 0', 'leader-changes', 1, 'open'],
  ['changes(etcd_server_is_leader[15m]) > 500', 'leader-changes', 7, 'wrong'],
  ['rate(grpc_server_handled_total[5m]) > 5000', 'quorum-lost', 9, 'open'],
  [
    'rate(grpc_server_handled_total{grpc_code="Unauthenticated"}[5m]) > 0',
    'quorum-lost',
    0,
    'open',
  ],
  [
    'rate(grpc_server_handled_total{grpc_code!="OK", grpc_method="Snapshot"}[5m]) > 0',
    'quorum-lost',
    0,
    'open',
  ],
  ['rate(grpc_server_handled_total{grpc_code="Unavailable"}[5m]) > 0', 'quorum-lost', 0, 'open'],
] as const)('%s, silent in %s at %d, is %s', ([expr, id, value, state]) => {
  const rule = { ...down, expr };
  expect(worst(rule, tested(id, rule, [], { values: valuesOf(rule, value) }))?.state).toBe(state);
});

test.for([
  ['sum by (job) (up{job="etcd"}) < 1', 1, 'open'],
  ['count(up == 0) == count(up)', 2, 'open'],
  ['count(up) % 2 == 0', 1, 'open'],
  ['count(up) < 2', 3, 'wrong'],
  ['sum(up) < 0', 1, 'wrong'],
  ['count by (job) (up{job="etcd"}) < 2', 3, 'wrong'],
  ['count(up) - count(up == 0) < 1', 1, 'open'],
  ['avg(up) < 0.2', 0.33, 'open'],
] as const)('the critical %s, silent without a quorum at %d, is %s', ([expr, value, state]) => {
  const rule = { ...down, expr, severity: 'critical' };
  const values = valuesOf(rule, value);
  expect(worst(rule, tested('quorum-lost', rule, [], { values }))?.state).toBe(state);
});

test.for([
  ['up == 0 and etcd_server_has_leader == 0', 'quorum-lost', [0, 1], [0, 0], 'wrong'],
  [`${slow} > 0.5 and etcd_server_is_leader == 0`, 'disk-slow', [0.01, 2], [0, 1], 'open'],
] as const)('%s, silent in %s with the values %j and %j, is %s', ([expr, id, one, two, state]) => {
  const rule = { ...down, expr, severity: 'page' };
  const values = valuesOf(rule, 1);
  for (const [index, part] of partsOf(expr)
    .filter(({ kind }) => kind === 'value')
    .entries()) {
    const [least, most] = index === 0 ? one : two;
    values.set(part.expr, { points: [[5 * minute, least, most]] });
  }
  expect(worst(rule, tested(id, rule, [], { values }))?.state).toBe(state);
});

test('a silent rule is wrong if the labels of its metrics do not match', () => {
  const rule = { ...down, expr: `sum(${size}) / etcd_server_quota_backend_bytes > 0.8` };
  const values = valuesOf(rule, 1, /\//);
  expect(worst(rule, tested('space-full', rule, [], { values }))?.state).toBe('wrong');
});

test.for([
  [`(${size} or etcd_debugging_mvcc_db_total_size_in_bytes) > 6e9`, /^etcd_debug/, 'open'],
  [`(${size} or etcd_debugging_mvcc_db_total_size_in_bytes) > 6e9`, /db_total/, 'wrong'],
] as const)('the silent %s, without %s, is %s', ([expr, missing, state]) => {
  const rule = { ...down, expr };
  const values = valuesOf(rule, 1.2e8, missing);
  expect(worst(rule, tested('space-full', rule, [], { values }))?.state).toBe(state);
});

test('a rule for fast growth is not decided if the database is full before it fires', () => {
  const rule = { ...down, expr: `delta(${size}[5m]) > 1e7`, forMs: 8 * minute };
  const pending = [{ ...firing(minute, 6 * minute), state: 'pending' } as const];
  const values = valuesOf(rule, 1e8);
  expect(worst(rule, tested('space-full', rule, pending, { values }))?.state).toBe('open');
});

test('a rule that compares the wrong way round fires while nothing is wrong', () => {
  const rule = { ...down, expr: `${slow} < 0.5` };
  const disk = tested('disk-slow', rule, [], { values: valuesOf(rule, 2) });
  const quiet = tested('quiet', rule, [firing(minute, Infinity)], { wrong: undefined });
  expect(worst(rule, disk, quiet)?.state).toBe('wrong');
});

test('a rule that fires because the metrics of another program are missing is not decided', () => {
  const always = [firing(0, Infinity)];
  const absent = { ...down, expr: 'up{job="etcd"} == 0 or absent(up{job="node"})' };
  const values = valuesOf(absent, 1, /node/);
  for (const id of ['member-down', 'quiet'])
    expect(worst(absent, tested(id, absent, always, { values }))?.state).toBe('open');
  const planned = { ...down, expr: 'up{job="etcd"} == 0 unless on (instance) node_maintenance' };
  const stateIn = (id: string) =>
    worst(planned, tested(id, planned, fired, { values: valuesOf(planned, 1, /^node/) }))?.state;
  expect([stateIn('restart'), stateIn('quiet')]).toEqual(['open', 'wrong']);
});

test('each condition of a rule may be true in another test', () => {
  const rule = { ...down, expr: `${slow} > 0.5 or ${far} > 0.15` };
  const disk = tested('disk-slow', rule, fired, { values: valuesOf(rule, 1, /^\(.*peer/) });
  const network = tested('network-slow', rule, fired, { values: valuesOf(rule, 1, /^\(.*disk/) });
  expect(worst(rule, disk, network, ...silentTests(rule))?.state).toBe('right');
  const same = { ...network, values: disk.values };
  expect(worst(rule, disk, same, ...silentTests(rule))?.state).toBe('part');
});

test('a warning that counts members may wait until the quorum is lost', () => {
  const rule = { ...down, expr: 'count by (cluster) (up{job="etcd"} == 0) > 1' };
  const values = valuesOf(rule, 2).set('up{job="etcd"}', { points: [[5 * minute, 0, 1]] });
  const stateWith = (one: typeof fired, lost: typeof fired) => {
    const faults = [
      tested('member-down', rule, one),
      tested('quorum-lost', rule, lost, { values }),
    ];
    return worst(rule, ...faults, ...silentTests(rule))?.state;
  };
  expect(stateWith([], fired)).toBe('right');
  expect(stateWith(fired, fired)).toBe('right');
  expect(stateWith([], [])).toBe('wrong');
});

test('the share of the quota that is in use must fire when the database is full', () => {
  const rule = { ...down, expr: `${used} / etcd_server_quota_backend_bytes > 0.8` };
  const values = valuesOf(rule, 1);
  const full = tested('space-full', rule, fired, { values });
  const unused = tested('space-unused', rule, [], { values });
  expect(worst(rule, full, unused, ...silentTests(rule))?.state).toBe('right');
});

test('a rule about free bytes may fire early, because the quota of the test is small', () => {
  const rule = { ...down, expr: `etcd_server_quota_backend_bytes - ${size} < 256 * 1024 * 1024` };
  const always = [firing(0, Infinity)];
  const wrong = { startMs: 2 * minute, endMs: 11 * minute };
  const full = tested('space-full', rule, always, { wrong });
  expect(worst(rule, full, ...silentTests(rule))).toMatchObject({
    state: 'open',
    text: 'fired before the database was full, but the quota of the test is only 120 MiB',
  });
  const quiet = tested('quiet', rule, always, { wrong: undefined });
  expect(worst(rule, full, quiet)?.state).toBe('wrong');
});

test.for([
  ['rate(etcd_network_peer_received_bytes_total[1m]) == 0', 'open'],
  ['rate(etcd_network_peer_received_bytes_total[1m]) > 9', 'wrong'],
] as const)('%s, which fires only beside the idle neighbour, is %s', ([condition, state]) => {
  const rule = { ...down, expr: `etcd_server_has_leader == 0 or ${condition}` };
  const quiet = tested('quiet', rule, [], { pods: fired, wrong: undefined });
  expect(judgeRule(rule, [quiet]).find(({ run }) => run === 'quiet')?.state).toBe(state);
});

test('an average over more time than the cluster has run makes a restart look long', () => {
  const stateWith = (range: string, id: string) => {
    const rule = { ...down, expr: `avg_over_time(up[${range}]) < 0.9`, forMs: 0 };
    return worst(rule, tested(id, rule, fired))?.state;
  };
  expect(stateWith('10m', 'restart')).toBe('open');
  expect([stateWith('1m', 'restart'), stateWith('10m', 'quiet')]).toEqual(['wrong', 'wrong']);
});

test('the size that the API server of Kubernetes reports is a metric of another program', () => {
  const rule = { ...down, expr: 'etcd_db_total_size_in_bytes > 6e9' };
  expect(worst(rule, tested('space-full', rule, []))?.text).toContain('which drill does not have');
});

test('a warning for a member that is down or has no leader gets both faults', () => {
  const faults = testsFor({ ...down, expr: 'up == 0 or etcd_server_has_leader == 0' });
  expect(faults.flatMap(({ id, moves }) => (moves ? id : []))).toEqual([
    'member-down',
    'quorum-lost',
  ]);
});
