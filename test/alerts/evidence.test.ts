import { expect, test } from 'vitest';
import { judgeRule, type Rule, type RuleTest, testsFor } from '../../src/alerts/judge-rule.ts';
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
const buckets = 'etcd_disk_wal_fsync_duration_seconds_bucket';
const slow = `histogram_quantile(0.99, rate(${buckets}[5m]))`;
const size = 'etcd_mvcc_db_total_size_in_bytes';
const share = `${size} / etcd_server_quota_backend_bytes`;
const failed = 'etcd_server_proposals_failed_total';

const resultOf = (rule: Rule, one: RuleTest) => judgeRule(rule, [one]).find(({ run }) => run);

test.for([
  [`min(${slow}) * 1000 > 500`, 'disk-slow', 12, 'it saw 12, and its limit is 500'],
  [`${slow} > 500`, 'disk-slow', 2, 'it saw 2 s, and its limit is 500'],
  [`histogram_quantile(0.99, ${buckets} - ${buckets} offset 1m) > 20`, 'disk-slow', 2, 'saw 2 s'],
  [`${slow} > 9 * histogram_quantile(0.99, ${buckets})`, 'disk-slow', 2, 'a worse fault'],
  [`${size} > 6 * 1024 ^ 3`, 'space-full', 1.2e8, 'it saw 120000000'],
  [`${share} > 1.1`, 'space-full', 1, 'its limit is 1.1'],
  [`count(${share} > 0.8) > 3`, 'space-full', 3, 'its limit is 3'],
  [`${share} > 80 or ${size} > 6e9`, 'space-full', 1, 'a worse fault'],
  [`rate(${failed}[15m]) > 5`, 'quorum-lost', 0.4, '5 per second, which is 4500 in 15 minutes'],
  // Service discovery removes targets.
  ['count(up) < 2', 'quorum-lost', 3, 'it saw 3, and its limit is 2'],
  ['up == 0 and on () (hour() >= 8 < 18)', 'member-down', 1, 'a worse fault'],
] as const)('%s, silent in %s at %d, is not decided', ([expr, id, value, told]) => {
  const rule = { ...down, expr, severity: id === 'member-down' ? 'warning' : 'critical' };
  const result = resultOf(rule, tested(id, rule, [], { values: valuesOf(rule, value) }));
  expect(result).toMatchObject({ state: 'open', text: expect.stringContaining(told) as string });
});

test.for([
  'etcd_server_version{server_version="3.5.16"}',
  'grpc_server_handled_total{grpc_method="Txn", grpc_code="Failed"}',
  'etcd_backup_age_seconds',
  'etcd_network_peer_received_failures_total',
  'up{job="node"}',
])('a rule that lacks %s is not decided, whatever it does', (selector) => {
  const rule = { ...down, expr: `etcd_server_has_leader == 0 unless ${selector}` };
  const values = valuesOf(rule, 1);
  values.delete(selector);
  const quiet = tested('quiet', rule, fired, { values, wrong: undefined });
  for (const one of [
    ...[[], fired].map((spans) => tested('quorum-lost', rule, spans, { values })),
    quiet,
  ])
    expect(resultOf(rule, one)).toMatchObject({
      state: 'open',
      text: expect.stringContaining(`\`${selector}\``) as string,
    });
});

test('a silent rule whose sides have other labels is told so', () => {
  const rule = { ...down, expr: `sum(${size}) / etcd_server_quota_backend_bytes > 0.8` };
  const values = valuesOf(rule, 1, /\//);
  expect(worst(rule, tested('space-full', rule, [], { values }))?.text).toContain('has no value');
});

test.for([
  ['up{job="etcd"} == 0', 'wrong'],
  ['etcd_server_is_leader == 0', 'wrong'],
  ['count(up == 0) > 0', 'wrong'],
  ['increase(etcd_server_leader_changes_seen_total[1h]) > 0', 'wrong'],
  ['sum(up) <= 3', 'open'],
  ['SUM(up) < 5', 'open'],
  ['up unless up offset 1h', 'open'],
  [`${slow} > 0.01`, 'open'],
  [`${size} > 1e6`, 'open'],
  ['sum(rate(grpc_server_handled_total[5m])) < 100', 'open'],
] as const)('%s, which fires while nothing is wrong, is %s', ([expr, state]) => {
  const rule = { ...down, expr };
  expect(resultOf(rule, tested('quiet', rule, fired, { wrong: undefined }))).toMatchObject({
    state,
    text: expect.stringMatching(/^fires while nothing is wrong/) as string,
  });
});

test.for([
  [`histogram_quantile(0.99, ${buckets}) > 0.5`, 'disk-slow', 'without `rate()`'],
  [`sum by (job) (${failed}) > 5 # too many`, 'quorum-lost', 'never decreases'],
  [`(${share}) > 80`, 'space-full', 'a full database is at about 1, and its limit is 80'],
] as const)('%s is wrong, whatever it does on a young cluster', ([expr, id, told]) => {
  const rule = { ...down, expr };
  const values = valuesOf(rule, 1).set(failed, { type: 'counter', points: [] });
  for (const spans of [[], fired])
    expect(worst(rule, tested(id, rule, spans, { values }), ...silentTests(rule))).toMatchObject({
      state: 'wrong',
      text: expect.stringContaining(told) as string,
    });
});

test.for([
  ['increase', 'defragmentation', 'wrong'],
  ['increase', 'quiet', 'open'],
  ['delta', 'defragmentation', 'open'],
] as const)('%s() of the size, which fires in %s, is %s', ([name, id, state]) => {
  const rule = { ...down, expr: `${name}(${size}[1h]) > 100*1024*1024` };
  const values = valuesOf(rule, 2e8).set(size, { type: 'gauge', points: [] });
  expect(resultOf(rule, tested(id, rule, fired, { values, wrong: undefined }))?.state).toBe(state);
});

test('a rule that fails only beside a second cluster is not decided', () => {
  const rule = { ...down, expr: 'sum(up{job="etcd"}) < 2', severity: 'critical' };
  expect(resultOf(rule, tested('quorum-lost', rule, fired, { pods: [] }))?.state).toBe('open');
  for (const labels of [{}, { cluster: 'neighbour' }]) {
    const pods = fired.map((span) => ({ ...span, labels }));
    expect(resultOf(rule, tested('quiet', rule, [], { pods, wrong: undefined }))?.state).toBe(
      'open',
    );
  }
});

test('a rule for low values that fires too early is told with the lowest', () => {
  const rule = { ...down, expr: 'sum(up) < 3', severity: 'critical' };
  const values = valuesOf(rule, 3).set('sum(up)', { points: [[minute, 2, 3]] });
  expect(worst(rule, tested('member-down', rule, fired, { values }))?.text).toMatch(
    /: it saw 2, and its limit is 3; its numbers may be for more than three members$/,
  );
});

test('keywords may be in capitals', () => {
  const counts = testsFor({ ...down, expr: 'COUNT(up == 0) > 1' });
  expect(counts.map(({ id }) => id)).toContain('quorum-lost');
});
