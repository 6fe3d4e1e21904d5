import { expect, test } from 'vitest';
import { judgeRule, type Rule, type RuleTest } from '../../src/alerts/judge-rule.ts';
import { down, firing, minute, tested, valuesOf } from '../fixtures/alert-tests.ts';

const fired = [firing(2 * minute, 12 * minute)];
const changes = 'increase(etcd_server_leader_changes_seen_total[1h])';

const resultOf = (rule: Rule, one: RuleTest) => judgeRule(rule, [one]).find(({ run }) => run);

test.for([
  ['up{job="etcd-backup"} == 0', 'open'],
  ['up{job=~"etcd-(operator|exporter)"} == 0', 'open'],
  ['up{app="postgres"} == 0', 'open'],
  ['up{job="etcd"} == 0 and on () up{job="etcd-backup"} == 0', 'open'],
  ['up == 0', 'wrong'],
  ['up{env!="test"} == 0', 'wrong'],
  ['up{job="kube-etcd", env="prod"} == 0', 'wrong'],
  ['up{job=~".*etcd.*"} == 0', 'wrong'],
] as const)('the critical %s, which fires for one member, is %s', ([expr, state]) => {
  const rule = { ...down, expr, severity: 'critical' };
  expect(resultOf(rule, tested('member-down', rule, fired))?.state).toBe(state);
});

test.for([
  'sum_over_time(up[1m]) < 10',
  'count_over_time(up[1m]) < 10',
  'time() - timestamp(up) > 10',
  'up unless max_over_time(etcd_server_has_leader[10s]) == 1',
])('%s may be for another scrape interval', (expr) => {
  const rule = { ...down, expr };
  expect(resultOf(rule, tested('quiet', rule, fired, { wrong: undefined }))?.state).toBe('open');
});

test('a gauge that only grows may be in rate()', () => {
  const applied = 'etcd_server_proposals_applied_total';
  const expr = `rate(etcd_server_slow_apply_total[5m]) / rate(${applied}[5m]) > 0.01`;
  const rule = { ...down, expr };
  const values = valuesOf(rule, 1).set(applied, { type: 'gauge', points: [] });
  const one = tested('defragmentation', rule, fired, { values, wrong: undefined });
  expect(resultOf(rule, one)?.state).toBe('open');
});

test.for([
  `${changes} + increase(etcd_server_proposals_failed_total[1h]) > 5`,
  `${changes} * 24 > 50`,
])('the limit of %s is not a number of leader changes', (expr) => {
  const rule = { ...down, expr };
  expect(resultOf(rule, tested('restart', rule, fired))?.text).not.toContain('counts restarts');
});

test.for([
  ['quiet', 0, 'wrong'],
  ['quiet', 1, 'open'],
  ['transfer', 2, 'wrong'],
  ['transfer', 4, 'open'],
] as const)('a rule about the leader that fires in %s after %d changes is %s', ([id, n, state]) => {
  const rule = { ...down, expr: `${changes} > 0` };
  const electionsMs = [5000, ...Array.from({ length: n }, () => 1.5 * minute)];
  const one = tested(id, rule, fired, { electionsMs, wrong: undefined });
  expect(resultOf(rule, one)?.state).toBe(state);
});

test('a quantile without rate() is not right, even if a young cluster makes it fire and clear', () => {
  const quantile = 'histogram_quantile(0.9, etcd_disk_wal_fsync_duration_seconds_bucket)';
  const rule = { ...down, expr: `${quantile} > 0.5 and on (instance) up == 1` };
  expect(resultOf(rule, tested('disk-slow', rule, fired))).toMatchObject({
    state: 'open',
    text: expect.stringContaining('without `rate()`') as string,
  });
});

const fsync = 'etcd_disk_wal_fsync_duration_seconds';
const watchers = 'etcd_debugging_mvcc_slow_watcher_total / etcd_debugging_mvcc_watcher_total';

test.for([
  [`${fsync}_sum{job="etcd"} / ${fsync}_count > 0.05`, 'open'],
  [`avg_over_time((${fsync}_sum / ${fsync}_count)[1m:]) > 0.05 and rate(up[1m]) == 0`, 'open'],
  [`1 - sum(${fsync}_bucket{le="0.128"}) / sum(${fsync}_count) > 0.05`, 'open'],
  [`histogram_quantile(0.95, sum_over_time(${fsync}_bucket[1m])) > 0.1`, 'open'],
  [`increase(${fsync}_sum[1m]) / ${fsync}_count > 0.05`, 'open'],
  [`increase(${fsync}_sum[1m]) / (${fsync}_count > 0) > 0.05`, 'open'],
  [`1000 * (rate(${fsync}_sum[1m]) and ${fsync}_count > 0) > 500`, 'right'],
  [`${fsync}_sum > 0.12 * ${fsync}_count`, 'open'],
  [`${fsync}_sum - 0.12 * ${fsync}_count > 0`, 'open'],
  [`${fsync}_sum / (time() - process_start_time_seconds) > 0.5`, 'open'],
  [`(max_over_time(${fsync}_sum[1m]) - min_over_time(${fsync}_sum[1m])) / 60 > 0.5`, 'right'],
  [`sum(rate(${fsync}_sum[1m])) / count(${fsync}_sum) > 0.5`, 'right'],
  [`rate(${fsync}_sum[1m]) > 0.5 and ${fsync}_count > 100`, 'right'],
  [`rate(${fsync}_sum[1m]) * (${fsync}_count > bool 100) > 0.5`, 'right'],
  [`rate(${fsync}_sum[1m]) / rate(${fsync}_count[1m]) > 0.05`, 'right'],
  [
    `(${fsync}_sum - ${fsync}_sum offset 1m) / (${fsync}_count - ${fsync}_count offset 1m) > 1`,
    'right',
  ],
  [`${watchers} > 0.1 and rate(${fsync}_sum[1m]) > 0.5`, 'right'],
] as const)('the ratio %s, which fires and clears on a young cluster, is %s', ([expr, state]) => {
  const rule = { ...down, expr };
  expect(resultOf(rule, tested('disk-slow', rule, fired))?.state).toBe(state);
});

test('an alert that clears during the outage is not right because the recovery fires it again', () => {
  const rule = { ...down, expr: 'sum(changes(up[5m])) > 0' };
  const resultWith = (againMs: number) => {
    const spans = [firing(2 * minute, 6 * minute), firing(againMs, 16 * minute)];
    return resultOf(rule, tested('member-down', rule, spans));
  };
  expect(resultWith(12 * minute)).toMatchObject({
    state: 'part',
    text: expect.stringContaining('cleared 5 min before its end') as string,
  });
  expect(resultWith(6 * minute)?.state).toBe('right');
});

test('silence says nothing if the fault was not injected', () => {
  const rule = { ...down, expr: 'sum(up) < 2', severity: 'critical' };
  expect(resultOf(rule, tested('member-down', rule, [], { wrong: undefined }))?.state).toBe('open');
});

test("the rule of etcd's mixin counts restarts as leader changes", () => {
  const seen = 'etcd_server_leader_changes_seen_total{job=~".*etcd.*"}';
  const expr = `increase((max without (instance) (${seen}) or 0*absent(${seen}))[15m:1m]) >= 4`;
  const rule = { ...down, expr };
  expect(resultOf(rule, tested('restart', rule, fired))?.text).toContain('counts restarts');
});
