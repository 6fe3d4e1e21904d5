import { expect, test } from 'vitest';
import { judgeRule, testsFor, type Rule } from '../../src/alerts/judge-rule.ts';
import { metricsOf, testsThatMove } from '../../src/alerts/tests.ts';
import {
  down,
  firing,
  minute,
  silentTests,
  tested,
  valuesOf,
  worst,
} from '../fixtures/alert-tests.ts';

const fired = [firing(2 * minute, 12 * minute)];
const slow = 'histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket[5m]))';
const far = 'histogram_quantile(0.99, rate(etcd_network_peer_round_trip_time_seconds_bucket[5m]))';
const size = 'etcd_mvcc_db_total_size_in_bytes';
const used = 'etcd_mvcc_db_total_size_in_use_in_bytes';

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

test('a rule that fires because the metrics of another program are missing is not decided', () => {
  const always = [firing(0, Infinity)];
  const absent = { ...down, expr: 'up{job="etcd"} == 0 or absent(up{job="node"})' };
  const values = valuesOf(absent, 1, /node/);
  for (const id of ['member-down', 'quiet'])
    expect(worst(absent, tested(id, absent, always, { values }))?.state).toBe('open');
  const planned = { ...down, expr: 'up{job="etcd"} == 0 unless on (instance) node_maintenance' };
  const stateIn = (id: string) =>
    worst(planned, tested(id, planned, fired, { values: valuesOf(planned, 1, /^node/) }))?.state;
  expect(stateIn('restart')).toBe('open');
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
  expect(stateWith([], [])).toBe('open');
});

test('the share of the quota that is in use must fire when the database is full', () => {
  const rule = { ...down, expr: `${used} / etcd_server_quota_backend_bytes > 0.8` };
  const values = valuesOf(rule, 1);
  const full = tested('space-full', rule, fired, { values });
  const unused = tested('space-unused', rule, [], { values });
  expect(worst(rule, full, unused, ...silentTests(rule))?.state).toBe('right');
});

test('an average over more time than the cluster has run makes a restart look long', () => {
  const stateWith = (range: string, id: string) => {
    const rule = { ...down, expr: `avg_over_time(up[${range}]) < 0.9`, forMs: 0 };
    return worst(rule, tested(id, rule, fired))?.state;
  };
  expect(stateWith('10m', 'restart')).toBe('open');
  expect(stateWith('1m', 'restart')).toBe('wrong');
});

test('a warning for a member that is down or has no leader gets both faults', () => {
  const faults = testsFor({ ...down, expr: 'up == 0 or etcd_server_has_leader == 0' });
  expect(faults.flatMap(({ id, moves }) => (moves ? id : []))).toEqual([
    'member-down',
    'quorum-lost',
  ]);
});

test.for([
  ['etcd_server_is_leader{job="etcd", site="dr"} == 1', 'open'],
  ['etcd_server_is_leader{instance!~"main-.*"} == 1', 'open'],
  ['count by (node) (up{job="etcd"}) > 1', 'open'],
  ['etcd_server_is_leader unless on (zone) up == 0', 'open'],
  ['etcd_server_is_leader{job="etcd", env="prod"} == 1', 'wrong'],
  ['etcd_server_is_leader{role=~".+"} == 1', 'open'],
  ['etcd_server_is_leader{site=~".*", instance=~".+"} == 1', 'wrong'],
  ['count by (cluster, job) (up{job="etcd"}) > 1', 'wrong'],
  ['max by (instance) (etcd_server_is_leader) == 1', 'wrong'],
] as const)('%s, which always fires for the members of drill, is %s', ([expr, state]) => {
  const rule = { ...down, expr };
  const always = tested('transfer', rule, [firing(0, Infinity)], { values: valuesOf(rule, 1) });
  expect(worst(rule, always)?.state).toBe(state);
});

test.for([
  [{ forMs: 0 }, 1, 'open'],
  [{ forMs: 0 }, 0, 'right'],
  [{ forMs: 0, everyMs: minute }, 0, 'open'],
  [{ forMs: minute }, 1, 'right'],
  [{ forMs: minute, expr: 'min_over_time(up[2m]) == 0' }, 1, 'open'],
  [{ forMs: 3 * minute, expr: 'min_over_time(up[2m]) == 0' }, 1, 'right'],
] as const)('silence in restarts with %o, if `up` fell to %d, is %s', ([fields, up, state]) => {
  const [rule, { forMs }] = [{ ...down, ...fields }, fields];
  const restart = tested('restart', rule, [], { values: valuesOf(rule, up) });
  const oneDown = tested('member-down', rule, [firing(minute + 20_000 + forMs, 11 * minute)]);
  expect(judgeRule(rule, [oneDown, restart]).find(({ run }) => run === 'restart')?.state).toBe(
    state,
  );
});

test.for([
  [{ severity: 'page' }, 'open'],
  [{ everyMs: minute }, 'open'],
  [{ expr: 'etcd_server_has_leader == 0', severity: 'critical' }, 'open'],
  [{ expr: 'count(etcd_server_has_leader{job="etcd"}) < 3' }, 'open'],
  [{ expr: 'up{job="etcd"} == 0 unless on (instance) maintenance_mode' }, 'open'],
  [{ expr: 'increase(etcd_network_peer_sent_failures_total[1m]) > 9' }, 'right'],
] as const)(
  'a rule with %j that fired at once in its fault, and is silent in restarts, is %s',
  ([change, state]) => {
    const rule: Rule = { ...down, forMs: 0, ...change };
    const faults = testsThatMove(metricsOf(rule.expr), rule.severity);
    const atOnce = firing(minute + 20_000 + (rule.everyMs ?? 0), 11 * minute);
    const tests = testsFor(rule).map((each) =>
      tested(each.id, rule, faults.includes(each) ? [atOnce] : []),
    );
    expect(judgeRule(rule, tests).find(({ run }) => run === 'restart')?.state).toBe(state);
  },
);

test('no test has to trigger `or absent_over_time()`', () => {
  const rule = {
    ...down,
    expr: 'up{job="etcd"} == 0 or absent_over_time(up{job="etcd"}[5m])',
    forMs: 5 * minute,
  };
  const values = valuesOf(rule, 0, /^\(absent/);
  const stopped = tested('member-down', rule, [firing(6.5 * minute, 11.5 * minute)], { values });
  const findings = judgeRule(rule, [stopped, ...silentTests(rule)]);
  expect(findings.find(({ run }) => run === 'member-down')?.state).toBe('right');
});
