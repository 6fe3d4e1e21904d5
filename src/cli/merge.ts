import { existsSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { DrillError } from '../lib/errors.ts';
import { createReporters, defaultReporters } from '../report/formats/create.ts';
import { refuseComparison } from '../report/matrix/earlier-results.ts';
import { matrixOf } from '../report/matrix/matrix.ts';
import { type MatrixFinding, withPaths } from '../report/matrix/merge-inputs.ts';
import { readFolders } from '../matrix/read-folders.ts';
import { keepFigures } from '../report/matrix/releases.ts';
import { isFolder } from '../report/matrix/results.ts';
import { writeMatrix } from '../report/matrix/write.ts';
import { acceptedBugs } from '../matrix/accepted-bugs.ts';
import { command } from './command.ts';
import { runFlags } from './run-flags.ts';
import { writableFolder } from './writable-folder.ts';
import { screen } from './screen.ts';
import { flag } from './flag.ts';

export default command({
  flags: {
    folders: flag.arguments('DIR', 'Folders with the results of `drill run`'),
    accepted: runFlags.accepted,
    history: flag.text('FILE', 'Append the figures to FILE, and chart them across releases'),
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
    3: 'A run or game day could not run, or a run is missing or did not end',
    4: 'A run or game day could not remove a fault or container',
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
    if (['run.json', 'journal.jsonl'].some((file) => existsSync(join(output, file))))
      throw new DrillError(
        `${output} has the reports of a single run. Choose another \`--output\`.`,
      );
    const { inputs, isEmpty, planned, runs, gaps, notices } = await readFolders(
      folders,
      resolve(output),
    );
    if (isEmpty)
      throw new DrillError(
        `Found no results in ${folders.join(', ')}. Name the folders that \`drill run --output\` wrote.`,
      );
    const found = (kind: MatrixFinding['kind']) =>
      inputs.findings.filter((each) => each.kind === kind);
    const hasAlerts = runs.some(({ json }) => json.command.split(' ').includes('--alerts'));
    const kept = history === undefined ? undefined : keepFigures(history, runs);
    const matrix = matrixOf({
      planned,
      runs,
      accepted: accepted === undefined ? undefined : acceptedBugs(accepted),
      isWhole: true,
      regressions: found('comparison').flatMap(({ problems }) => problems),
      days: found('game-day'),
      gaps,
      releases: kept?.releases,
      notices: [
        ...notices,
        ...(kept?.notices ?? []),
        ...(hasAlerts
          ? ['Alert rules are not judged here: see the result of `drill alerts`.']
          : []),
      ],
    });
    const folder = writableFolder(resolve(output));
    const saved = { ...matrix, inputs: withPaths(inputs, (path) => relative(folder, path)) };
    await writeMatrix(saved, folder, reporters, context);
    return matrix.exitCode;
  },
});
