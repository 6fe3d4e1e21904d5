import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { connectEngine } from '../../docker/connect-engine.ts';
import { printSteps } from '../../docker/setup/print-steps.ts';
import { quoted } from '../../lib/advice.ts';
import { DrillError, exitCode } from '../../lib/errors.ts';
import { fromHere } from '../../lib/from-here.ts';
import { unlessAborted } from '../../lib/wait.ts';
import {
  type Plan,
  type PlannedSeeds,
  plannedSeeds,
  planFile,
  readPlan,
} from '../../record/plan.ts';
import { amount } from '../../lib/format.ts';
import { createReporters } from '../../report/formats/create.ts';
import { judgeAccepted } from '../../report/matrix/accepted.ts';
import { needsMoreRuns } from '../../report/matrix/comparison-text.ts';
import { comparisonOf } from '../../report/matrix/comparison.ts';
import { isSettled, type Matrix, matrixOf } from '../../report/matrix/matrix.ts';
import { endedWell } from '../../report/matrix/run-status.ts';
import { refuseComparison } from '../../report/matrix/earlier-results.ts';
import { isFinished, readRuns, type RunResult } from '../../report/matrix/results.ts';
import { writeMatrix } from '../../report/matrix/write.ts';
import { acceptedBugs } from '../accepted-bugs.ts';
import { readFlags } from '../flags.ts';
import { interruptSignal } from '../interrupt.ts';
import { prepareEngine } from '../prepare-engine.ts';
import { reportFailure } from '../report-failure.ts';
import { type RunFlags, runFlags } from '../run-flags.ts';
import { runName } from '../run-name.ts';
import { screen } from '../screen.ts';
import type { SettledRun } from '../settle-run.ts';
import { attempt, wordsOf } from './attempt.ts';
import {
  type CellDigests,
  cellDigests,
  refuseChanged,
  refuseEditedScenario,
  refuseOtherFlags,
  refuseOtherSide,
  refuseRetagged,
} from './cell-digests.ts';
import { type PlannedRun, plannedRuns, readShard } from './planned-runs.ts';
import { clustersOn } from '../../run/clusters-on.ts';
import { matrixProgress } from './progress.ts';

interface Compared {
  readonly baseline: string;
  readonly candidate: string;
}

/** What the command was asked to do. */
interface Command {
  readonly flags: RunFlags;
  readonly settled: SettledRun;
  readonly compared: Compared | undefined;
}

/** Performs all planned runs, each in a separate process, and merges their results. */
export async function runMatrix(
  flags: RunFlags,
  settled: SettledRun,
  compared?: Compared,
): Promise<number> {
  const command = { flags, settled, compared };
  const work = await findWork(command);
  const { shard, shards, seed, planned, own, queue, done, digests, isResumed } = work;
  if (flags.list)
    return listPlan(flags.shard === undefined && !isResumed ? planned : queue, flags.json);
  checkFlags(flags);
  createReporters(flags.reporter, contextOf(flags)); // rejects unknown names before the start
  await refuseRetagged(settled.cells, done, async (cell) => {
    const env = envOf(flags.engine[0]);
    return (await prepareEngine(env, flags, printSteps(process.stderr), [cell])).images[0]?.images;
  });

  const prefix = compared ? 'compare' : 'matrix';
  const folder =
    flags.resume === undefined ? join(settled.output, runName(prefix)) : resolve(flags.resume);
  const pending = {
    since: new Date().toISOString(),
    runs: queue.map((run) => ({ id: run.settled.id, seed: run.seed })),
  };
  // First, so that a shard that fails below is missed.
  const kind = compared && { isComparison: true };
  const whole = savePlan(folder, { ...planOf(planned, seed, digests), ...kind, pending });
  if (own.length === 0) {
    process.stdout.write(
      `Part ${shard} of ${shards} has no runs: there are only ${planned.length}.\n`,
    );
    return exitCode.held;
  }
  const interrupt = interruptSignal({
    doing: 'reverting faults and removing the clusters',
    left: 'the runs end by themselves; `drill clean` removes what is left',
  });
  const hosts = await hostsFor(command, queue, folder, interrupt);
  const skipped = await performRuns(command, work, hosts, { folder, interrupt });
  const runs = await readRuns([folder]);
  const matrix = judgeRuns(command, work, {
    whole,
    runs,
    skipped,
    isInterrupted: interrupt.aborted,
  });
  // The merged result of all shards has the annotations.
  const reporters = flags.reporter.filter((name) => shards === 1 || name !== 'github');
  await writeMatrix(matrix, folder, reporters, contextOf(flags));
  if (interrupt.aborted || (matrix.comparison && needsMoreRuns(matrix.comparison)))
    process.stdout.write(
      `\nTo continue, run the same command with \`--resume ${quoted(fromHere(folder))}\`${interrupt.aborted ? '' : ' and more `--runs`'}.\n`,
    );
  return matrix.exitCode;
}

const contextOf = ({ verbose }: RunFlags) => ({ screen, environment: process.env, verbose });

type Work = Awaited<ReturnType<typeof findWork>>;

/** The runs of all shards (`planned`), of this one (`own`), and those of them that have no result yet (`queue`). */
async function findWork({ flags, settled, compared }: Command) {
  const { shard, shards } = readShard(flags.shard);
  const before = flags.resume === undefined ? undefined : resumable(flags.resume);
  if (flags.resume !== undefined && !compared)
    refuseComparison(flags.resume, 'Resume it with `drill compare`.');
  const seed = before?.seed ?? settled.seed;
  const planned = plannedRuns({ ...settled, seed }, flags.repeat ?? 1, shards);
  const accepted = flags.accepted === undefined ? undefined : acceptedBugs(flags.accepted);
  const { bugs } = judgeAccepted({ accepted });
  const earlier = flags.resume === undefined ? [] : await readRuns([flags.resume]);
  const done = earlier.filter(isFinished);
  refuseOtherFlags(settled.cells, done, flags);
  const digests = await cellDigests(settled.cells, flags);
  if (before) refuseChanged(before, done, digests);
  if (before) await refuseEditedScenario(settled.cells, done);
  if (before && compared) refuseOtherSide(before, settled.cells);
  const bySeed = Map.groupBy(earlier, ({ cell, json }) => `${cell} ${json.seed}`);
  const own = planned.filter((run) => run.shard === shard);
  const queue = own.filter(
    (run) => !isSettled(bySeed.get(`${run.settled.id} ${run.seed}`) ?? [], bugs),
  );
  const isResumed = before !== undefined;
  return { shard, shards, seed, planned, own, queue, done, digests, accepted, bugs, isResumed };
}

/** Prepares the Docker hosts, and records a failure for each run that cannot start. */
async function hostsFor(
  { flags, settled, compared }: Command,
  queue: readonly PlannedRun[],
  folder: string,
  interrupt: AbortSignal,
): Promise<Hosts> {
  // With its own cell and seed, so that a later run replaces the record.
  const fail = (run: PlannedRun, error: unknown, more: readonly string[] = []) =>
    reportFailure(
      readFlags('run', runFlags, [...wordsOf(run, flags, { folder, settled }), ...more]),
      error,
    );
  const prepared = unlessAborted(prepareHosts(flags, queue), interrupt);
  const { places, failures } = await prepared.catch(async (error: unknown) => {
    const annotation = flags.reporter.includes('github') ? ['--reporter', 'github'] : [];
    // A comparison may be resumed with fewer runs.
    for (const [index, run] of queue.slice(0, compared ? 1 : undefined).entries())
      await fail(run, error, index === 0 ? annotation : []);
    throw error;
  });
  for (const [run, error] of failures) {
    await fail(run, error);
    // There is nothing to compare with.
    if (compared) throw error;
  }
  return { places, failures };
}

/** Returns the runs that `--bail` skipped. */
async function performRuns(
  { flags, settled }: Command,
  { queue: open, bugs }: Work,
  { places, failures }: Hosts,
  { folder, interrupt }: { readonly folder: string; readonly interrupt: AbortSignal },
): Promise<PlannedRun[]> {
  const queue = open.filter((run) => !failures.has(run));
  const progress = matrixProgress(contextOf(flags), {
    ids: queue.map((run) => run.settled.id),
    lanes: places.length,
  });
  const skipped: PlannedRun[] = [];
  const course = { folder, settled, interrupt, progress, bugs };
  const work = async (env: NodeJS.ProcessEnv): Promise<void> => {
    for (let run = queue.shift(); run && !interrupt.aborted; run = queue.shift()) {
      const result = await attempt(run, flags, { ...course, env });
      if (result === undefined && !interrupt.aborted && !(await answers(env))) {
        queue.unshift(run);
        return;
      }
      if (flags.bail && !(result && endedWell(result.json, bugs))) skipped.push(...queue.splice(0));
    }
  };
  if (flags.bail && failures.size > 0) skipped.push(...queue.splice(0));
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
  { flags, compared }: Command,
  { shards, seed, own, accepted }: Work,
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
      (flags.seed ?? seed) !== seed &&
        `\`--seed ${flags.seed}\` has no effect: \`--resume\` keeps the seed ${seed}.`,
    ].filter((notice) => notice !== false),
  });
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

/** The plan in the folder of `--resume`; undefined if the folder is empty. */
function resumable(folder: string): Plan | undefined {
  if (!existsSync(folder)) throw new DrillError(`\`--resume ${folder}\`: there is no such folder.`);
  const plan = readPlan(folder);
  if (plan !== undefined || readdirSync(folder).length === 0) return plan;
  throw new DrillError(
    `\`--resume ${folder}\`: the folder has no \`plan.json\`. Name a \`matrix-…\` or \`compare-…\` folder.`,
  );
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

interface Hosts {
  /** One for each cluster that may run at the same time, of all hosts in turn. */
  readonly places: readonly NodeJS.ProcessEnv[];
  /** Why runs cannot start: a host has no image for them. */
  readonly failures: ReadonlyMap<PlannedRun, unknown>;
}

/** Gets all images on every Docker host. */
async function prepareHosts(flags: RunFlags, runs: readonly PlannedRun[]): Promise<Hosts> {
  const failures = new Map<PlannedRun, unknown>();
  if (runs.length === 0) return { places: [], failures };
  const announce = printSteps(process.stderr);
  const urls = flags.engine.length === 0 ? [process.env['DOCKER_HOST']] : flags.engine;
  const byVersions = Map.groupBy(runs, ({ settled: { etcd, later } }) => [etcd, later].join(';'));
  const groups = [...byVersions.values()];
  const versions = groups.flatMap(([first]) => first?.settled ?? []);
  const onMissing = (index: number, error: unknown): void => {
    for (const run of groups[index] ?? []) failures.set(run, error);
  };
  const places: { env: NodeJS.ProcessEnv; place: number }[] = [];
  for (const url of urls) {
    const env = envOf(url);
    const { engine } = await prepareEngine(env, flags, announce, versions, onMissing);
    const workers = flags.subnet === undefined ? (flags.workers ?? clustersOn(engine, runs)) : 1;
    for (let place = 0; place < workers; place++) places.push({ env, place });
  }
  const inTurn = places.toSorted((one, other) => one.place - other.place).map(({ env }) => env);
  return { places: inTurn.slice(0, runs.length - failures.size), failures };
}

const envOf = (url: string | undefined): NodeJS.ProcessEnv =>
  url === undefined ? process.env : { ...process.env, DOCKER_HOST: url };

/** Whether the engine is still there. */
const answers = (env: NodeJS.ProcessEnv): Promise<boolean> =>
  connectEngine({ env }).then(
    () => true,
    () => false,
  );
