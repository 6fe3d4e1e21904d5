import { expect, test } from 'vitest';
import { reasonIn } from '../../src/repair/reason-in.ts';

test.for([
  ['restoring snapshot\nError: expected sha256\n', 'expected sha256'],
  ['panic: freepages: failed\n\ngoroutine 1:\n\tdb.go:1220', 'panic: freepages: failed'],
  ['\n', 'it printed nothing'],
] as const)('the reason in %j is %j', ([output, reason]) => {
  expect(reasonIn(output)).toBe(reason);
});
