import { expect, test } from 'vitest';
import { runName } from '../../src/run/run-name.ts';

test.for([
  ['regression/18667', 'regression-18667'],
  ['сбой', 'run'],
  ['_My drill!', 'my-drill'],
  ['a'.repeat(300), 'a'.repeat(64)],
] as const)('a run of %s can be a folder, and is no flag to `drill clean`', ([drill, start]) => {
  expect(runName(drill)).toMatch(new RegExp(String.raw`^${start}-\d{8}-\d{6}-[\da-f]{4}$`));
});
