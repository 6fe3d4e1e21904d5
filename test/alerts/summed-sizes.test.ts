import { expect, test } from 'vitest';
import { down, firing, minute, silentTests, tested, worst } from '../fixtures/alert-tests.ts';

test.for([
  ['sum by (cluster) (SIZE) / max by (cluster) (QUOTA) > 0.8', 'open'],
  ['sum without (instance) (SIZE) / max without (instance) (QUOTA) > 0.8', 'open'],
  ['sum without (job) (SIZE) / max without (job) (QUOTA) > 0.8', 'right'],
  ['sum by (pod_name) (SIZE) / max by (pod_name) (QUOTA) > 0.8', 'right'],
  ['sum(SIZE) / sum(QUOTA) > 0.8', 'right'],
  ['sum by (instance) (SIZE) / max by (instance) (QUOTA) > 0.8', 'right'],
  ['sum(SIZE) / count(SIZE) / max(QUOTA) > 0.8', 'right'],
  ['max(SIZE) / max(QUOTA) > 0.8', 'right'],
  ['sum(SIZE) > 3e8', 'right'],
] as const)('%s is %s', ([text, state]) => {
  const expr = text
    .replaceAll('SIZE', 'etcd_mvcc_db_total_size_in_bytes')
    .replaceAll('QUOTA', 'etcd_server_quota_backend_bytes');
  const rule = { ...down, expr };
  const fired = tested('space-full', rule, [firing(2 * minute, 12 * minute)]);
  const found = worst(rule, fired, tested('space-unused', rule, []), ...silentTests(rule));
  expect(found?.state).toBe(state);
});
