import { expect, test } from 'vitest';
import { warmUpMs } from '../../src/alerts/hold.ts';

test.each([
  ['absent(max(up))', 120_000, 0, 165_000],
  ['absent(max(up))', 0, 0, 45_000],
  ['absent(max(up))', 0, 60_000, 0],
  ['up UNLESS max(up)', 120_000, 0, 165_000],
  ['max(up) == 0', 120_000, 0, 0],
])('%s with groups of %i ms, for %i ms, needs %i ms to warm up', (expr, everyMs, forMs, ms) => {
  const rule = { name: 'Down', expr, forMs, annotations: '{}', everyMs, keepsMs: 30_000 };
  expect(warmUpMs([rule])).toBe(ms);
});
