import { expect, test } from 'vitest';
import { leftBehind, noteLeftBehind, rpoMs } from '../../../src/assertions/evidence/left-behind.ts';
import type { Epoch } from '../../../src/record/history/epochs.ts';
import { put } from '../../fixtures/run-builder.ts';

const next = { kind: 'restore', startedMs: 9000, restoredRevision: 3, state: () => [] } as const;

/** Restored at revision 3, so revisions 4 and above are lost. */
const epoch: Epoch = {
  number: 1,
  isShared: false,
  operations: () => [],
  watchRecords: () => [],
  positions: () => [],
  next,
  keptBy: [{ number: 2, start: next }],
};

/** The data loss in ms, for writes acknowledged at these times by revision. */
function lostMs(
  answeredMs: Readonly<Record<number, number>>,
  changed: Partial<Epoch['start']> = {},
): number {
  const behind = leftBehind({ ...epoch, keptBy: [{ number: 2, start: { ...next, ...changed } }] });
  const answers = Object.entries(answeredMs).toSorted(([, one], [, other]) => one - other);
  for (const [position, [revision, at]] of answers.entries())
    noteLeftBehind(
      behind,
      put('k', Number(revision), { at, tookMs: 0 }),
      position,
      Number(revision),
    );
  return rpoMs(behind);
}

test('the data loss lasts from the last kept write to the last lost one', () => {
  expect(lostMs({ 2: 100, 3: 200, 4: 300, 5: 900 })).toBe(700);
});

test('a late answer to a kept write does not shorten the data loss', () => {
  expect(lostMs({ 2: 100, 3: 6900, 4: 1000, 5: 7900 })).toBe(6900);
  expect(lostMs({ 2: 100, 3: 8000, 4: 1000, 5: 7900 })).toBe(6900);
});

test('the data loss is zero if every write was kept', () => {
  expect(lostMs({ 2: 100, 3: 200 })).toBe(0);
});

test('idle time before the backup does not count as data loss', () => {
  expect(lostMs({ 3: 200, 4: 6300, 5: 6900 }, { takenMs: 6200 })).toBe(700);
  // The backup is of a member that lagged.
  expect(lostMs({ 3: 200, 4: 300, 5: 6900 }, { takenMs: 6200 })).toBe(6600);
});

test('the data loss of a forced cluster begins with the first write that it lacks', () => {
  expect(lostMs({ 3: 200, 4: 6300, 5: 6900 }, { kind: 'force-new-cluster' })).toBe(600);
});
