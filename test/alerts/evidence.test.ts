import { expect, test } from 'vitest';
import { judgeRule, type Rule, testsFor } from '../../src/alerts/judge-rule.ts';
import { partsOf } from '../../src/alerts/promql.ts';
import { unmatchedLabels } from '../../src/alerts/setups.ts';
import { whyUnfit } from '../../src/alerts/unfit.ts';
import type { AlertSpan } from '../../src/facts/alerts.ts';
import { down, firing, minute, tested, worst } from '../fixtures/alert-tests.ts';

const size = 'etcd_mvcc_db_total_size_in_bytes';

/** Every part of the rule has these values, one a minute from the start of the fault on. */
const valuesOf = ({ expr }: Rule, ...values: number[]) =>
  new Map(
    partsOf(expr).map((part) => [
      part.expr,
      { points: values.map((value, index) => [(1 + index) * minute, value, value] as const) },
    ]),
  );

test.for([
  [[0, 0, 9, 0, 0, 0, 0, 0], 'open'],
  [[0, 0, 0, 0, 9, 9, 9, 9], 'wrong'],
] as const)('a silent rule whose limit is 5 is, with the values %j, %s', ([seen, state]) => {
  const rule = { ...down, expr: 'etcd_server_proposals_pending > 5' };
  const values = valuesOf(rule, ...seen);
  expect(worst(rule, tested('quorum-lost', rule, [], { values }))?.state).toBe(state);
});

test('a rule for low values that fires too early is told with the lowest', () => {
  const rule = { ...down, expr: 'sum(up) < 3', severity: 'critical' };
  const values = valuesOf(rule, 3, 2, 3);
  const one = tested('member-down', rule, [firing(2 * minute, 12 * minute)], { values });
  expect(worst(rule, one)?.text).toMatch(/: it saw 2, and its limit is 3$/);
});

test('keywords may be in capitals', () => {
  const counts = testsFor({ ...down, expr: 'COUNT(up == 0) > 1' });
  expect(counts.map(({ id }) => id)).toContain('quorum-lost');
  expect(whyUnfit('SUM(up) < 5', unmatchedLabels([]))).toContain('expects 5 members');
  const rule = { ...down, expr: 'up == 0 UNLESS ON (job) etcd_server_has_leader' };
  const values = valuesOf(rule, 0);
  expect(worst(rule, tested('member-down', rule, [], { values }))?.state).toBe('open');
});

test.for([
  [`predict_linear(${size}[1h], 86400) > 2e9`, 'defragmentation', 'open'],
  [`${size} > 1.5 * ${size} offset 5m`, 'defragmentation', 'open'],
  [`deriv(${size}[5m]) > 0`, 'quiet', 'wrong'],
  [`${size} > 1e6`, 'defragmentation', 'wrong'],
] as const)('%s, firing in %s, is %s', ([expr, id, state]) => {
  const rule = { ...down, expr };
  const one = tested(id, rule, [firing(2 * minute, 4 * minute)], { wrong: undefined });
  expect(judgeRule(rule, [one]).find(({ run }) => run === id)?.state).toBe(state);
});

test('a rule that is only pending with a `pod` label has the right labels', () => {
  const fired = firing(2 * minute, 12 * minute);
  const stateWith = (...pods: AlertSpan[]) =>
    judgeRule(down, [tested('member-down', down, [fired], { pods })]).find(({ run }) => run)?.state;
  expect(stateWith({ ...fired, state: 'pending' })).toBe('open');
  expect(stateWith({ ...fired, state: 'pending', labels: { cluster: 'neighbour' } })).toBe('wrong');
  expect(stateWith()).toBe('wrong');
});

test.for([
  ['sum by (site) (up{job="etcd"})', 'open'],
  ['sum(up{job="etcd"}) by (job)', 'open'],
  ['sum(up{job="etcd", namespace="shop"})', 'open'],
  ['sum(up{job="etcd-events"})', 'open'],
  ['sum(up{job="etcd"})', 'wrong'],
  ['sum by (cluster, site) (up{job="etcd"})', 'wrong'],
  ['sum without (instance) (up{job="etcd", env="prod"})', 'wrong'],
] as const)('%s, right only without a second cluster, is %s', ([value, state]) => {
  const rule = { ...down, expr: `${value} < 2`, severity: 'critical' };
  const fired = [firing(2 * minute, 12 * minute)];
  const stateIn = (one: ReturnType<typeof tested>) =>
    judgeRule(rule, [one]).find(({ run }) => run)?.state;
  expect(stateIn(tested('quorum-lost', rule, fired, { pods: [] }))).toBe(state);
  expect(stateIn(tested('quiet', rule, [], { pods: fired, wrong: undefined }))).toBe(state);
  expect(stateIn(tested('quiet', rule, fired, { wrong: undefined }))).toBe('wrong');
});

test.for([
  ['grpc_server_handled_total{grpc_service="shop.Orders"}', 'open'],
  ['grpc_server_handled_total{grpc_method="PlaceOrder"}', 'open'],
  ['grpc_server_handled_total{job="shop"}', 'open'],
  ['grpc_client_handled_total', 'open'],
  ['etcd_network_peer_received_failures_total', 'open'],
  ['etcd_network_snapshot_receive_inflights_total', 'open'],
  ['etcd_network_peer_recieved_failures_total', 'wrong'],
  ['grpc_server_handled_total{grpc_service="etcdserverpb.Kv"}', 'wrong'],
  ['grpc_server_handled_total{grpc_method="Txn", grpc_code="Failed"}', 'wrong'],
  ['grpc_server_handled_total{grpc_method!="Ping", grpc_code="Failed"}', 'wrong'],
] as const)('a rule that is silent without %s is %s', ([selector, state]) => {
  const rule = { ...down, expr: `${selector} > 0 and on (instance) etcd_server_has_leader == 0` };
  const values = new Map(
    ['grpc_server_handled_total', 'etcd_server_has_leader'].map((name) => [name, { points: [] }]),
  );
  expect(worst(rule, tested('quorum-lost', rule, [], { values }))?.state).toBe(state);
});
