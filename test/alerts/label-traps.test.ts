import { expect, test } from 'vitest';
import { down, firing, minute, silentTests, tested, worst } from '../fixtures/alert-tests.ts';

const full = 'etcd_mvcc_db_total_size_in_bytes > 1e8';

test.for([
  ['space-full', full, minute, { usage: '{{ $value }}' }, 'open'],
  ['space-full', full, 0, { usage: '{{ $value }}' }, 'right'],
  ['member-down', 'up == 0', minute, { up: '{{ $value }}' }, 'right'],
  ['member-down', 'up == 0', minute, { instance: 'etcd-prod' }, 'open'],
  ['member-down', 'up == 0', minute, { instance: '{{ $labels.instance }}' }, 'right'],
  ['member-down', 'up{instance="m1:2379"} == 0', minute, { instance: 'm1' }, 'right'],
  ['member-down', 'up == 0', minute, { instance: '{{ $labels.job }}-member' }, 'open'],
  ['member-down', 'up == 0', minute, { instance: '{{ index $labels "pod" }}' }, 'right'],
  ['member-down', 'up == 0 and on() hour() >= 8', minute, {}, 'open'],
  ['member-down', 'min(up) == 0', minute, { instance: 'etcd-prod' }, 'right'],
] as const)('%s: `%s` for %i ms with %j is %s', ([id, expr, forMs, labels, state]) => {
  const rule = { ...down, expr, forMs, labels: JSON.stringify(labels) };
  const fired = tested(id, rule, [firing(2 * minute, 12 * minute)]);
  expect(worst(rule, fired, ...silentTests(rule))?.state).toBe(state);
});
