import { expect, test } from 'vitest';
import { catchUpMs } from '../../src/run/catch-up.ts';
import type { ObjectWrite } from '../../src/record/objects.ts';

const write = (t: number, outcome: ObjectWrite['outcome']): ObjectWrite => ({
  verb: 'create',
  name: `m1-${t}`,
  invokedMs: t,
  returnedMs: t,
  outcome,
});

test.for([
  [10_000, 45_000],
  [120_000, 120_000],
  [600_000, 180_000],
] as const)('after %d ms without its etcd, an API server has %d ms to catch up', ([awayMs, ms]) => {
  const healthy = [write(0, 'acknowledged'), write(200, 'acknowledged')];
  expect(catchUpMs([healthy, [write(0, 'acknowledged'), write(awayMs, 'unknown')]])).toBe(ms);
});
