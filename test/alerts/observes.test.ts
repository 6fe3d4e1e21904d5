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
] as const)('%s observes something: %s', ([expr, does]) => {
  expect(observes(expr, (selector) => selector === 'some')).toBe(does);
});
