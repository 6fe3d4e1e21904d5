import { expect, test } from 'vitest';
import {
  comparisonHeadline,
  differenceText,
  leftOut,
  needsMoreRuns,
} from '../../../src/report/matrix/comparison-text.ts';
import type { ComparedFigure, Comparison } from '../../../src/report/matrix/comparison.ts';

const comparing = (verdicts: readonly string[], more: Partial<Comparison> = {}): Comparison =>
  ({
    baseline: '3.6.16',
    candidate: '3.7.3',
    drills: [{ name: 'kill', figures: verdicts.map((verdict) => ({ verdict })) }],
    unmeasured: [],
    mostlyOpen: [],
    unjudged: 0,
    elsewhere: 0,
    ...more,
  }) as Comparison;

test.for([
  [0.3, 0.01, 0.49, '+30% (+1% to +49%)'],
  [0.004, -0.01, 0.02, '0% (−1% to +2%)'],
  [0.3, -Infinity, Infinity, 'unknown'],
] as const)('a difference of %d, from %d to %d, is %s', ([ratio, from, to, text]) => {
  expect(differenceText({ difference: { ratio, from, to } } as ComparedFigure)).toBe(text);
});

test.for([
  [['same', 'worse', 'same'], '3 figures: 1 is worse and 2 are the same'],
  [[], '0 figures: no result'],
] as const)('the headline counts the verdicts %j', ([verdicts, text]) => {
  expect(comparisonHeadline(comparing(verdicts))).toBe(
    `etcd 3.7.3 compared with 3.6.16, by ${text}.`,
  );
});

test.for<[string, Partial<Comparison>, boolean]>([
  ['open', {}, true],
  ['same', {}, false],
  ['one-sided', {}, false],
  ['same', { mostlyOpen: ['kill'] }, true],
  ['same', { unmeasured: ['pause'] }, false],
  ['same', { unjudged: 1 }, false],
  ['same', { unmeasured: ['pause'], unjudged: 1 }, true],
  ['same', { unmeasured: ['pause'], elsewhere: 1 }, true],
])('a figure that is %s, with %j, needs more runs: %s', ([verdict, more, needs]) => {
  expect(needsMoreRuns(comparing([verdict], more))).toBe(needs);
});

test.for<[Partial<Comparison>, string, string[]]>([
  [{}, 'passed', []],
  [{ elsewhere: 1 }, 'passed', ['Not compared: 1 run on other machines.']],
  [{ unjudged: 1 }, 'passed', ['Not compared: 1 run without a verdict.']],
  [{}, 'inconclusive', [expect.stringContaining('`drill merge` counts them')]],
])('names the runs that %j and a cell that is %s leave out', ([more, status, lines]) => {
  expect(leftOut(comparing([], more), [{ status }])).toEqual(lines);
});
