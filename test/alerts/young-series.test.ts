import { expect, test } from 'vitest';
import { down, firing, minute, tested, worst } from '../fixtures/alert-tests.ts';

const changes = 'etcd_server_leader_changes_seen_total';

/** The rule fires in the second minute, after two changes on purpose. */
function afterTwoChanges(value: string, limit: string, seen = 3) {
  const rule = { ...down, forMs: 0, expr: `${value} ${limit}` };
  const values = new Map(
    [changes, value].map((expr) => [expr, { points: [[minute, seen, seen] as const] }]),
  );
  const more = { values, electionsMs: [10, minute, 1.2 * minute] };
  return worst(rule, tested('transfer', rule, [firing(1.5 * minute, 2 * minute)], more));
}

test.for([
  [`increase(${changes}[15m])`, '> 2.5', 'open'],
  [`rate(${changes}[15m]) * 900`, '> 2.5', 'open'],
  [`round(increase(${changes}[15m]))`, '> 2', 'open'],
  // These fire on a cluster of any age.
  [`increase(${changes}[15m])`, '> 2', 'wrong'],
  [`round(increase(${changes}[15m]))`, '> 1', 'wrong'],
  [`rate(${changes}[15m])`, '> 0', 'wrong'],
  [`changes(${changes}[15m])`, '> 1', 'wrong'],
  [`increase(${changes}[1m])`, '> 2.5', 'wrong'],
] as const)('%s %s, which fires after two changes, is %s', ([value, limit, state]) => {
  expect(afterTwoChanges(value, limit)?.state).toBe(state);
});

test('a value that was sampled below the limit is not given as the reason for firing', () => {
  const textAt = (seen: number) =>
    afterTwoChanges(`increase(${changes}[15m])`, '> 2.5', seen)?.text;
  expect(textAt(2.6)).toContain('it saw 2.6');
  expect(textAt(2.34)).not.toContain('it saw');
});
