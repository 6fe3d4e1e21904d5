import { dirname, join, resolve, sep } from 'node:path';
import { daySchema } from '../gameday/day.ts';
import { codeOfDay, judgeDay } from '../gameday/judge-day.ts';
import { dayFile } from '../gameday/write-report.ts';
import { explained } from '../lib/errors.ts';
import { readText, sizeLimits } from '../lib/read-text.ts';
import { type Plan, planFile, plannedSeeds, readPlan } from '../record/plan.ts';
import { amount } from '../lib/format.ts';
import { type EarlierResult, isIn, readEarlier } from '../report/matrix/earlier-results.ts';
import type { MatrixFinding, MergeInputs, NamedRun } from '../report/matrix/merge-inputs.ts';
import {
  emptyRuns,
  filesIn,
  flagIn,
  hasResults,
  isFinished,
  readPlans,
  readResult,
  readRuns,
  type RunResult,
  silentMs,
} from '../report/matrix/results.ts';

/** All that `drill merge` judges. An earlier result in the folders counts as what it was made from. */
export async function readFolders(folders: readonly string[], output: string) {
  const earlier = readEarlier(folders, output);
  const { found, lost } = await withNamedRuns(await readRuns(folders), earlier);
  const running = found.filter(mayBeRunning);
  const plans = unique(
    [...readPlans(folders), ...earlier.flatMap((each) => each.plans)],
    JSON.stringify,
  );
  const days = filesIn(folders, [dayFile]);
  const isReplaced = replacedBy(plans, found, [...days, ...filesIn(folders, [planFile])]);
  const all = [
    ...days.map(dayFinding),
    ...folderFindings(folders),
    ...(await unfinishedComparisons(folders, earlier)),
    ...earlier.flatMap((each) => each.findings).filter((each) => !isReplaced(each)),
  ];
  const findings = unique(
    all.toSorted((a, b) => b.progress - a.progress),
    ({ kind, id }) => `${kind} ${id}`,
  );
  const unread = [...running.map(namedRun), ...lost];
  const hasOthers =
    folders.some((folder) => !isIn(output, folder)) || earlier.some(({ isAddedTo }) => isAddedTo);
  const carriers = earlier.filter(
    (each) =>
      !each.isComparison &&
      each.findings.some(
        (one) => findings.includes(one) && one.problems.length + one.gaps.length > 0,
      ),
  );
  return {
    inputs: { plans, unread, findings, hasOthers } satisfies MergeInputs,
    isEmpty:
      plans.length + found.length + lost.length === 0 &&
      findings.every(({ kind }) => kind === 'folder'),
    planned: plannedSeeds([...plans, ...unread.map(planOf)]),
    runs: found.filter((run) => !running.includes(run)),
    gaps: [
      ...new Set([
        ...findings.flatMap(({ gaps }) => gaps),
        ...notRepeated(plans, found),
        ...namesakes(plans, found),
      ]),
      ...running.map(({ folder }) => `${folder} has no end yet. Merge again when it has.`),
      ...[...Map.groupBy(lost, ({ path }) => path)].map(([path, { length }]) => {
        const [whose, them] = length === 1 ? ['folder is', 'it'] : ['folders are', 'them'];
        return `${path} names ${amount(length, 'run')} whose ${whose} missing. Copy ${them}, too.`;
      }),
    ],
    notices: [
      ...carriers.map(
        ({ path }) => `Some findings come from ${path}. Remove it if it is out of date.`,
      ),
      ...mixedFiles(plans),
    ],
  };
}

/** Shards may build their own binaries, but the old result of a shard that never started looks the same. */
function mixedFiles(plans: readonly Plan[]): string[] {
  const cells = plans.flatMap((plan) => plan.cells).filter(({ digest }) => digest !== undefined);
  const [id] =
    [...Map.groupBy(cells, (cell) => cell.id)].find(([, same]) =>
      same.some(({ digest }) => digest !== same[0]?.digest),
    ) ?? [];
  return id === undefined
    ? []
    : [
        `Jobs planned \`${id}\` with different scenarios, alert rules or binaries. Check that no result is from an earlier build.`,
      ];
}

/** Keeps the first of each key. */
const unique = <T>(all: readonly T[], keyOf: (each: T) => string): T[] =>
  [...Map.groupBy(all, (each) => keyOf(each)).values()].flatMap((same) => same.slice(0, 1));

/** Adds the runs that earlier results name, from where they were. */
async function withNamedRuns(runs: readonly RunResult[], earlier: readonly EarlierResult[]) {
  const byId = new Map(runs.map((run) => [run.json.run, run]));
  const named = earlier.flatMap(({ path, runs: own }) => own.map((run) => ({ ...run, path })));
  for (const { run, folder } of named) {
    const result = byId.has(run) ? undefined : await readResult(folder);
    if (result?.json.run === run) byId.set(run, result);
  }
  return {
    found: [...byId.values()].toSorted((a, b) => a.json.startedAt.localeCompare(b.json.startedAt)),
    lost: unique(named, ({ run }) => run).filter(({ run }) => !byId.has(run)),
  };
}

/** Whether the results that an earlier merge missed have arrived. */
function replacedBy(plans: readonly Plan[], runs: readonly RunResult[], files: readonly string[]) {
  const planned = plannedSeeds(plans);
  const paths = [...files, ...runs.map(({ folder }) => join(folder, sep))];
  return ({ kind, id, progress }: MatrixFinding): boolean =>
    kind === 'cell'
      ? planned.has(id) || runs.filter(({ cell }) => cell === id).length > progress
      : kind === 'folder' && paths.some((path) => path.startsWith(join(id, sep)));
}

const savedDay = daySchema.partial().required({ state: true });

/** A game day may fail although all its drills passed. */
function dayFinding(path: string): MatrixFinding {
  const saved = explained(
    () => savedDay.parse(JSON.parse(readText(path, sizeLimits.recorded))),
    (why) => `Could not read ${path}: ${why}`,
  );
  const { plan, startedAt, stages = [], hypothesis = [], left } = saved;
  const isRunning = saved.state === 'running';
  // What has failed counts, even if the day has no end.
  const soFar = judgeDay({ stages, hypothesis }, undefined);
  const { state, reason } = isRunning && soFar.state === 'failed' ? soFar : saved;
  const text = `The game day in ${dirname(path)} did not pass. ${reason ?? 'It is still running, or drill was killed.'}`;
  const isFailed = state === 'failed' || state === 'stopped';
  return {
    kind: 'game-day',
    // People may rename the folder.
    id: startedAt === undefined ? path : `${plan} ${startedAt}`,
    progress: isRunning ? 0 : 1,
    problems: isFailed ? [text] : [],
    gaps: isFailed || state === 'passed' ? [] : [text],
    exitCode: codeOfDay({ state, stages, left }),
    ...(state === 'stopped' && soFar.state !== 'failed' && { isStopped: true }),
  };
}

function folderFindings(folders: readonly string[]): MatrixFinding[] {
  const gap = (folder: string, text: string): MatrixFinding => ({
    kind: 'folder',
    id: resolve(folder),
    progress: 0,
    problems: [],
    gaps: [`${folder} ${text}`],
  });
  return [
    ...folders
      .filter((folder) => !hasResults(folder) && filesIn([folder], [dayFile]).length === 0)
      .map((folder) => gap(folder, 'has no results. Did its job end too early?')),
    ...emptyRuns(folders).map((folder) =>
      gap(folder, 'has no result. Repeat that run, and remove the folder.'),
    ),
  ];
}

/** Comparisons whose result is missing, or older than a run. Like one with a result, each is known by its first run. */
async function unfinishedComparisons(
  folders: readonly string[],
  earlier: readonly EarlierResult[],
): Promise<MatrixFinding[]> {
  const findings = filesIn(folders, [planFile])
    .map((path) => dirname(path))
    .filter((place) => readPlan(place)?.isComparison)
    .map(async (place): Promise<MatrixFinding[]> => {
      const ids = (await readRuns([place])).map(({ json }) => json.run);
      const result = earlier.find((each) => each.isComparison && dirname(each.path) === place);
      const before = result?.findings.find(({ kind }) => kind === 'comparison');
      const id = before?.id ?? ids[0];
      if (!id || ids.every((each) => result?.runs.some(({ run }) => run === each))) return [];
      const gap = `The comparison in ${place} has no result${before ? ' for its last runs' : ''}. Copy its matrix.json, or continue it with \`drill compare --resume\`.`;
      const progress = before ? before.progress + 1 : 0;
      return [{ kind: 'comparison', id, progress, problems: before?.problems ?? [], gaps: [gap] }];
    });
  return (await Promise.all(findings)).flat();
}

/** Jobs that ended before runs for which an earlier job, with the same seeds, left results. */
function notRepeated(plans: readonly Plan[], runs: readonly RunResult[]): string[] {
  // The runs are sorted, so the newest one stays.
  const newest = new Map(runs.map(({ cell, json }) => [`${cell} ${json.seed}`, json.startedAt]));
  return plans.flatMap(({ pending }) => {
    if (pending === undefined) return [];
    const { since } = pending;
    const old = pending.runs.filter(
      ({ id, seed }) => (newest.get(`${id} ${seed}`) ?? since) < since,
    );
    return old.length === 0
      ? []
      : `The job that began at ${since} has only older results for ${amount(old.length, 'run')}. Run it again.`;
  });
}

/** Different scenarios with the same name share a cell, but the run of one must not stand in for that of another. */
function namesakes(plans: readonly Plan[], runs: readonly RunResult[]): string[] {
  const digestsOf = (cell: string, seed: number) =>
    plans
      .filter(({ pending }) => pending?.runs.some((run) => run.id === cell && run.seed === seed))
      .map(({ cells }) => cells.find(({ id }) => id === cell)?.digest);
  return [
    ...Map.groupBy(runs.filter(isFinished), ({ cell, json }) => `${cell} ${json.seed}`).values(),
  ].flatMap((same) => {
    const [first] = same;
    if (first === undefined) return [];
    const digests = new Set(digestsOf(first.cell, first.json.seed));
    if (digests.size < 2) return [];
    // A run records only the digest of its scenario. With other files and no plan beside it, it may belong to any.
    const ran = same.map(({ folder, cell, json: { scenarioSha256, command, run } }) =>
      digests.has(scenarioSha256) && !flagIn(command, 'alerts')
        ? scenarioSha256
        : (readPlan(dirname(folder))?.cells.find(({ id }) => id === cell)?.digest ?? run),
    );
    return digests.size > new Set(ran).size
      ? `Jobs ran \`${first.cell}\` with different files, and one has no result. Run it again, or remove its folder.`
      : [];
  });
}

/** A run that was killed a moment ago looks the same. */
const mayBeRunning = ({ json }: RunResult): boolean =>
  json.outcome === 'died' && Date.now() - Date.parse(json.startedAt) - json.durationMs < silentMs;

const namedRun = ({ folder, cell, json: { run, seed } }: RunResult): NamedRun => ({
  run,
  cell,
  seed,
  folder,
});

const planOf = ({ cell: id, seed }: NamedRun): Plan => ({
  schema: 1,
  seed,
  cells: [{ id, runs: 1 }],
});
