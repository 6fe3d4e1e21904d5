import { expect, test } from 'vitest';
import { clockAhead } from '../../src/etcd/read-metrics.ts';

const date = 'Mon, 21 Dec 2026 03:00:10 GMT';
const atMs = Date.parse(date);

test('a late answer does not make a clock wrong', () => {
  expect(clockAhead(date, atMs + 400, atMs + 600)).toBe(0);
  expect(clockAhead(date, atMs + 400, atMs + 4600)).toBeUndefined();
  expect(clockAhead(date, atMs - 9600, atMs - 9400)).toBe(10_000);
  expect(clockAhead(undefined, atMs, atMs)).toBeUndefined();
});
