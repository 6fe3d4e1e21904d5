import { expect, test } from 'vitest';
import { testsFor } from '../../src/alerts/judge-rule.ts';
import { down, firing, minute, silentTests, tested, worst } from '../fixtures/alert-tests.ts';

const fired = [firing(2 * minute, 12 * minute)];

test.for([
  ['sum by (job) (etcd_server_is_leader) == 0', 'quorum-lost'],
  ['sum by (job) (max_over_time(etcd_server_is_leader[1m])) < 1', 'quorum-lost'],
  ['changes(etcd_server_is_leader[15m]) > 3', 'leader-changes'],
  ['etcd_server_is_leader != etcd_server_is_leader offset 1m', 'leader-changes'],
] as const)('%s must fire only in %s', ([expr, id]) => {
  const faults = testsFor({ ...down, expr }).filter(({ moves }) => moves);
  expect(faults.map((each) => each.id)).toEqual([id]);
});

test.for([
  ['critical', fired, 'open'],
  ['critical', [], 'right'],
  ['warning', fired, 'right'],
] as const)(
  'a %s rule that counts members with a leader, with %j while one is down, is %s',
  ([severity, spans, state]) => {
    const rule = { ...down, expr: 'sum by (job) (etcd_server_has_leader) < 3', severity };
    const faults = [tested('quorum-lost', rule, fired), tested('member-down', rule, spans)];
    expect(worst(rule, ...faults, ...silentTests(rule))?.state).toBe(state);
  },
);
