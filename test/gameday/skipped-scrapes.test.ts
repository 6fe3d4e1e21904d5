import { expect, test } from 'vitest';
import { overdueIn } from '../../src/gameday/skipped-scrapes.ts';

/** The overdue times, in seconds, of two targets that are due in turn every 20 s. The first has no `up` while it `isGone`. */
function overdue(
  skipped: readonly number[],
  range = { from: 100, to: 200, step: 1 },
  isGone: (at: number) => boolean = () => false,
): number[][] {
  const lastBy = (at: number, phase: number): number => {
    const due = at - ((at + phase) % 20);
    return skipped.includes(due) ? lastBy(due - 1, phase) : due;
  };
  const timesOf = (...phases: number[]) =>
    Array.from({ length: range.to / range.step + 1 }, (_, nth) => nth * range.step).map(
      (at) => [at, Math.max(...phases.map((phase) => lastBy(at, phase)))] as const,
    );
  return [timesOf(0).filter(([at]) => !isGone(at)), timesOf(10)]
    .flatMap((target) => overdueIn(target, timesOf(0, 10), range))
    .map(({ fromMs, toMs }) => [range.to + fromMs / 1000, range.to + toMs / 1000]);
}

test.for([
  ['none', [], []],
  ['one', [120], [[120, 140]]],
  [
    'one of each target',
    [120, 130],
    [
      [120, 140],
      [130, 150],
    ],
  ],
  [
    'two of one target',
    [100, 140],
    [
      [100, 120],
      [140, 160],
    ],
  ],
  ['one before the range', [40], []],
  ['the last, which may only be late', [180, 190, 200], []],
  ['all from some time on', [160, 170, 180, 190, 200], [[160, 200]]],
  ['the last of one target, which may have left', [160, 180, 200], []],
  ['more of one target', [140, 160, 180, 200], [[140, 200]]],
] as const)('dates skipped scrapes: %s', ([, skipped, spans]) => {
  expect(overdue(skipped)).toEqual(spans);
});

test('a target that left the discovery and came back was not skipped', () => {
  expect(overdue([120, 140], undefined, (at) => at > 120 && at < 160)).toEqual([]);
});

test.for([13, 17, 20, 23, 37])('steps of %i s do not make regular scrapes look late', (step) => {
  expect(overdue([], { from: 0, to: 200 * step, step })).toEqual([]);
});

test('an interval that a reload has made longer is no gap', () => {
  expect(overdue([280, 320, 360, 400], { from: 100, to: 400, step: 1 })).toEqual([]);
});
