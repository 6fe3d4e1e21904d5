import { expect, test } from 'vitest';
import { isScalar } from '../../src/alerts/is-scalar.ts';

test.each([
  ['scalar(min(up))', true],
  ['-(time() - scalar(up)) / 60 > bool 2 # minutes', true],
  ['sum(up)', false],
  ['scalar(up) * up', false],
  ['2 * (up)', false],
  ['vector(1)', false],
])('%s is a scalar: %s', (expr, expected) => {
  expect(isScalar(expr)).toBe(expected);
});
