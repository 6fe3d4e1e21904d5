import { expect, test } from 'vitest';
import { chooseBump, isChosenStart } from '../../../src/backup/restore/choose-bump.ts';
import { summary } from '../../fixtures/rehearsal.ts';

const startOf = (revision: number, time: string): number =>
  revision + chooseBump({ ...summary, revision }, Date.parse(time));

test('a later restore starts beyond an earlier one, whichever backup it takes', () => {
  const first = startOf(500, '2027-01-01T00:00:00Z');
  expect(first).toBe(3_153_600_000_000);
  const aMinuteLater = first + 6_000_000;
  for (const revision of [200, 500, first + 1234])
    expect(startOf(revision, '2027-01-01T00:01:00Z')).toBe(aMinuteLater);
});

test.each([
  [500, '1970-01-01T00:00:00Z', 1_000_000_000],
  [3_153_600_000_007, '1970-01-01T00:00:00Z', 3_154_600_100_000],
  [9_000_000_000_007, '2027-01-01T00:00:00Z', 12_153_600_100_000],
])('raises revision %d although the clock says %s', (revision, time, start) => {
  expect(startOf(revision, time)).toBe(start);
  expect([isChosenStart(start), isChosenStart(revision)]).toEqual([true, false]);
});

test('a second restore stays near the clock, so that a third starts higher without knowing of it', () => {
  const backup = { ...summary, revision: 500 };
  const first = startOf(500, '2027-01-01T00:00:00Z');
  const second = 500 + chooseBump(backup, Date.parse('2027-01-01T00:00:30Z'), first + 20);
  expect(second).toBe(first + 10_100_000);
  expect(startOf(500, '2027-01-01T00:02:00Z')).toBeGreaterThan(second);
});
