import { describe, expect, test } from 'vitest';
import { explainedBy } from '../../../src/assertions/evidence/explained-by.ts';
import { conclude } from '../../../src/assertions/assertion.ts';
import type { Violation } from '../../../src/record/verdict.ts';
import { type AcceptedBug, unusedBugs } from '../../../src/report/matrix/accepted.ts';
import { comparisonOf } from '../../../src/report/matrix/comparison.ts';
import { matrixAnnotations, matrixJunit } from '../../../src/report/matrix/formats.ts';
import { lookOf, matrixOf } from '../../../src/report/matrix/matrix.ts';
import { renderMatrix } from '../../../src/report/matrix/page.ts';
import { endedWell, findingOf, statusOf } from '../../../src/report/matrix/run-status.ts';
import type { RunResult } from '../../../src/report/matrix/results.ts';
import { resultOf, verdictOf } from '../../fixtures/results.ts';

const cell = 'kill members=3 etcd=3.7.3';
const today = '2027-01-15';

/** Judges the runs of one cell; `planned` are the seeds of its runs. */
const judged = (
  runs: readonly RunResult[],
  planned: readonly number[] = [1],
  accepted: readonly AcceptedBug[] = [],
) => {
  const matrix = matrixOf({
    planned: new Map([[cell, new Set(planned)]]),
    runs,
    accepted,
    isWhole: true,
    today,
  });
  return { status: matrix.cells[0]?.status, exitCode: matrix.exitCode, matrix };
};
const held = (seed = 1) => resultOf(cell, { seed });
const broken = [verdictOf('watch.ordered', 'violated')];
const violated = (seed = 1) =>
  resultOf(cell, { seed, outcome: 'violated', verdicts: [verdictOf('durable', 'violated')] });
const inconclusive = (seed = 1) =>
  resultOf(cell, {
    seed,
    outcome: 'inconclusive',
    verdicts: [verdictOf('elects', 'inconclusive')],
  });
const killed = (seed = 1) => resultOf(cell, { seed, outcome: 'died', exitCode: null });
const interrupted = resultOf(cell, { seed: 1, outcome: 'interrupted', verdicts: broken });

describe('a cell', () => {
  test.each([
    ['passes if every planned run passed', [held(1), held(2)], [1, 2], 'held', 0],
    ['fails with one failure, however often it passed', [violated(), held()], [1], 'violated', 1],
    ['passes if an inconclusive run was repeated', [inconclusive(), held()], [1], 'held', 0],
    [
      'stays inconclusive if another file of that name passed',
      [
        resultOf(cell, { ...inconclusive().json, command: "drill run 'a b/x.ts' --seed 1" }),
        resultOf(cell, { seed: 1, command: "drill run 'a c/x.ts' --seed 1" }),
      ],
      [1],
      'inconclusive',
      2,
    ],
    ['is inconclusive if it was not', [inconclusive(2), held()], [1, 2], 'inconclusive', 2],
    ['is missing without a run', [], [1], 'missing', 3],
    ['is missing with too few runs', [held()], [1, 2], 'missing', 3],
    ['does not count an older result', [held(7), held(8)], [1], 'missing', 3],
    ['shows that its run was killed', [killed()], [1], 'died', 3],
    ['passes if a killed run was repeated', [killed(), held()], [1], 'held', 0],
    ['keeps what an interrupted run found', [interrupted, held()], [1], 'violated', 1],
    [
      'keeps a cleanup failure',
      [resultOf(cell, { seed: 1, outcome: 'unhealed' }), held()],
      [1],
      'unhealed',
      4,
    ],
  ] as const)('%s', (_, runs, planned, status, exitCode) => {
    expect(judged(runs, planned)).toMatchObject({ status, exitCode });
  });

  test.each(['access', 'recovers-within', 'throughput'])(
    'keeps what `%s` found in a run that was interrupted, and then repeated',
    (check) => {
      const cut = resultOf(cell, {
        seed: 1,
        outcome: 'interrupted',
        verdicts: [verdictOf(check, 'violated')],
      });
      const { status, matrix } = judged([cut, held()]);
      expect(status).toBe('violated');
      expect(matrix.cells[0]?.finding).toBe(`${check}: violated`);
    },
  );

  test('says that it quotes one of several runs that passed', () => {
    const finding = judged([held()]).matrix.cells[0]?.finding;
    expect(judged([held(1), held(2)], [1, 2]).matrix.cells[0]?.finding).toBe(
      `${finding} (first run)`,
    );
  });

  test('does not take a run on another external cluster for a retry', () => {
    const on = (file: string, ids: readonly string[], run: RunResult): RunResult => {
      const members = ids.map((id) => ({ id, name: 'm1', version: '3.7.3', image: '' }));
      return { ...run, json: { ...run.json, command: `drill run kill --on ${file}`, members } };
    };
    const statusAfter = (run: RunResult, file: string, id: string) =>
      judged([run, on(file, [id], held())]).status;
    const open = on('a.yaml', ['a'], inconclusive());
    expect(statusAfter(open, 'b.yaml', 'b')).toBe('inconclusive');
    expect(statusAfter(open, 'a.yaml', 'b')).toBe('inconclusive');
    expect(statusAfter(open, './a.yaml', 'a')).toBe('held');
    expect(judged([open, held()]).status).toBe('inconclusive');
    const early = on("'my a.yaml'", [], killed());
    expect(statusAfter(early, "'my b.yaml'", 'b')).toBe('died');
    expect(statusAfter(early, "'my a.yaml'", 'a')).toBe('held');
  });

  test('counts the runs of several jobs, whose seed may be the same', () => {
    const from = (job: string, { json }: RunResult, startedAt = json.startedAt): RunResult => ({
      folder: `/${job}/run`,
      cell,
      json: { ...json, startedAt },
    });
    expect(judged([from('a', inconclusive()), from('b', held())]).status).toBe('inconclusive');
    // The job was started again.
    expect(judged([from('a', killed()), from('b', held())]).status).toBe('held');
    const atOnce = killed();
    const other = from('b', held(), atOnce.json.startedAt);
    expect(judged([from('a', atOnce), other]).status).toBe('died');
  });

  test('keeps what was found in a run that was killed before it could end', () => {
    const died = resultOf(cell, { seed: 1, outcome: 'died', exitCode: null, verdicts: broken });
    expect(judged([died, held()]).status).toBe('violated');
  });

  test('keeps a cleanup failure of a run that failed, too', () => {
    const verdicts = [verdictOf('durable', 'violated')];
    const left = resultOf(cell, { seed: 1, outcome: 'unhealed', verdicts });
    expect(judged([left])).toMatchObject({ status: 'unhealed', exitCode: 4 });
  });

  test('says what was not removed, although a check failed, too', () => {
    const reasons = ['The partition is still active'];
    const left = resultOf(cell, { seed: 1, outcome: 'unhealed', verdicts: broken, reasons });
    expect(judged([left]).matrix.cells[0]?.finding).toBe(reasons[0]);
  });

  test('says why it failed, and what else happened', () => {
    const [found] = judged([inconclusive(), violated()]).matrix.cells;
    expect(found).toMatchObject({
      drill: 'kill',
      members: 3,
      etcd: '3.7.3',
      finding: 'durable: violated',
      notes: ['1 more: inconclusive'],
    });
  });

  test('is shown even if nobody planned it', () => {
    const other = 'pause members=5 etcd=3.7.3';
    const planned = new Map([[cell, new Set([1])]]);
    const { cells } = matrixOf({ planned, runs: [resultOf(other)], isWhole: true });
    expect(cells.map(({ id, status }) => [id, status])).toEqual([
      [cell, 'missing'],
      [other, 'held'],
    ]);
  });
});

test('cells are in the order of versions and sizes, and counted in the headline', () => {
  const runs = ['members=5 etcd=3.10.0', 'members=5 etcd=3.9.0', 'members=3 etcd=3.10.0'].map(
    (size) => resultOf(`kill ${size}`),
  );
  const matrix = matrixOf({ planned: new Map(), runs, isWhole: true });
  expect(matrix.cells.map(({ etcd, members }) => [etcd, members])).toEqual([
    ['3.9.0', 5],
    ['3.10.0', 3],
    ['3.10.0', 5],
  ]);
  expect(matrix.headline).toBe('3 cells: 3 passed.');
  expect(judged([held()]).matrix.headline).toBe('1 cell: 1 passed.');
});

test('a result without any cell does not pass', () => {
  expect(matrixOf({ planned: new Map(), runs: [], isWhole: true }).exitCode).toBe(3);
});

test('control runs fail as they must, unless one of them passes or does not end', () => {
  const command = './drill run a b --control';
  const failed = { command, outcome: 'violated' } as const;
  const passed = { command, outcome: 'inconclusive' } as const;
  const died = { command, outcome: 'died' } as const;
  const codeOf = (...runs: readonly RunResult[]) =>
    matrixOf({ planned: new Map(), runs, isWhole: true }).exitCode;
  const [a, b] = ['a control members=3 etcd=3.7.3', 'b control members=3 etcd=3.7.3'] as const;
  expect(codeOf(resultOf(a, failed), resultOf(b, failed))).toBe(1);
  expect(codeOf(resultOf(a, failed), resultOf(b, passed))).toBe(2);
  expect(codeOf(resultOf(a, { ...failed, seed: 1 }), resultOf(a, { ...passed, seed: 2 }))).toBe(2);
  expect(codeOf(resultOf(a, failed), resultOf(b, died))).toBe(3);
  expect(codeOf(resultOf(a, passed), violated())).toBe(1);
});

test('a control run failed as expected, and says nothing about a real failure beside it', () => {
  const notice = 'This is the control run. It must fail, because of its setting.';
  const control = resultOf('a control members=3 etcd=3.7.3', {
    command: './drill run a --control',
    outcome: 'violated',
    notices: [notice],
  });
  const merged = matrixOf({ planned: new Map(), runs: [control, violated()], isWhole: true });
  expect(merged).toMatchObject({
    headline: '2 cells: 1 failed and 1 failed as expected.',
    exitCode: 1,
    notices: [],
    cells: [
      { look: { word: 'Failed as expected' }, notes: [notice] },
      { look: { word: 'Failed' }, notes: [] },
    ],
  });
  expect(lookOf(merged).word).toBe('Failed');
  expect(matrixJunit(merged)).toContain('<testsuites name="drill" tests="2" failures="1"');
  expect(matrixAnnotations(merged).match(/::error/g)).toHaveLength(1);
  const page = renderMatrix(merged, '1', () => undefined);
  expect(page.match(/<article class="failure">/g)).toHaveLength(1);

  const alone = matrixOf({ planned: new Map(), runs: [control], isWhole: true });
  expect([lookOf(alone).word, alone.exitCode]).toEqual(['Failed as expected', 1]);
});

test.each([
  ['held', '', true],
  ['violated', '', false],
  ['violated', '--control', true],
  ['inconclusive', '--control', false],
] as const)(
  'the outcome %s of a run with the flag "%s" is as it must be: %s',
  (outcome, flag, fine) => {
    const { json } = resultOf(cell, { command: `./drill run a ${flag}`, outcome });
    expect(endedWell(json, [])).toBe(fine);
  },
);

test('a comparison names the drill of which every run is inconclusive', () => {
  const measurements = [{ name: 'election.time', label: 'e', value: 1000, unit: 'ms' as const }];
  const runs = ['3.6.16', '3.7.3'].flatMap((etcd) => [
    ...Array.from({ length: 100 }, (_, index) =>
      resultOf(`kill members=3 etcd=${etcd}`, {
        verdicts: [
          verdictOf(
            'elects',
            'held',
            measurements.map((each) => ({ ...each, value: each.value + index })),
          ),
        ],
      }),
    ),
    resultOf(`throughput members=3 etcd=${etcd}`, { outcome: 'inconclusive' }),
  ]);
  const comparison = comparisonOf(runs, '3.6.16', '3.7.3');
  const matrix = matrixOf({ planned: new Map(), runs, isWhole: true, comparison });
  expect(matrix.exitCode).toBe(2);
  expect(matrix.gaps).toEqual(['No run of throughput members=3 has figures to compare.']);
  expect(matrix.notices).toContain('Not compared: 2 runs without a verdict.');
});

test.each([
  ['3.4.23 catchUpEntries=100', true],
  ['3.4.23 snapshotCount=100', false],
])('a comparison of %s, which ran without a flag, is open for that: %s', (side, isOpen) => {
  const warning =
    'etcd 3.4.23 runs without `--snapshot-catchup-entries=100`, because it has no such flag.';
  const runs = [
    resultOf('kill members=3 etcd=3.4.23'),
    resultOf(`kill members=3 etcd=${side}`, { warnings: [warning] }),
  ];
  const comparison = comparisonOf(runs, '3.4.23', side);
  const { gaps } = matrixOf({ planned: new Map(), runs, isWhole: true, comparison });
  expect(gaps.includes(`\`catchUpEntries\` had no effect: ${warning}`)).toBe(isOpen);
});

test('a comparison does not trust a release of which most runs are inconclusive', () => {
  const timed = (etcd: string, value: number, open = false) =>
    resultOf(`kill members=3 etcd=${etcd}`, {
      outcome: open ? 'inconclusive' : 'held',
      verdicts: [
        verdictOf('elects', 'held', [{ name: 'election.time', label: 'e', value, unit: 'ms' }]),
      ],
    });
  const runs = Array.from({ length: 40 }, (_, nth) => [
    timed('3.6.16', 1000 + nth),
    timed('3.7.3', 1000 + nth, nth > 15),
  ]).flat();
  const comparison = comparisonOf(runs, '3.6.16', '3.7.3');
  expect(comparison.drills[0]?.figures[0]?.verdict).toBe('same');
  const matrix = matrixOf({ planned: new Map(), runs, isWhole: true, comparison });
  expect(matrix.exitCode).toBe(2);
  expect(matrix.gaps).toEqual(['Most runs of kill members=3 etcd=3.7.3 have no verdict.']);

  const few = runs.filter(({ json }) => json.outcome === 'held').concat(timed('3.7.3', 1000, true));
  const enough = matrixOf({
    planned: new Map(),
    runs: few,
    isWhole: true,
    comparison: comparisonOf(few, '3.6.16', '3.7.3'),
  });
  expect(enough.exitCode).toBe(0);
  expect(matrixJunit(enough)).toContain('failures="0" errors="0" skipped="1"');
});

describe('an accepted bug', () => {
  const bug: AcceptedBug = {
    check: 'durable',
    versions: '>=3.7.0 <3.7.4',
    reason: 'fixed in 3.7.4',
    expires: '2027-01-15',
    intermittent: false,
  };
  const run = () => {
    const { versions } = held().json;
    return resultOf(cell, { ...violated().json, versions: { ...versions, etcd: '3.7.3' } });
  };
  const passed = () =>
    resultOf(cell, { ...run().json, outcome: 'held', verdicts: [verdictOf('durable', 'held')] });

  test('does not fail the result, and its reason is shown', () => {
    const { status, exitCode, matrix } = judged([run()], [1], [bug]);
    expect({ status, exitCode }).toEqual({ status: 'accepted', exitCode: 0 });
    expect(matrix.cells[0]?.notes).toEqual(['fixed in 3.7.4']);
  });

  test('shows the reasons of all runs, and does not call them failed', () => {
    const verdicts = [verdictOf('converges', 'violated')];
    const runs = [run(), resultOf(cell, { ...run().json, seed: 2, verdicts })];
    const { matrix } = judged(runs, [1, 2], [bug, { ...bug, check: 'converges', reason: 'new' }]);
    expect(matrix.cells[0]?.notes).toEqual(['fixed in 3.7.4', 'new', '1 more: accepted']);
  });

  test.each<[string, Partial<AcceptedBug>]>([
    ['another check', { check: 'converges' }],
    ['another version', { versions: '<3.7.0' }],
    ['another drill', { drills: ['pause'] }],
  ])('does not excuse %s', (_, changed) => {
    expect(judged([run()], [1], [{ ...bug, ...changed }])).toMatchObject({
      status: 'violated',
      exitCode: 1,
    });
  });

  test('excuses a run only if it explains all of its failures, and names the others', () => {
    const both = [verdictOf('durable', 'violated'), verdictOf('converges', 'violated')];
    const worse = resultOf(cell, { ...run().json, verdicts: both });
    const { status, matrix } = judged([worse], [1], [bug]);
    expect(status).toBe('violated');
    expect(matrix.cells[0]?.notes).toEqual([
      'fixed in 3.7.4',
      'Not covered by the accepted bugs: converges',
    ]);
    expect(matrix.cells[0]?.finding).toBe('converges: violated');
  });

  test('is not the finding of a check that also failed for another reason', () => {
    const violations = [
      { message: 'Known etcd bug 15247', knownFlaw: '15247' },
      { message: 'A write was lost' },
    ];
    const verdicts = [{ ...verdictOf('durable', 'violated'), violations }];
    const both = resultOf(cell, { ...run().json, verdicts });
    const { matrix } = judged([both], [1], [{ ...bug, issue: '15247' }]);
    expect(matrix.cells[0]?.finding).toBe('A write was lost');
  });

  test('does not excuse a failure that no check found', () => {
    const stopped = resultOf(cell, { ...run().json, reasons: ['m1 did not start'] });
    const { status, matrix } = judged([stopped], [1], [bug]);
    expect([status, matrix.cells[0]?.finding]).toEqual(['violated', 'm1 did not start']);
  });

  test.each([
    ['a timeout', 'inconclusive', 2],
    ['an error of drill', 'error', 3],
  ] as const)('does not turn %s into a failure, and does not excuse it', (_, end, code) => {
    const reasons = ['Not finished within 5 m (`--timeout`).'];
    const stopped = resultOf(cell, { ...run().json, reasons, apartFromChecks: end });
    const { status, exitCode, matrix } = judged([stopped], [1], [bug]);
    expect({ status, exitCode }).toEqual({ status: end, exitCode: code });
    expect(matrix.cells[0]?.finding).toBe(reasons[0]);
    expect(judged([stopped]).status).toBe('violated');
  });

  test('does not excuse missing evidence', () => {
    const verdicts = [...run().json.verdicts, verdictOf('kv.linearizable', 'inconclusive')];
    const open = resultOf(cell, { ...run().json, verdicts });
    const { status, exitCode, matrix } = judged([open], [1], [bug]);
    expect({ status, exitCode }).toEqual({ status: 'inconclusive', exitCode: 2 });
    expect(matrix.cells[0]?.finding).toBe('kv.linearizable: inconclusive');
  });

  describe('without a check', () => {
    const { check: _, ...any } = bug;
    const found = (drill: string, ...messages: (string | Violation)[]) =>
      resultOf(`${drill} members=3 etcd=3.7.3`, {
        ...run().json,
        drill,
        cell: `${drill} members=3 etcd=3.7.3`,
        verdicts: [
          {
            ...verdictOf('lease.no-early-expiry', 'violated'),
            status: 'violated',
            violations: messages.map((each) =>
              typeof each === 'string' ? { message: each } : each,
            ),
          },
        ],
      });
    const known = { message: 'lease 1 expired early', knownFlaw: '15247' };
    const statusWith = (result: RunResult, changed: Partial<AcceptedBug>) =>
      statusOf(result.json, [{ ...any, ...changed }]);

    test('covers every check of its drills', () => {
      expect(statusWith(found('pause', 'wrong'), { drills: ['pause'] })).toBe('accepted');
      expect(statusWith(found('kill', 'wrong'), { drills: ['pause'] })).toBe('violated');
    });

    test('does not cover the crash of another version in the same run', () => {
      const statusOn = (version: string) => {
        const { json } = found('pause', { message: 'm1 crashed', etcdVersion: version });
        const versions = { ...json.versions, etcd: '3.6.16, 3.7.3' };
        return statusOf({ ...json, versions }, [{ ...any, drills: ['pause'] }]);
      };
      expect(['3.6.16', '3.7.3'].map(statusOn)).toEqual(['violated', 'accepted']);
    });

    test('covers what names its issue, and the drill that reproduces it', () => {
      const issue = '15247';
      expect(statusWith(found('pause', known), { issue })).toBe('accepted');
      expect(statusWith(found('pause', known, 'lease 2 expired early'), { issue })).toBe(
        'violated',
      );
      expect(statusWith(found('pause', 'Revision 15247 is lost'), { issue })).toBe('violated');
      expect(statusWith(found('regression/15247', 'lease 1'), { issue })).toBe('accepted');
      for (const flaw of ['GHSA-3wh4-j44w-pg92', '22386'] as const) {
        const violation = explainedBy(flaw, 'm1 accepted a client');
        expect(statusWith(found('auth', violation), { issue: flaw })).toBe('accepted');
      }
    });

    test('covers a check that failed because of several bugs, however often', () => {
      const flaws = ['GHSA-x35m-3gp4-4fh5', 'GHSA-xg4h-6gfc-h4m8'];
      const messages = flaws.flatMap((id) =>
        Array.from({ length: 80 }, () => ({ message: 'm1 executed a put', knownFlaw: id })),
      );
      const verdict = conclude({ name: 'access' }, { violations: messages, held: '' });
      const result = resultOf(cell, { ...run().json, verdicts: [verdict] });
      const [one, both] = [flaws.slice(0, 1), flaws].map((issues) =>
        statusOf(
          result.json,
          issues.map((issue) => ({ ...any, issue })),
        ),
      );
      expect({ one, both }).toEqual({ one: 'violated', both: 'accepted' });
    });

    test('covers what its own drill cannot tell once the bug has struck', () => {
      const open = (drill: string) => {
        const { json } = found(drill, known);
        const verdicts = [...json.verdicts, verdictOf('kv.revision-integrity', 'inconclusive')];
        return resultOf(cell, { ...json, verdicts });
      };
      const issue = '15247';
      expect(statusWith(open('regression/15247'), { issue })).toBe('accepted');
      expect(statusWith(open('pause'), { issue })).toBe('inconclusive');
      expect(statusWith(open('pause'), { drills: ['pause'] })).toBe('accepted');
      const { cells } = judged([open('regression/15247')], [1], [{ ...any, issue }]).matrix;
      expect(cells[0]?.notes).toEqual(['fixed in 3.7.4', 'Inconclusive: kv.revision-integrity']);
    });

    test('is still needed if it was found beside a new violation', () => {
      const both = found('pause', known, 'lease 2 expired early');
      const fixed = { ...both.json, outcome: 'held' as const, verdicts: [] };
      const runs = [both, resultOf(cell, { ...fixed, drill: 'regression/15247' })];
      expect(unusedBugs([{ ...any, issue: '15247' }], runs)).toEqual([]);
    });

    test('is out of date once the drill that reproduces it passes', () => {
      const fixed = { ...found('regression/15247').json, outcome: 'held' as const, verdicts: [] };
      const unused = (drill: string) =>
        unusedBugs([{ ...any, issue: '15247' }], [resultOf(cell, { ...fixed, drill })]);
      expect(unused('regression/15247')).toEqual([
        'The accepted bug `15247` (>=3.7.0 <3.7.4) was not found. Remove it, or mark it as `intermittent`.',
      ]);
      expect(unused('kill')).toEqual([]);
    });
  });

  test('fails the result once it has expired', () => {
    const { status, matrix } = judged([run()], [1], [{ ...bug, expires: '2027-01-14' }]);
    expect(status).toBe('violated');
    expect(matrix.problems).toEqual([
      'The accepted bug `durable` (>=3.7.0 <3.7.4) expired on 2027-01-14. Check whether it is fixed, then renew or remove it.',
    ]);
  });

  test('fails the result if it was not found, unless it is intermittent', () => {
    expect(judged([passed()], [1], [bug])).toMatchObject({ status: 'held', exitCode: 1 });
    expect(judged([passed()], [1], [{ ...bug, intermittent: true }]).exitCode).toBe(0);
  });

  test('does not excuse what the same check could not judge', () => {
    const verdicts = [conclude({ name: 'durable' }, { violations: ['Lost'], gaps: ['No read'] })];
    const { status, matrix } = judged([resultOf(cell, { ...run().json, verdicts })], [1], [bug]);
    expect([status, matrix.exitCode]).toEqual(['inconclusive', 2]);
  });

  test('may be in a job that left no results', () => {
    const merged = { planned: new Map(), runs: [passed()], accepted: [bug], isWhole: true, today };
    expect(matrixOf({ ...merged, gaps: ['job b has no results'] })).toMatchObject({
      exitCode: 2,
      problems: [],
    });
  });

  test('does not keep another job from repeating a run that broke off', () => {
    const first = resultOf(cell, { ...run().json, apartFromChecks: 'error', durationMs: 1000 });
    const jobs = [
      { ...first, folder: '/one/a' },
      { ...run(), folder: '/two/a' },
    ];
    expect(judged(jobs, [1], [bug]).status).toBe('accepted');
  });

  test('may be hidden in a run that is inconclusive', () => {
    const { exitCode, matrix } = judged([passed(), inconclusive(2)], [1, 2], [bug]);
    expect([exitCode, matrix.problems]).toEqual([2, []]);
  });

  test('may still be found by a run that is missing', () => {
    const other = resultOf('pause members=3 etcd=3.7.3');
    expect(judged([passed(), other], [1, 2], [bug]).matrix.problems).toEqual([]);
  });

  test('does not excuse a check that needs the end of a run, if the run had one', () => {
    const verdicts = [...run().json.verdicts, verdictOf('recovers-within', 'violated')];
    const late = resultOf(cell, { ...run().json, verdicts });
    expect(judged([late], [1], [bug]).status).toBe('violated');
  });

  const statusOn = (etcd: string, bugs = [bug]) =>
    statusOf({ ...run().json, versions: { ...run().json.versions, etcd } }, bugs);

  test('covers its versions and their pre-releases', () => {
    expect(statusOn('3.7.1-rc.0')).toBe('accepted');
    expect(statusOn('3.6.16')).toBe('violated');
  });

  test('does not cover what another version in the same run may have caused', () => {
    const both = '3.6.16, 3.7.3';
    expect(statusOn(both)).toBe('violated');
    expect(statusOn(both, [bug, { ...bug, versions: '3.6.x' }])).toBe('accepted');
    expect(statusOn(both, [{ ...bug, drills: [run().json.drill] }])).toBe('accepted');
    expect(statusOn(both, [bug, { ...bug, drills: [run().json.drill] }])).toBe('accepted');
  });

  test('is unused only if what it covers passed, and nothing failed because of it', () => {
    const unused = (runs: readonly RunResult[], changed: Partial<AcceptedBug> = {}) =>
      unusedBugs([{ ...bug, ...changed }], runs).length === 1;
    const elsewhere = resultOf(cell, { versions: { ...run().json.versions, etcd: '3.6.16' } });
    const more = [verdictOf('converges', 'held'), ...passed().json.verdicts];
    expect(unused([resultOf(cell, { ...passed().json, verdicts: more }), elsewhere])).toBe(true);
    expect(unused([passed(), run()])).toBe(false);
    expect(unused([passed()], { versions: '<3.7.0' })).toBe(false);
    expect(unused([passed()], { check: 'converges' })).toBe(false);
    const open = [verdictOf('durable', 'inconclusive'), verdictOf('converges', 'held')];
    expect(unused([resultOf(cell, { ...passed().json, verdicts: open })])).toBe(false);
    // What passed shows nothing if the fault had no effect.
    const idle = [verdictOf('in-place', 'inconclusive'), ...passed().json.verdicts];
    const outcome = 'inconclusive' as const;
    expect(unused([resultOf(cell, { ...passed().json, outcome, verdicts: idle })])).toBe(false);
    const { check: _, ...any } = bug;
    const { drill } = passed().json;
    const whole = { ...any, drills: [drill] };
    expect(unusedBugs([whole], [passed()])).toHaveLength(1);
    const inconclusiveRun = resultOf(cell, { ...passed().json, outcome: 'inconclusive' });
    expect(unusedBugs([whole], [inconclusiveRun])).toHaveLength(0);
  });
});

test('the order of accepted bugs that cover the same failure does not matter', () => {
  const entry = { versions: '*', reason: 'known', expires: '2027-06-30', intermittent: false };
  const bugs: AcceptedBug[] = [
    { ...entry, check: 'durable' },
    { ...entry, drills: [held().json.drill] },
  ];
  const failed = violated().json;
  const unsure = {
    ...failed,
    verdicts: [...failed.verdicts, verdictOf('converges', 'inconclusive')],
  };
  for (const listed of [bugs, bugs.toReversed()]) {
    expect(statusOf(unsure, listed)).toBe('accepted');
    expect(unusedBugs(listed, [violated(), held(2)])).toEqual([]);
  }
});

test('an interrupted command has the same result in its reports as in its exit code', () => {
  for (const runs of [[held()], [violated()], []]) {
    const planned = new Map([[cell, new Set([1])]]);
    const matrix = matrixOf({ planned, runs, isWhole: true, isInterrupted: true });
    expect([matrix.exitCode, lookOf(matrix).word]).toEqual([130, 'Interrupted']);
    expect(matrixJunit(matrix)).toContain('<error message="The command was interrupted.');
  }
});

test('runs that could not start do not count against a comparison that was resumed', () => {
  const timed = (etcd: string, seed: number) =>
    resultOf(`kill members=3 etcd=${etcd}`, {
      seed,
      verdicts: [
        verdictOf('elects', 'held', [
          { name: 'election.time', label: 'e', value: 1000 + seed, unit: 'ms' },
        ]),
      ],
    });
  const seeds = Array.from({ length: 15 }, (_, seed) => seed);
  const unstarted = [...seeds, ...seeds].map((seed) =>
    resultOf('kill members=3 etcd=3.7.3', { seed, outcome: 'error', durationMs: 0 }),
  );
  const runs = [
    ...unstarted,
    ...seeds.flatMap((seed) => [timed('3.6.16', seed), timed('3.7.3', seed)]),
  ];
  const comparison = comparisonOf(runs, '3.6.16', '3.7.3');
  expect(matrixOf({ planned: new Map(), runs, isWhole: true, comparison })).toMatchObject({
    gaps: [],
    exitCode: 0,
  });
});

test('a run that was interrupted before its start did not run on another machine', () => {
  const { machine: _, ...json } = resultOf('kill members=3 etcd=3.7.3').json;
  const runs = [
    {
      ...resultOf('kill members=3 etcd=3.7.3'),
      json: { ...json, outcome: 'interrupted' as const },
    },
    resultOf('kill members=3 etcd=3.6.16', { machine: 'here' }),
  ];
  expect(comparisonOf(runs, '3.6.16', '3.7.3')).toMatchObject({ elsewhere: 0, unjudged: 1 });
});

test.for([
  [[], true],
  [[held()], false],
] as const)('the headline of a game day says whether it had drills: %#', ([runs, isWithout]) => {
  const days = [{ kind: 'game-day' as const, id: 'a', progress: 1, problems: [], gaps: [] }];
  const { headline } = matrixOf({ planned: new Map(), runs, days, isWhole: true });
  expect(headline.includes('1 game day without drills.')).toBe(isWithout);
});

test('an empty result does not speak of game days', () => {
  expect(matrixOf({ planned: new Map(), runs: [], isWhole: true }).headline).not.toContain(
    'game day',
  );
});

test('a run without an accepted bug has no note about its inconclusive checks', () => {
  const verdicts = [verdictOf('durable', 'violated'), verdictOf('elects', 'inconclusive')];
  const { cells } = judged([resultOf(cell, { seed: 1, outcome: 'violated', verdicts })]).matrix;
  expect(cells[0]?.notes).toEqual([]);
});

test('the finding of a run that passed is that of its first check', () => {
  const run = resultOf(cell, { verdicts: [verdictOf('durable', 'held')] });
  expect(findingOf(run)).toBe('durable: held');
});

test('says how to get rid of an unfinished run that no plan would repeat', () => {
  const notesOf = (...runs: RunResult[]) => judged(runs).matrix.cells[0]?.notes;
  const stray = killed(2);
  expect(notesOf(held(), stray)).toEqual([expect.stringContaining(stray.json.run)]);
  expect(notesOf(killed())).toEqual([]);
  expect(notesOf(held(), violated(2))).toEqual([]);
});

test('the headline does not call a game day failed that passed', () => {
  const days = [{ kind: 'game-day' as const, id: 'a', progress: 1, problems: [], gaps: [] }];
  const { headline } = matrixOf({ planned: new Map(), runs: [], isWhole: true, days });
  expect(headline).toBe('1 game day without drills.');
});
