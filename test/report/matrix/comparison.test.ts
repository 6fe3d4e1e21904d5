import { describe, expect, test } from 'vitest';
import { seededRandom } from '../../../src/lib/random.ts';
import {
  comparisonOf,
  compareSamples,
  missingForVerdict,
} from '../../../src/report/matrix/comparison.ts';
import { openFigures, verdictText } from '../../../src/report/matrix/comparison-text.ts';
import { matrixOf } from '../../../src/report/matrix/matrix.ts';
import { figureKinds, figuresOf } from '../../../src/report/matrix/figures.ts';
import { resultOf, verdictOf } from '../../fixtures/results.ts';

describe('compareSamples', () => {
  test('estimates the ratio of the typical values, whatever the outliers', () => {
    const before = [100, 101, 102, 103, 104, 105, 106, 107, 108, 900];
    const after = before.map((value) => value * 1.5);
    const { ratio, from, to } = compareSamples(before, after, 0.95);
    expect(ratio).toBeCloseTo(0.5, 1);
    expect(from).toBeGreaterThan(0.4);
    expect(to).toBeLessThan(0.6);
  });

  test('the interval ends at the pairs that the rank-sum test names', () => {
    // Of 25 pairs, 3 are at or beyond each end.
    const { from, to } = compareSamples([1, 1.01, 1.02, 1.03, 1.04], [2, 3, 4, 5, 6], 0.95);
    expect([from, to]).toEqual([expect.closeTo(2 / 1.02 - 1, 6), expect.closeTo(6 / 1.02 - 1, 6)]);
  });

  test('says nothing about too few values', () => {
    expect(compareSamples([1, 1], [2, 2], 0.99)).toMatchObject({ from: -1, to: Infinity });
  });
});

test('the latency of an overload is no figure of a release', () => {
  const total = { ok: 9, unknown: 0, failed: 0 };
  const latency = { count: 9, p50Ms: 4, p99Ms: 900, maxMs: 2000 };
  const operations = {
    total,
    latency,
    acknowledgedWrites: 9,
    members: [],
    errors: [],
    longestWriteGap: null,
  };
  const found = (assertion: string) => {
    const verdicts = [verdictOf(assertion, 'held')];
    return figuresOf(resultOf('throughput members=3 etcd=3.7.3', { operations, verdicts }).json);
  };
  expect(found('throughput')).toEqual({ p99: 900, served: 100 });
  expect(found('capacity')).toEqual({});
});

test('the pauses of writes in planned operations are a figure', () => {
  const gap = (nth: number, value: number) =>
    ({ name: `write-gap.${nth}`, label: 'gap', value, unit: 'ms' }) as const;
  const verdicts = [verdictOf('write-gap-within', 'held', [gap(1, 30), gap(2, 50)])];
  const { json } = resultOf('rolling-restart members=3 etcd=3.7.3', { verdicts });
  expect(figuresOf(json)).toMatchObject({ 'write-gap': 40 });
});

describe('comparisonOf', () => {
  const runs = (
    etcd: string,
    values: readonly number[],
    outcome: 'held' | 'inconclusive' = 'held',
  ) =>
    values.map((value) =>
      resultOf(`kill members=3 etcd=${etcd}`, {
        outcome,
        verdicts: [
          verdictOf('elects', 'held', [{ name: 'election.time', label: 'e', value, unit: 'ms' }]),
        ],
      }),
    );
  const random = seededRandom(1);
  /** Election times as etcd has them: 1 to 2 s, spread evenly. */
  const times = (count: number, factor = 1) =>
    Array.from({ length: count }, () => factor * (1000 + random.integer(1000)));
  const verdictWith = (before: readonly number[], after: readonly number[]) => {
    const { drills } = comparisonOf(
      [...runs('3.6.16', before), ...runs('3.7.3', after)],
      '3.6.16',
      '3.7.3',
    );
    return drills[0]?.figures[0];
  };

  test('a release that often writes nothing is not the same', () => {
    const rates = (etcd: string, value: (index: number) => number) =>
      Array.from({ length: 40 }, (_, index) => {
        const rate = { name: 'throughput', label: 't', value: value(index), unit: 'per-second' };
        const verdicts = [verdictOf('throughput', 'held', [rate as never])];
        return resultOf(`throughput members=3 etcd=${etcd}`, { verdicts });
      });
    const usual = rates('3.6.16', (index) => 1000 + index);
    const broken = rates('3.7.3', (index) => (index % 4 === 0 ? 1000 + index : 0));
    const [drill] = comparisonOf([...usual, ...broken], '3.6.16', '3.7.3').drills;
    expect(drill?.figures.find(({ kind }) => kind.name === 'throughput')?.verdict).toBe('worse');
  });

  test('a release that leaves requests unanswered is worse, even if it answers the others as fast', () => {
    const answering = (etcd: string, unknown: number) =>
      Array.from({ length: 15 }, () => {
        const { operations } = resultOf('').json;
        const error = { status: 'unknown', code: -1, message: 'no answer within 3000 ms' } as const;
        const expired = {
          status: 'failed',
          code: 5,
          message: 'requested lease not found',
        } as const;
        const where = { members: ['m1'], firstMs: 0, lastMs: 0 };
        return resultOf(`steady-state members=3 etcd=${etcd}`, {
          operations: {
            ...operations,
            total: { ok: 990 - unknown, unknown, failed: 10 },
            latency: { count: 990 - unknown, p50Ms: 2, p99Ms: 9, maxMs: 20 },
            errors: [
              { ...error, ...where, count: unknown },
              { ...expired, ...where, count: 10 },
            ],
          },
        });
      });
    const verdictAfter = (unknown: number) =>
      comparisonOf(
        [...answering('3.6.16', 0), ...answering('3.7.3', unknown)],
        '3.6.16',
        '3.7.3',
      ).drills[0]?.figures.map(({ kind, verdict }) => [kind.name, verdict]);
    expect(verdictAfter(200)).toEqual([
      ['p99', 'same'],
      ['served', 'worse'],
    ]);
    expect(verdictAfter(20)).toContainEqual(['served', 'worse']);
    expect(verdictAfter(2)).toContainEqual(['served', 'same']);
  });

  test('finds what got worse and what got better', () => {
    expect(verdictWith(times(40), times(40, 1.5))?.verdict).toBe('worse');
    expect(verdictWith(times(40, 1.5), times(40))?.verdict).toBe('better');
  });

  test('calls releases the same only if no relevant difference is possible', () => {
    const same = verdictWith(times(100), times(100));
    expect(same && verdictText(same)).toBe('same (within 25%)');
    const few = verdictWith(times(5), times(5));
    expect(few?.verdict).toBe('open');
    expect(few?.moreRuns).toBeGreaterThan(0);
  });

  test('more figures need more evidence for each, and a drill without any is not compared', () => {
    const sides = [...runs('3.6.16', times(6)), ...runs('3.7.3', times(6, 3))];
    const as = (drill: string) =>
      sides.map((run) => ({ ...run, cell: run.cell.replace('kill', drill) }));
    const verdictOfKill = (others: typeof sides) =>
      comparisonOf([...sides, ...others], '3.6.16', '3.7.3').drills[0]?.figures[0]?.verdict;
    expect(verdictOfKill([])).toBe('worse');
    expect(verdictOfKill(['a', 'b', 'c'].flatMap(as))).toBe('open');
    const blank = [resultOf('pause members=3 etcd=3.7.3')];
    expect(comparisonOf(blank, '3.6.16', '3.7.3')).toMatchObject({
      drills: [],
      unmeasured: ['pause members=3'],
    });
  });

  test('tells how many runs any verdict takes', () => {
    expect([5, 6].map((each) => missingForVerdict(each, 1))).toEqual([8, undefined]);
  });

  test('asks for no more runs than `--runs` allows', () => {
    const spread = Array.from({ length: 8 }, (_, index) => 10 ** index);
    expect(
      verdictWith(
        spread,
        spread.map((value) => value ** 0.77),
      )?.moreRuns,
    ).toBe(992);
  });

  test('the side with fewer runs decides how many more are needed', () => {
    const spread = (count: number) => Array.from({ length: count }, (_, index) => 2 ** index);
    expect(verdictWith([1], [1, 1, 1])?.moreRuns).toBe(5);
    expect(verdictWith(spread(6), spread(6))?.moreRuns).toBeGreaterThan(0);
  });

  test('a figure is one-sided only if the other side has run', () => {
    expect(verdictWith([1, 2], [])?.verdict).toBe('open');
    const third = [...runs('3.6.16', [1, 2]), ...runs('3.5.35', [1, 2])];
    expect(comparisonOf(third, '3.6.16', '3.7.3').drills[0]?.figures[0]?.verdict).toBe('open');
  });

  test.for([
    [1, 0],
    [2, 1],
  ] as const)('one verdict beside %d inconclusive runs leaves %d cells open', ([open, cells]) => {
    const all = [...runs('3.7.3', [1]), ...runs('3.7.3', times(open), 'inconclusive')];
    expect(comparisonOf(all, '3.6.16', '3.7.3').mostlyOpen).toHaveLength(cells);
  });

  test('an interval that touches zero from below shows no difference, and one that touches −25% no sameness', () => {
    const usual = Array.from({ length: 12 }, () => 1);
    const mostly = usual.map((_, index) => (index < 5 ? 1 : 0.875));
    expect(verdictWith(usual, mostly)).toMatchObject({ difference: { to: 0 }, verdict: 'same' });
    const rarely = usual.map((_, index) => (index < 7 ? 1 : 0.75));
    expect(verdictWith(usual, rarely)).toMatchObject({
      difference: { from: -0.25 },
      verdict: 'open',
    });
  });

  test('an open figure needs another run, however narrow its interval is', () => {
    const repeated = (value: number, length: number) => Array.from({ length }, () => value);
    const figure = verdictWith(repeated(100, 10), [...repeated(104, 6), ...repeated(126, 4)]);
    expect(figure).toMatchObject({ verdict: 'open', moreRuns: 1 });
  });

  test('a figure that half of the runs have is not one-sided', () => {
    const without = times(20).map(() => resultOf('kill members=3 etcd=3.7.3', { verdicts: [] }));
    const all = [...runs('3.6.16', times(20)), ...runs('3.7.3', times(20, 3)), ...without];
    expect(comparisonOf(all, '3.6.16', '3.7.3').drills[0]?.figures[0]?.verdict).toBe('worse');
  });

  test('one outlier among few runs needs few more runs', () => {
    const usual = [100, 100, 100, 100, 100, 100];
    const figure = verdictWith([...usual, 100], [...usual, 5]);
    expect(figure?.verdict).toBe('open');
    expect(figure?.moreRuns).toBe(4);
  });

  test('an interval that touches zero shows no difference, and one that touches 25% no sameness', () => {
    const usual = Array.from({ length: 12 }, () => 1);
    const mostly = usual.map((_, index) => (index < 5 ? 1 : 1.125));
    expect(verdictWith(usual, mostly)).toMatchObject({ difference: { from: 0 }, verdict: 'same' });
    const rarely = usual.map((_, index) => (index < 7 ? 1 : 1.25));
    expect(verdictWith(usual, rarely)).toMatchObject({ difference: { to: 0.25 }, verdict: 'open' });
  });

  test('leaves out runs on other machines, and says how many', () => {
    const here = runs('3.6.16', [1, 2]);
    const elsewhere = here.map((run) => ({ ...run, json: { ...run.json, machine: 'another' } }));
    const { drills, elsewhere: leftOut } = comparisonOf([...elsewhere, ...here], '3.6.16', '3.7.3');
    expect(leftOut).toBe(2);
    expect(drills[0]?.figures[0]?.baseline).toEqual([1, 2]);
  });

  test('a last run that could not start names no machine, and hides no figure', () => {
    const all = runs('3.6.16', [1, 2, 3]).map((run, index) => {
      const end =
        index < 2 ? { machine: 'this' } : { machine: undefined, outcome: 'error' as const };
      return { ...run, json: { ...run.json, ...end } };
    });
    expect(comparisonOf(all, '3.6.16', '3.7.3')).toMatchObject({
      drills: [{ figures: [{ baseline: [1, 2] }] }],
      elsewhere: 0,
      unjudged: 1,
    });
  });

  test('leaves out failed runs that were also stopped, or that lack evidence', () => {
    const failed = verdictOf('durable', 'violated');
    const [whole, late, open] = runs('3.7.3', [1, 2, 3]).map((run, index) => {
      const more = index === 2 ? [verdictOf('exercised', 'inconclusive')] : [];
      const verdicts = [...run.json.verdicts, failed, ...more];
      return { ...run, json: { ...run.json, outcome: 'violated' as const, verdicts } };
    });
    if (!whole || !late || !open) throw new Error('no runs');
    const apartFromChecks = 'inconclusive' as const;
    const stopped = { ...late, json: { ...late.json, reasons: ['late'], apartFromChecks } };
    const { drills, unjudged } = comparisonOf([whole, stopped, open], '3.6.16', '3.7.3');
    expect(drills[0]?.figures[0]?.candidate).toEqual([1]);
    expect(unjudged).toBe(2);
  });

  test('does not ask for more runs of a figure that one side never has', () => {
    const gaps = (others: ReturnType<typeof runs>) =>
      openFigures(comparisonOf([...runs('3.6.16', times(20)), ...others], '3.6.16', '3.7.3'));
    const without = times(20).map(() => resultOf('kill members=3 etcd=3.7.3', { verdicts: [] }));
    expect(gaps(without)).toEqual([
      'Time to elect a leader in kill members=3: measured on one side only.',
    ]);
    expect(gaps(runs('3.7.3', times(2), 'inconclusive')).join('')).toContain('not enough runs');
  });

  test('says that a merge counts an inconclusive run that the comparison leaves out', () => {
    const same = Array.from({ length: 12 }, (_, index) => 1000 + index);
    const all = [
      ...runs('3.6.16', same),
      ...runs('3.7.3', same),
      ...runs('3.7.3', [1], 'inconclusive'),
    ].map((run, seed) => ({ ...run, json: { ...run.json, seed } }));
    const merged = { planned: new Map(), runs: all, isWhole: true };
    const compared = matrixOf({ ...merged, comparison: comparisonOf(all, '3.6.16', '3.7.3') });
    expect([compared.exitCode, matrixOf(merged).exitCode]).toEqual([0, 2]);
    expect(compared.notices.join('')).toContain('`drill merge`');
  });

  test('leaves out inconclusive runs, whose figures are unreliable', () => {
    const slow = runs('3.7.3', times(40, 9), 'inconclusive');
    const all = [...runs('3.6.16', times(40)), ...runs('3.7.3', times(40)), ...slow];
    expect(comparisonOf(all, '3.6.16', '3.7.3').drills[0]?.figures[0]?.candidate).toHaveLength(40);
  });
});

test.for([
  [8000, '', 8000, '', 'same'],
  [8000, ', at least', 8000, ', at least', 'limited'],
  [8000, ', at least', 4000, '', 'worse'],
  [8000, '', 4000, ', at least', 'limited'],
  [4000, '', 8000, ', at least', 'better'],
] as const)(
  'a capacity of %i%s and then of %i%s is %s',
  ([before, ofBefore, after, ofAfter, verdict]) => {
    const runsOf = (etcd: string, value: number, about: string) => {
      const found = {
        name: 'capacity',
        label: 'Requests',
        ...(about !== '' && { isLowerBound: true as const }),
        value,
        unit: 'per-second',
      } as const;
      const verdicts = [verdictOf('capacity', 'held', [found])];
      return Array.from({ length: 15 }, () =>
        resultOf(`throughput members=3 etcd=${etcd}`, { verdicts }),
      );
    };
    const runs = [...runsOf('3.7.3', before, ofBefore), ...runsOf('3.7.4', after, ofAfter)];
    const comparison = comparisonOf(runs, '3.7.3', '3.7.4');
    expect(comparison.drills[0]?.figures[0]?.verdict).toBe(verdict);
    expect(openFigures(comparison)).toHaveLength(verdict === 'limited' ? 1 : 0);
  },
);

test.for([
  [4, 'one-sided'],
  [12, 'same'],
] as const)('a figure that the candidate has in %i of 15 runs is %s', ([having, verdict]) => {
  const time = { name: 'election.time', label: 'Election', value: 1000, unit: 'ms' } as const;
  const runsOf = (etcd: string, count: number) =>
    Array.from({ length: 15 }, (_, at) =>
      resultOf(`kill members=3 etcd=${etcd}`, {
        verdicts: [verdictOf('elects', 'held', at < count ? [time] : [])],
      }),
    );
  const { drills } = comparisonOf(
    [...runsOf('3.7.3', 15), ...runsOf('3.7.4', having)],
    '3.7.3',
    '3.7.4',
  );
  expect(drills[0]?.figures[0]?.verdict).toBe(verdict);
});

test.for([
  [[200], { throughput: 200 }],
  [[200, 5], { throughput: 5, 'best-throughput': 200 }],
] as const)('the rates %j of one run are not averaged', ([rates, figures]) => {
  const verdicts = rates.map((value) =>
    verdictOf('throughput', 'held', [
      {
        name: 'throughput',
        label: 't',
        value,
        unit: 'per-second',
        ...(value > 5 && { isLowerBound: true }),
      },
    ]),
  );
  const kinds = figureKinds.filter(({ unit }) => unit === 'per-second');
  const { json } = resultOf('', { verdicts });
  expect(figuresOf(json, kinds)).toEqual(figures);
  expect(kinds[0]?.isAtLeast?.(json)).toBe(rates.length === 1);
});

test.for([
  ['', ['throughput', 'p99']],
  [', at least', ['throughput']],
] as const)('a faster throughput%s is compared by %j', ([about, names]) => {
  const runsOf = (etcd: string, value: number, isLowerBound: boolean) => {
    const verdicts = [
      verdictOf('throughput', 'held', [
        {
          name: 'throughput',
          label: 't',
          value,
          unit: 'per-second',
          ...(isLowerBound && { isLowerBound }),
        },
        { name: 'throughput.p99', label: 'p99', value: 10, unit: 'ms' },
      ]),
    ];
    return Array.from({ length: 15 }, () =>
      resultOf(`throughput members=3 etcd=${etcd}`, { verdicts, faults: [] }),
    );
  };
  const runs = [...runsOf('3.7.3', 5000, false), ...runsOf('3.7.4', 10_000, about !== '')];
  const comparison = comparisonOf(runs, '3.7.3', '3.7.4');
  const compared = comparison.drills[0]?.figures.map(({ kind }) => kind.name);
  expect(compared?.filter((name) => name !== 'served')).toEqual(names);
  expect(openFigures(comparison)).toEqual([]);
});
