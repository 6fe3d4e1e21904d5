import { expect, test } from 'vitest';
import { type Rule, testsFor } from '../../src/alerts/judge-rule.ts';
import { partsOf } from '../../src/alerts/promql.ts';
import { unmatchedLabels } from '../../src/alerts/setups.ts';
import { whyUnfit } from '../../src/alerts/unfit.ts';
import { down, firing, minute, tested, worst } from '../fixtures/alert-tests.ts';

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
