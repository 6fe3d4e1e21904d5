import { expect, test } from 'vitest';
import { overdueIn } from '../../src/gameday/skipped-scrapes.ts';

/** The overdue times, in seconds, of two targets that are due in turn every 20 s. */
function overdue(skipped: readonly number[], range = { from: 100, to: 200, step: 1 }): number[][] {
  const lastBy = (at: number, phase: number): number => {
    const due = at - ((at + phase) % 20);
    return skipped.includes(due) ? lastBy(due - 1, phase) : due;
  };
  const timesOf = (pick: typeof Math.min) =>
    Array.from({ length: range.to / range.step + 1 }, (_, nth) => nth * range.step).map(
      (at) => [at, pick(lastBy(at, 0), lastBy(at, 10))] as const,
    );
  return overdueIn(timesOf(Math.min), timesOf(Math.max), 20, range).map(({ fromMs, toMs }) => [
    range.to + fromMs / 1000,
    range.to + toMs / 1000,
  ]);
}

test.for([
  ['none', [], []],
  ['one', [120], [[119, 140]]],
  [
    'one of each target',
    [120, 130],
    [
      [119, 140],
      [129, 150],
    ],
  ],
  ['one before the range', [40], []],
  ['the last, which may only be late', [180, 200], []],
  ['all from some time on', [160, 170, 180, 190, 200], [[159, 200]]],
  ['the last of one target, which may have left', [160, 180, 200], []],
  ['more of one target', [140, 160, 180, 200], [[139, 200]]],
] as const)('dates skipped scrapes: %s', ([, skipped, spans]) => {
  expect(overdue(skipped)).toEqual(spans);
});

test('long steps do not make regular scrapes look late', () => {
  const range = { from: 0, to: 3400, step: 17 };
  const times = Array.from(
    { length: 201 },
    (_, nth) => [17 * nth, 17 * nth - ((17 * nth) % 15)] as const,
  );
  expect(overdueIn(times, times, 15, range)).toEqual([]);
});
