import { mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { connectEngine } from '../docker/connect-engine.ts';
import { amount } from '../lib/format.ts';
import { type Plan, type PlannedSeeds, plannedSeeds, planFile, readPlan } from '../record/plan.ts';
import { comparisonOf } from '../report/matrix/comparison.ts';
import { type Matrix, matrixOf } from '../report/matrix/matrix.ts';
import { readRuns, type RunResult } from '../report/matrix/results.ts';
import { endedWell } from '../report/matrix/run-status.ts';
import { runName } from '../run/run-name.ts';
import { attempt } from './attempt.ts';
import { type CellDigests, refuseRetagged } from './cell-digests.ts';
import type { MatrixWork } from './find-work.ts';
import { envOf, type Hosts, hostsFor } from './hosts.ts';
import type { MatrixRequest } from './matrix-request.ts';
import type { PlannedRun } from './planned-runs.ts';
import { matrixProgress } from './progress.ts';

/**
 * Performs the runs of this shard, each in a separate process, and merges their results. Undefined if the shard has
 * no runs. `catchInterrupt` is called once there is something to clean up.
 */
export async function runMatrix(
  request: MatrixRequest,
  work: MatrixWork,
  catchInterrupt: () => AbortSignal,
): Promise<{ matrix: Matrix; folder: string; isInterrupted: boolean } | undefined> {
  const { options, settled, compared, launcher } = request;
  const { seed, planned, own, queue, done, digests } = work;
  await refuseRetagged(settled.cells, done, async (cell) => {
    const { images } = await launcher.prepare(envOf(options.engine[0]), [cell]);
    return images[0]?.images;
  });

  const prefix = compared ? 'compare' : 'matrix';
  const folder =
    options.resume === undefined ? join(settled.output, runName(prefix)) : resolve(options.resume);
  const pending = {
    since: new Date().toISOString(),
    runs: queue.map((run) => ({ id: run.settled.id, seed: run.seed })),
  };
  // First, so that a shard that fails below is missed.
  const kind = compared && { isComparison: true };
  const whole = savePlan(folder, { ...planOf(planned, seed, digests), ...kind, pending });
  if (own.length === 0) return undefined;

  const interrupt = catchInterrupt();
  const hosts = await hostsFor(request, queue, folder, interrupt);
  const skipped = await performRuns(request, work, hosts, { folder, interrupt });
  const runs = await readRuns([folder]);
  const isInterrupted = interrupt.aborted;
  const matrix = judgeRuns(request, work, { whole, runs, skipped, isInterrupted });
  return { matrix, folder, isInterrupted };
}

/** Returns the runs that `--bail` skipped. */
async function performRuns(
  request: MatrixRequest,
  { queue: open, bugs }: MatrixWork,
  { places, failures }: Hosts,
  { folder, interrupt }: { readonly folder: string; readonly interrupt: AbortSignal },
): Promise<PlannedRun[]> {
  const { options, context } = request;
  const queue = open.filter((run) => !failures.has(run));
  const progress = matrixProgress(context, {
    ids: queue.map((run) => run.settled.id),
    lanes: places.length,
  });
  const skipped: PlannedRun[] = [];
  const course = { folder, interrupt, progress, bugs };
  const work = async (env: NodeJS.ProcessEnv): Promise<void> => {
    for (let run = queue.shift(); run && !interrupt.aborted; run = queue.shift()) {
      const result = await attempt(run, request, { ...course, env });
      if (result === undefined && !interrupt.aborted && !(await answers(env))) {
        queue.unshift(run);
        return;
      }
      if (options.bail && !(result && endedWell(result.json, bugs)))
        skipped.push(...queue.splice(0));
    }
  };
  if (options.bail && failures.size > 0) skipped.push(...queue.splice(0));
  await Promise.all(places.map(work));
  progress.end();
  return skipped;
}

interface Performed {
  /** With the runs of earlier commands in the same folder. */
  readonly whole: Plan;
  readonly runs: readonly RunResult[];
  readonly skipped: readonly PlannedRun[];
  readonly isInterrupted: boolean;
}

function judgeRuns(
  { options, compared }: MatrixRequest,
  { shards, seed, own, accepted }: MatrixWork,
  { whole, runs, skipped, isInterrupted }: Performed,
): Matrix {
  return matrixOf({
    // A resumed command may name only some of the runs. A comparison tells itself if there are too few.
    planned:
      shards > 1 || skipped.length > 0 || compared
        ? seedsOf(own.filter((run) => !skipped.includes(run)))
        : plannedSeeds([whole]),
    runs,
    accepted,
    comparison: compared && comparisonOf(runs, compared.baseline, compared.candidate),
    // Another shard may need the rest.
    isWhole: shards === 1 && skipped.length === 0,
    isInterrupted,
    notices: [
      skipped.length > 0 && `Not started (\`--bail\`): ${amount(skipped.length, 'run')}.`,
      (options.seed ?? seed) !== seed &&
        `\`--seed ${options.seed}\` has no effect: \`--resume\` keeps the seed ${seed}.`,
    ].filter((notice) => notice !== false),
  });
}

const seedsOf = (runs: readonly PlannedRun[]): PlannedSeeds =>
  new Map(
    [...Map.groupBy(runs, ({ settled }) => settled.id)].map(([id, own]) => [
      id,
      new Set(own.map(({ seed }) => seed)),
    ]),
  );

const planOf = (runs: readonly PlannedRun[], seed: number, digests: CellDigests): Plan => ({
  schema: 1,
  seed,
  cells: [...Map.groupBy(runs, ({ settled }) => settled.id)].map(([id, { length }]) => ({
    id,
    runs: length,
    digest: digests.get(id),
  })),
});

/** A resumed plan keeps the runs that this command does not name, unless they are compared. */
function savePlan(folder: string, plan: Plan): Plan {
  const earlier = readPlan(folder);
  const cells = new Map(earlier?.cells.map((cell) => [cell.id, cell]));
  for (const { id, runs, digest } of plan.cells) {
    const before = cells.get(id);
    const most = plan.isComparison ? runs : Math.max(runs, before?.runs ?? 0);
    cells.set(id, { id, runs: most, digest: digest ?? before?.digest });
  }
  mkdirSync(folder, { recursive: true });
  const whole = { ...earlier, ...plan, cells: [...cells.values()] };
  writeFileSync(join(folder, planFile), `${JSON.stringify(whole, null, 2)}\n`);
  return whole;
}

/** Whether the engine is still there. */
const answers = (env: NodeJS.ProcessEnv): Promise<boolean> =>
  connectEngine({ env }).then(
    () => true,
    () => false,
  );
