import { expect, test } from 'vitest';
import { observes } from '../../src/alerts/observes.ts';

test.for([
  ['count(none == 0) or vector(0)', false],
  ['count(none == 0 and on (job) some == 1) or vector(0)', false],
  ['sum(rate(none[1m])) / sum(rate(some[1m])) > 0.1', false],
  ['none unless some', false],
  ['some unless none', true],
  ['none or some', true],
  ['some or none', true],
  ['(sum(none) or vector(0)) + sum(some)', true],
  ['some and absent(none)', true],
  ['absent(none{job="a"})', true],
  ['absent(none == 0)', false],
  ['absent(up == 1)', true],
  ['absent(none > 0)', false],
  ['absent(some == 0)', true],
  ['absent(ALERTS)', false],
  ['absent(sum(none))', true],
  ['absent(none{job=~"old-[0-9]{2}"})', true],
  ['absent_over_time((up{job="a"} != 0)[5m:])', true],
  ['absent(etcd_server_has_leader >= 1)', true],
  ['absent(up == 0)', false],
  ['(sum(none) or vector(0)) / count(some) < 0.1', false],
  ['100 * (sum(none) or vector(0)) / count(some)', false],
  ['(sum(none) or 0 * sum(some)) / count(some)', false],
  ['sum(none) or sum(some) * 0', false],
  ['sum(none) or sum(some) + some * 0', true],
  ['sum(none) or sum(some) * 0.5', true],
  ['none or vector(time()) > 5', true],
  ['hour() > 5 unless none', true],
  ['time() - none < 60', false],
  ['none and on () hour() > 5', false],
  ['count(none or vector(0)) / some', true],
  ['group(none or vector(0)) * some', true],
  ['some * ((max(none) or vector(0)) == bool 0)', true],
  ['((sum(none) or vector(0)) > bool 0) * count(some)', false],
  ['sum((none or 0 * some) != bool 0) / count(some)', false],
  ['some * ((max(none) or vector(0)) != bool 0.5)', true],
  ['some * ((max(none) or vector(0)) >= bool 0)', true],
  ['some * ((max(none) or vector(1)) > bool 0)', true],
  ['some * 0 ^ (none or vector(0))', true],
  ['(sum(some) or vector(0)) / count(some)', true],
  ['(sum(none) or vector(1)) / count(some)', true],
  ['some == 0 or none offset 5m < none', true],
] as const)('%s observes something: %s', ([expr, does]) => {
  expect(observes(expr, (selector) => selector === 'some', true)).toBe(does);
});

test('a query observes nothing by reading the clock', () => {
  expect(observes('time() - (max(none) or vector(time()))', () => false)).toBe(false);
});
