import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { settleSides } from '../../src/cli/compare.ts';
import { readFlags } from '../../src/cli/flags.ts';
import { wordsOf } from '../../src/cli/run-words.ts';
import { plannedRuns } from '../../src/matrix/planned-runs.ts';
import { runFlags } from '../../src/cli/run-flags.ts';
import { settleRun } from '../../src/cli/settle-run.ts';
import { comparisonOf, missingForVerdict } from '../../src/report/matrix/comparison.ts';
import { drillHere } from '../fixtures/drill.ts';
import { resultOf, verdictOf } from '../fixtures/results.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

const matrix = (...drills: string[]) => readFlags('run', runFlags, drills);
const side = (etcd: string, ...cluster: string[]) => ({ etcd: [etcd], cluster, set: [] });

test('compares a setting on one version, both sides in turn', async () => {
  const flags = matrix('throughput', 'kill');
  const sides = [side('3.7.3'), side('3.7.3', 'snapshotCount=500')] as const;
  const { settled, compared } = await settleSides(flags, sides);
  expect(compared).toEqual({ baseline: '3.7.3', candidate: '3.7.3 snapshotCount=500' });
  const commands = plannedRuns(settled, 1, 1).map((run) =>
    wordsOf(run, flags, { folder: 'out', settled }),
  );
  expect(commands.map(([drill, ...words]) => [drill, words.includes('snapshotCount=500')])).toEqual(
    [
      ['throughput', false],
      ['throughput', true],
      ['kill', false],
      ['kill', true],
    ],
  );
});

test('a run of a matrix keeps a `--set` that overrides its control with the default', async () => {
  const flags = matrix('zones', '--control', '--set', 'far=80ms', '--repeat', '2');
  const settled = await settleRun(flags, {});
  const [words = []] = plannedRuns(settled, 1, 1).map((run) =>
    wordsOf(run, flags, { folder: settled.output, settled }),
  );
  const { cells } = await settleRun(matrix(...words), {});
  expect(cells.map(({ id }) => id)).toEqual(settled.cells.map(({ id }) => id));
});

test.for([
  ['3.6.16', '3.7.3', 'what is compared'],
  ['3.7.2', '3.6.16', 'which side is the baseline'],
] as const)(
  'does not resume a comparison as one of %s with %s',
  async ([baseline, candidate, what]) => {
    using folder = temporaryFolder();
    const { settled } = await settleSides(matrix('kill'), [side('3.6.16'), side('3.7.2')]);
    const cells = settled.cells.map(({ id }) => ({ id, runs: 8 }));
    writeFileSync(join(folder.path, 'plan.json'), JSON.stringify({ schema: 1, seed: 7, cells }));
    const words = ['compare', 'kill', '--baseline', baseline, '--candidate', candidate];
    const { exitCode, stderr } = await drillHere([...words, '--resume', folder.path]);
    expect(exitCode).toBe(3);
    expect(stderr).toMatch(new RegExp(`Cannot resume .kill times=3 hold=1s .*: ${what} changed`));
  },
);

const writes = (value: number) =>
  ({ name: 'throughput', label: 'Throughput', value, unit: 'per-second' }) as const;

test('compares parameters and cluster sizes, whose names stand on either side', async () => {
  const both: Parameters<typeof settleSides>[1] = [
    side('3.7.3'),
    { ...side('3.7.3', 'members=5', 'snapshotCount=500'), set: ['puts=100'] },
  ];
  const { settled, compared } = await settleSides(matrix('throughput'), both);
  const candidate = '3.7.3 snapshotCount=500 puts=100 members=5';
  expect(compared).toEqual({ baseline: '3.7.3 members=3', candidate });
  const runs = settled.cells.flatMap(({ id }, index) =>
    Array.from({ length: 8 }, () =>
      resultOf(id, { verdicts: [verdictOf('throughput', 'held', [writes(100 * (index + 1))])] }),
    ),
  );
  const { drills } = comparisonOf(runs, compared.baseline, compared.candidate);
  expect(drills).toMatchObject([
    { name: 'throughput hold=5s', figures: [{ verdict: 'better', difference: { ratio: 1 } }] },
  ]);
});

test('rejects sides that do not differ', async () => {
  await expect(settleSides(matrix('kill'), [side('3.7.3'), side('3.7.3')])).rejects.toThrow(
    'Both sides are etcd 3.7.3. Choose another `--candidate`, or set a field with `--candidate-cluster`.',
  );
  const field = side('3.7.3', 'snapshotCount=500');
  await expect(settleSides(matrix('lagging-follower'), [side('3.7.3'), field])).rejects.toThrow(
    'lagging-follower sets this field itself',
  );
});

test('knows how many runs a verdict takes', () => {
  expect(missingForVerdict(2, 1)).toBe(8);
  expect(missingForVerdict(15, 3)).toBeUndefined();
});

test('rejects a side that differs from drill to drill: it would never get a verdict', async () => {
  const longer = { ...side('3.7.3'), set: ['hold=8s'] };
  await expect(settleSides(matrix('kill', 'pause'), [side('3.7.3'), longer])).rejects.toThrow(
    'One side would be both etcd 3.7.3 hold=1s and etcd 3.7.3 hold=5s.',
  );
});

test('names no flag that it lacks', async () => {
  const secured = { ...side('3.7.3'), cluster: ['tls=true'] };
  await expect(settleSides(matrix('kill'), [side('3.7.3'), secured])).rejects.toThrow(
    '`compare` cannot set `tls=true`',
  );
});
