import { printSteps } from '../docker/setup/print-steps.ts';
import { quoted } from '../lib/advice.ts';
import { DrillError, exitCode } from '../lib/errors.ts';
import { fromHere } from '../lib/from-here.ts';
import { findWork } from '../matrix/find-work.ts';
import type { Compared, Launcher } from '../matrix/matrix-request.ts';
import type { PlannedRun } from '../matrix/planned-runs.ts';
import { runMatrix } from '../matrix/run-matrix.ts';
import { createReporters } from '../report/formats/create.ts';
import { needsMoreRuns } from '../report/matrix/comparison-text.ts';
import { writeMatrix } from '../report/matrix/write.ts';
import type { SettledRun } from '../run/settled-run.ts';
import { readFlags } from './flags.ts';
import { interruptSignal } from './interrupt.ts';
import { prepareEngine } from './prepare-engine.ts';
import { reportFailure } from './report-failure.ts';
import { type RunFlags, runFlags } from './run-flags.ts';
import { changedFlag, wordsOf } from './run-words.ts';
import { screen } from './screen.ts';

/** Lists or performs the runs of `drill run` and `drill compare`, and reports their merged result. */
export async function runMany(
  flags: RunFlags,
  settled: SettledRun,
  compared?: Compared,
): Promise<number> {
  const context = { screen, environment: process.env, verbose: flags.verbose };
  const launcher = launcherOf(flags, settled);
  const request = { options: flags, settled, compared, launcher, context };
  const work = await findWork(request);
  const { shard, shards, planned, queue, isResumed } = work;
  if (flags.list)
    return listPlan(flags.shard === undefined && !isResumed ? planned : queue, flags.json);
  checkFlags(flags);
  createReporters(flags.reporter, context); // rejects unknown names before the start

  const performed = await runMatrix(request, work, () =>
    interruptSignal({
      doing: 'reverting faults and removing the clusters',
      left: 'the runs end by themselves; `drill clean` removes what is left',
    }),
  );
  if (performed === undefined) {
    process.stdout.write(
      `Part ${shard} of ${shards} has no runs: there are only ${planned.length}.\n`,
    );
    return exitCode.held;
  }
  const { matrix, folder, isInterrupted } = performed;
  // The merged result of all shards has the annotations.
  const reporters = flags.reporter.filter((name) => shards === 1 || name !== 'github');
  await writeMatrix(matrix, folder, reporters, context);
  if (isInterrupted || (matrix.comparison && needsMoreRuns(matrix.comparison)))
    process.stdout.write(
      `\nTo continue, run the same command with \`--resume ${quoted(fromHere(folder))}\`${isInterrupted ? '' : ' and more `--runs`'}.\n`,
    );
  return matrix.exitCode;
}

function launcherOf(flags: RunFlags, settled: SettledRun): Launcher {
  const announce = printSteps(process.stderr);
  const annotation = flags.reporter.includes('github') ? ['--reporter', 'github'] : [];
  return {
    wordsOf: (run, folder) => wordsOf(run, flags, { folder, settled }),
    changedFlag: (command) => changedFlag(command, flags),
    prepare: (env, cells, onMissing) => prepareEngine(env, flags, announce, cells, onMissing),
    recordFailure(run, folder, error, isAnnotated) {
      // With its own cell and seed, so that a later run replaces the record.
      const own = wordsOf(run, flags, { folder, settled });
      const words = isAnnotated ? [...own, ...annotation] : own;
      return reportFailure(readFlags('run', runFlags, words), error);
    },
  };
}

function listPlan(runs: readonly PlannedRun[], asJson: boolean): number {
  const listed = runs.map(({ settled: { id, cell }, seed, seconds, shard }) => ({
    id,
    drill: cell.drill,
    members: cell.members,
    parameters: cell.parameters,
    seed,
    seconds,
    shard,
  }));
  const lines = listed.map(({ id }) => id);
  process.stdout.write(`${asJson ? JSON.stringify(listed, null, 2) : lines.join('\n')}\n`);
  return exitCode.held;
}

function checkFlags({ json, keep, subnet, workers = 1, engine }: RunFlags): void {
  if (json) throw new DrillError('`--json` belongs to `--list`.');
  if (keep) throw new DrillError('`--keep` keeps one cluster: choose one drill, size and version.');
  if (subnet !== undefined && workers > 1)
    throw new DrillError('`--subnet` is for one cluster at a time: leave out `--workers`.');
  const twice = engine.find((url, index) => engine.indexOf(url) !== index);
  if (twice !== undefined)
    throw new DrillError(`\`--engine ${twice}\` is given twice. Use \`--workers\`.`);
}
