import { expect, test } from 'vitest';
import { overdueIn } from '../../src/gameday/skipped-scrapes.ts';

const range = { from: 100, to: 200, step: 1 };

/** The overdue times, in seconds, of two targets that are due in turn every 20 s. */
function overdue(skipped: readonly number[]): number[][] {
  const lastBy = (at: number, phase: number): number => {
    const due = at - ((at + phase) % 20);
    return skipped.includes(due) ? lastBy(due - 1, phase) : due;
  };
  const oldest = Array.from(
    { length: 201 },
    (_, at) => [at, Math.min(lastBy(at, 0), lastBy(at, 10))] as const,
  );
  return overdueIn(oldest, range).map(({ fromMs, toMs }) => [
    200 + fromMs / 1000,
    200 + toMs / 1000,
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
  ['all from some time on', [160, 180, 200], [[159, 200]]],
] as const)('dates skipped scrapes: %s', ([, skipped, spans]) => {
  expect(overdue(skipped)).toEqual(spans);
});
