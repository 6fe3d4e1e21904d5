import { expect, test } from 'vitest';
import { loadSpec } from '../../src/load/spec.ts';
import { guestLoad } from '../../src/run/begin-shared.ts';

test.for([
  [2000, 600, 24_000],
  [2000, 10, 2000],
  [32, 1_000_000, 32_000],
  [200_000, 600, 200_000],
] as const)(
  'values of %d bytes at %d a second have %d on a running cluster',
  ([valueBytes, ratePerSecond, used]) => {
    expect(guestLoad(loadSpec({ valueBytes, ratePerSecond })).valueBytes).toBe(used);
  },
);
