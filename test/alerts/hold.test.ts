import { expect, test } from 'vitest';
import { warmUpMs } from '../../src/alerts/hold.ts';
import { readRules } from '../../src/alerts/read-rules.ts';
import { temporaryFolder, written } from '../fixtures/snapshots.ts';

test.each([
  ['absent(max:up)', '2m', '0s', 285_000],
  ['absent(max:up)', '0s', '0s', 45_000],
  ['absent(max:up)', '0s', '1m', 0],
  ['up UNLESS on () max:up', '2m', '0s', 285_000],
  ['(max:up or 0 * up) == 0', '2m', '0s', 285_000],
  ['sum(up) != scalar(max:up)', '2m', '0s', 285_000],
  ['max:up == 0', '2m', '0s', 0],
  ['absent(up)', '2m', '0s', 0],
])('%s in a group of %s, for %s, needs %i ms to warm up', (expr, interval, wait, ms) => {
  using folder = temporaryFolder();
  const rules = [
    { alert: 'Down', expr, for: wait, keep_firing_for: '30s' },
    { record: 'max:up', expr: 'max(up)' },
  ];
  const file = JSON.stringify({ groups: [{ name: 'etcd', interval, rules }] });
  expect(warmUpMs(readRules(written(folder.path, file, 'rules.yaml')).alerts)).toBe(ms);
});
