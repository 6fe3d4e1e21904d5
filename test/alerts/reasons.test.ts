import { expect, test } from 'vitest';
import { dependenceOf } from '../../src/alerts/reasons.ts';

test.each([
  ['deriv(etcd_server_leader_changes_seen_total[1h]) > 0.01', true],
  ['predict_linear(etcd_server_leader_changes_seen_total[1h], 3600) > 10', true],
  ['deriv(etcd_server_leader_changes_seen_total[1m]) > 0.01', false],
])('after 2 minutes, %s may look back to before the start: %s', (expr, looksBack) => {
  const rule = { name: 'Changes', expr, forMs: 0, annotations: '{}' };
  expect(dependenceOf(rule, 120_000)?.includes('before the start') ?? false).toBe(looksBack);
});
