import { defaultReporters } from '../report/formats/create.ts';
import { DrillError } from '../lib/errors.ts';
import { command } from './command.ts';
import { readFlags } from './flags.ts';
import { runMany } from './run-many.ts';
import { reported, reportFailure } from './report-failure.ts';
import { etcdSources, type RunFlags, runFlags } from './run-flags.ts';
import type { SettledCell, SettledRun } from '../run/settled-run.ts';
import { settleRun } from './settle-run.ts';
import { missingForVerdict, mostRuns, sideOf } from '../report/matrix/comparison.ts';
import { defaultEtcdVersion } from '../docker/images/etcd-versions.ts';
import { warnings } from './screen.ts';
import { flag } from './flag.ts';

const { members, publish, subnet, seed, timeout, accepted, resume } = runFlags;
const { verbose, reporter, output } = runFlags;

/** Together they show every figure that is compared. */
const usualDrills = ['kill', 'throughput', 'snapshot-restore'];

export default command({
  flags: {
    drills: { ...runFlags.drills, otherwise: usualDrills.join(', ') },
    baseline: flag.text('VERSION', 'Choose the version that you run now', {
      otherwise: `etcd ${defaultEtcdVersion}`,
    }),
    candidate: flag.text('VERSION', 'Choose the version to compare with the baseline', {
      otherwise: 'the same',
    }),
    'baseline-cluster': flag.list('FIELD=VALUE', 'Set a cluster field for the baseline only'),
    'candidate-cluster': flag.list('FIELD=VALUE', 'Set a cluster field for the candidate only'),
    'baseline-set': flag.list('KEY=VALUE', 'Set a parameter of the drill for the baseline only'),
    'candidate-set': flag.list('KEY=VALUE', 'Set a parameter of the drill for the candidate only'),
    runs: flag.integer({ min: 1, max: mostRuns }, 'Run every drill N times on each side', {
      default: '15',
    }),
    members,
    set: runFlags.set,
    publish,
    subnet,
    seed,
    timeout,
    accepted,
    resume,
    verbose,
    reporter,
    output,
  },
  examples: {
    'compare --baseline 3.6.16 --candidate 3.7.5': 'Is 3.7.5 as fast as 3.6.16 on this machine?',
    'compare --baseline 3.7.5 --candidate dir:./bin kill': 'Compare your own build',
    'compare throughput --candidate-cluster snapshotCount=100000':
      'Does this setting make writes faster here?',
    'compare throughput --candidate-set puts=100': 'Do large transactions raise the throughput?',
  },
  notes: [
    'Baseline and candidate take turns, one cluster at a time, with the short settings of each drill. Keep the machine idle meanwhile.',
    etcdSources,
  ],
  exitCodes: {
    0: 'Nothing got worse',
    1: 'A figure got worse, or a check failed',
    2: 'Inconclusive: a figure needs more runs or is missing on one side, or drill itself limited the throughput',
    130: 'Interrupted; continue with `--resume`',
  },
  run: async ({ drills, baseline = defaultEtcdVersion, candidate = baseline, runs, ...flags }) => {
    const matrix = {
      ...readFlags('run', runFlags, []),
      ...flags,
      drills: drills.length > 0 ? drills : usualDrills,
      etcd: [baseline, candidate],
      reporter: flags.reporter.length > 0 ? flags.reporter : defaultReporters(process.env),
      repeat: runs,
      workers: 1,
      'retry-inconclusive': 1,
    };
    const sides: readonly [Side, Side] = [
      { etcd: [baseline], cluster: flags['baseline-cluster'], set: flags['baseline-set'] },
      { etcd: [candidate], cluster: flags['candidate-cluster'], set: flags['candidate-set'] },
    ];
    const { settled, compared } = await settleSides(matrix, sides);
    const enough = missingForVerdict(runs, settled.cells.length / 2);
    if (enough !== undefined)
      warnings.write(
        `drill: Warning: \`--runs ${runs}\` is too few for any verdict. Use \`--runs ${enough}\` or more.\n`,
      );
    return runMany(matrix, settled, compared).catch(async (error: unknown) => {
      if (!reported.has(error)) await reportFailure({ ...matrix, reporter: flags.reporter }, error);
      throw error;
    });
  },
});

type Side = Pick<RunFlags, 'etcd' | 'cluster' | 'set'>;

const ofSize = /^members=(\d+)$/;

/** The runs of both sides, and their names; throws if nothing differs. */
export async function settleSides(
  matrix: RunFlags,
  sides: readonly [Side, Side],
): Promise<{ settled: SettledRun; compared: { baseline: string; candidate: string } }> {
  const settled = await settleRun(flagsOf(matrix, sides[0]), {}, true);
  const { cells } = await settleRun(flagsOf(matrix, sides[1]), {}, true);
  const settings = sides.flatMap(({ cluster, set }) => [
    ...cluster.filter((field) => ofSize.test(field)),
    ...set,
  ]);
  const apart = settings.map((setting) => setting.replace(/=.*$/s, ''));
  const compared = {
    baseline: nameOf(settled.cells, apart),
    candidate: nameOf(cells, apart),
  };
  if (compared.baseline === compared.candidate)
    throw new DrillError(
      `Both sides are etcd ${compared.baseline}. Choose another \`--candidate\`, or set a field with \`--candidate-cluster\`. To compare a release with itself, name it once by its version and once by its source, such as \`3.7.5\` and \`go:3.7.5\`.`,
    );
  // Neighbours in the plan run one after the other.
  const inTurn = settled.cells.flatMap((cell, index) => [cell, ...cells.slice(index, index + 1)]);
  return { settled: { ...settled, cells: inTurn }, compared };
}

/** The size is a field of the cluster here, because `--members` means both sides. */
function flagsOf(matrix: RunFlags, { etcd, cluster, set }: Side): RunFlags {
  const fixed = cluster.find((field) => /^(?:tls|auth|kubernetes|etcd)=/.test(field));
  if (fixed !== undefined)
    throw new DrillError(
      fixed.startsWith('etcd=')
        ? `\`${fixed}\`: choose versions with \`--baseline\` and \`--candidate\`.`
        : `\`compare\` cannot set \`${fixed}\`. Measure it with \`drill run\` and \`--${fixed.split('=')[0]}\`.`,
    );
  const sizes = cluster.flatMap((field) => ofSize.exec(field)?.[1] ?? []);
  return {
    ...matrix,
    etcd,
    cluster: cluster.filter((field) => !ofSize.test(field)),
    set: [...matrix.set, ...set],
    ...(sizes.length > 0 && { members: sizes.map(Number) }),
  };
}

/** What all drills of one side have in common: the version, and the settings of this side. */
function nameOf(cells: readonly SettledCell[], apart: readonly string[]): string {
  const own = cells.find(({ later }) => later.length > 0);
  if (own !== undefined)
    throw new DrillError(`${own.cell.drill} chooses its own versions, so it cannot compare two.`);
  // A field that a drill sets itself would be the same on both sides.
  const [notice] = cells.flatMap(({ notices }) => notices);
  if (notice !== undefined) throw new DrillError(`Nothing to compare: ${notice}`);
  const [name = '', other] = new Set(cells.map(({ id }) => sideOf(id, apart)));
  if (other === undefined) return name;
  throw new DrillError(
    `One side would be both etcd ${name} and etcd ${other}. Compare one drill and one size at a time.`,
  );
}
