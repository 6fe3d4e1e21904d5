import { expect, test } from 'vitest';
import { compactsLater } from '../../src/training/exercises/writes-refused.ts';

test.for([
  ['revision', '1000', true],
  ['revision', '1000000000', false],
  ['revision', '1h', false],
  ['periodic', '1', true],
  ['periodic', '5000m', true],
  ['periodic', '0', false],
  ['periodic', '8760h', false],
] as const)('the mode %s with a retention of %s compacts in time: %s', ([mode, kept, isInTime]) => {
  const flags = { 'auto-compaction-mode': mode, 'auto-compaction-retention': kept };
  expect(compactsLater(new Map(Object.entries(flags)))).toBe(isInTime);
});
