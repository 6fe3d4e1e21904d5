import { basename, dirname, resolve } from 'node:path';
import { daySchema } from '../gameday/day.ts';
import { dayFile } from '../gameday/write-report.ts';
import { DrillError, exitCode, explained } from '../lib/errors.ts';
import { readText } from '../lib/read-text.ts';
import { plannedSeeds } from '../record/plan.ts';
import { createReporters, defaultReporters } from '../report/formats/create.ts';
import { isComparison, isRegression } from '../report/matrix/comparison-text.ts';
import { matrixOf } from '../report/matrix/matrix.ts';
import { keepFigures } from '../report/matrix/releases.ts';
import {
  mayBeRunning,
  notCopied,
  notEnded,
  notRepeated,
  readMerged,
  refuseComparison,
} from '../report/matrix/missing-runs.ts';
import {
  emptyRuns,
  filesIn,
  hasResults,
  isFolder,
  readPlans,
  readRuns,
} from '../report/matrix/results.ts';
import { writeMatrix } from '../report/matrix/write.ts';
import { acceptedBugs } from './accepted-bugs.ts';
import { command } from './command.ts';
import { runFlags } from './run-flags.ts';
import { writableFolder } from './writable-folder.ts';
import { screen } from './screen.ts';
import { flag } from './flag.ts';

export default command({
  flags: {
    folders: flag.arguments('DIR', 'Folders with the results of `drill run`'),
    accepted: runFlags.accepted,
    history: flag.text('FILE', 'Add the figures to FILE, and draw them across releases'),
    output: flag.text('DIR', 'Write the result to DIR', { default: 'reports/merged' }),
    reporter: runFlags.reporter,
  },
  examples: {
    'merge reports-*/': 'Merge the results of all shards',
  },
  notes: [
    'A run that a shard planned but did not finish fails the result. Run that shard again and merge all folders.',
  ],
  exitCodes: {
    0: 'Every run passed, or failed only because of accepted bugs',
    1: 'A run, comparison or game day failed, or an accepted bug expired or was not found',
    2: 'A run, comparison or game day is inconclusive, or a folder has no results',
    3: 'A run is missing, could not run, or was interrupted or killed',
    4: 'A run could not remove a fault or container',
  },
  run: async ({ folders, accepted, history, output, reporter }) => {
    if (folders.length === 0)
      throw new DrillError('Name the folders to merge, for example `drill merge results`.');
    const missing = folders.find((folder) => !isFolder(folder));
    if (missing !== undefined) throw new DrillError(`There is no folder ${missing}.`);
    const context = { screen, environment: process.env };
    const reporters = reporter.length > 0 ? reporter : defaultReporters(process.env);
    createReporters(reporters, context); // rejects unknown names
    refuseComparison(output, 'Choose another `--output`.');
    const plans = readPlans(folders);
    const found = await readRuns(folders);
    const runs = found.filter((run) => !mayBeRunning(run));
    const earlier = readMerged(folders, resolve(output));
    const comparisons = earlier.filter(isComparison);
    const missingRuns = [
      ...found.filter(mayBeRunning).map(notEnded),
      ...notCopied(earlier, found, plannedSeeds(plans)),
    ];
    const dayFiles = filesIn(folders, [dayFile]);
    if (plans.length + found.length + missingRuns.length + dayFiles.length === 0)
      throw new DrillError(
        `Found no results in ${folders.join(', ')}. Name the folders that \`drill run --output\` wrote.`,
      );
    const days = [...daysNotPassed(dayFiles), ...daysNotCopied(earlier, dayFiles)];
    const hasAlerts = runs.some(({ json }) => json.command.split(' ').includes('--alerts'));
    const kept = history === undefined ? undefined : keepFigures(history, runs);
    const matrix = matrixOf({
      planned: plannedSeeds([...plans, ...missingRuns.flatMap((each) => each.plans)]),
      runs,
      accepted: accepted === undefined ? undefined : acceptedBugs(accepted),
      isWhole: true,
      regressions: comparisons.flatMap(({ problems }) => problems.filter(isRegression)),
      days: dayFiles.length,
      failedDays: days.filter(({ isFailed }) => isFailed).map(({ text }) => text),
      gaps: [
        ...days.filter(({ isFailed }) => !isFailed).map(({ text }) => text),
        ...notRepeated(plans, found),
        // Older results have no `gaps`.
        ...comparisons.flatMap(
          ({ gaps, headline, exitCode: code }) =>
            gaps ?? (code === exitCode.inconclusive ? headline : []),
        ),
        ...missingRuns.map(({ reason }) => reason),
        ...folders
          .filter((folder) => !hasResults(folder) && filesIn([folder], [dayFile]).length === 0)
          .map((folder) => `${folder} has no results. Did its job end too early?`),
        ...emptyRuns(folders).map(
          (folder) => `${folder} has no result. Repeat that run, and remove the folder.`,
        ),
      ],
      releases: kept?.releases,
      notices: [
        ...(kept?.notices ?? []),
        ...(hasAlerts
          ? ['Alert rules are not judged here: see the result of `drill alerts`.']
          : []),
      ],
    });
    await writeMatrix(matrix, writableFolder(resolve(output)), reporters, context);
    return matrix.exitCode;
  },
});

/** A game day may fail although all its drills passed. */
const daysNotPassed = (files: readonly string[]) =>
  files.flatMap((path) => {
    const { state, reason } = explained(
      () => daySchema.pick({ state: true, reason: true }).parse(JSON.parse(readText(path))),
      (why) => `Could not read ${path}: ${why}`,
    );
    if (state === 'passed') return [];
    const text = `The game day in ${dirname(path)} did not pass. ${reason ?? 'It is still running, or drill was killed.'}`;
    return { isFailed: state === 'failed' || state === 'stopped', text };
  });

/** What merged results say about game days whose folders were not copied with them. */
function daysNotCopied(merged: ReturnType<typeof readMerged>, files: readonly string[]) {
  const present = new Set(files.map((path) => basename(dirname(path))));
  const texts = new Set(merged.flatMap(({ problems, gaps = [] }) => [...problems, ...gaps]));
  return [...texts].flatMap((text) => {
    const [, folder] = /^The game day in (.+?) did not pass\./.exec(text) ?? [];
    if (folder === undefined || present.has(basename(folder))) return [];
    return { isFailed: merged.some(({ problems }) => problems.includes(text)), text };
  });
}
