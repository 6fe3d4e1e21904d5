import { expect, test } from 'vitest';
import { warmUpMs } from '../../src/alerts/hold.ts';

test.each([
  ['absent(max(up))', 120_000, 150_000],
  ['absent(up)', 0, 0],
  ['max(up) == 0', 120_000, 0],
])('%s with groups of %i ms needs %i ms to warm up', (expr, everyMs, ms) => {
  const rule = { name: 'Down', expr, forMs: 0, annotations: '{}', everyMs, keepsMs: 30_000 };
  expect(warmUpMs([rule])).toBe(ms);
});
