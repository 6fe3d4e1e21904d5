import { expect, test } from 'vitest';
import { dependenceOf, extrapolatedIn } from '../../src/alerts/reasons.ts';

const ruleWith = (expr: string) => ({ name: 'Rule', expr, forMs: 0, annotations: '{}' });

test.each([
  ['deriv(etcd_server_leader_changes_seen_total[1h]) > 0.01', true],
  ['predict_linear(etcd_server_leader_changes_seen_total[1h], 3600) > 10', true],
  ['deriv(etcd_server_leader_changes_seen_total[1m]) > 0.01', false],
])('after 2 minutes, %s may look back to before the start: %s', (expr, looksBack) => {
  const rule = ruleWith(expr);
  expect(dependenceOf(rule, 120_000)?.includes('before the start') ?? false).toBe(looksBack);
});

test.each(['count_values("state", up == 1) < 5', 'topk(3, up) == 0'])(
  '%s may be for more members',
  (expr) => {
    const rule = ruleWith(expr);
    expect(dependenceOf(rule, 120_000)).toContain('more than three members');
  },
);

test.each([
  ['2.2', true],
  ['0', false],
])('a limit of %s on the left may be reached by extrapolation: %s', (limit, mayBe) => {
  const rule = ruleWith(`${limit} < increase(etcd_server_leader_changes_seen_total[1h])`);
  const ran = { electionsMs: [0, 1, 2] } as unknown as Parameters<typeof extrapolatedIn>[1];
  expect(extrapolatedIn(rule, ran, 120_000) !== undefined).toBe(mayBe);
});

test.each([
  ['count(count by (cluster) (up{job="etcd"})) <= 1', true],
  ['count by (cluster) (up{job="etcd"} == 0) > 0', false],
  ['count(max by (instance) (up{job="etcd"}) == 0) > 0', false],
])('%s may count clusters: %s', (expr, mayCount) => {
  expect(dependenceOf(ruleWith(expr), 120_000)?.includes('count clusters') ?? false).toBe(mayCount);
});
