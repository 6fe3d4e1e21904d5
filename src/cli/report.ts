import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { DrillError, exitCode } from '../lib/errors.ts';
import { listed } from '../lib/listed.ts';
import { readRun } from '../record/journal/read.ts';
import { eventsOf, type RecordedRun } from '../record/journal/recorded-run.ts';
import { createReporters, reportFiles } from '../report/formats/create.ts';
import { readResult } from '../report/matrix/results.ts';
import { outcomeOf } from '../report/model/outcome.ts';
import { isStillRunning } from '../run/still-running.ts';
import { command } from './command.ts';
import { runFolder } from './run-folder.ts';
import { screen, warnings } from './screen.ts';
import { flag } from './flag.ts';

export default command({
  flags: {
    run: flag.argument('DIR', 'Folder of the run', { required: true }),
    reporter: flag.list('NAME', 'Choose a report: terminal, html, json, junit or github', {
      otherwise: 'all but github',
    }),
  },
  notes: [
    'It exits with the exit code of the run. That is 2 if the run is still going or was killed. If a report cannot be written, it exits with 3.',
  ],
  run: async ({ run: path, reporter: names }) => {
    const folder = runFolder(path);
    const run = await readRun(folder);
    if (isStillRunning(run, folder))
      throw new DrillError(
        `The drill in ${path} is still running. Wait for its reports, or follow it with \`drill show\`.`,
        exitCode.inconclusive,
      );
    if (await hasLostItsEnd(run, folder))
      throw new DrillError(
        `journal.jsonl in ${path} lacks its end, although run.json has a result. Copy it again, or remove run.json to write the reports from what is left.`,
      );
    const wanted = names.length > 0 ? names : allButGithub;
    const kept = new Map(
      Object.entries(reportFiles).filter(
        ([name, file]) =>
          wanted.includes(name) && hasLostHistory(run) && existsSync(join(folder, file)),
      ),
    );
    const renewed = wanted.filter((name) => !kept.has(name));
    let failures = 0;
    const reporter = createReporters(renewed, {
      screen,
      environment: process.env,
      onFailure: () => void (failures += 1),
    });
    for (const event of run.events) reporter.onEvent?.(event);
    await reporter.onEnd?.(run, folder);
    if (kept.size > 0)
      warnings.write(
        `drill: Warning: Kept ${listed([...kept.values()])}, because history.bin is missing or incomplete. Copy it again, or remove a report to write it with too few operations.\n`,
      );
    if (failures > 0) return exitCode.couldNotRun;
    return outcomeOf(run).exitCode ?? exitCode.inconclusive;
  },
});

const allButGithub = ['terminal', 'html', 'json', 'junit'];

/** Whether the reports from the end of the run may count operations that are gone. */
function hasLostHistory(run: RecordedRun): boolean {
  const [ended] = eventsOf(run, 'run.ended');
  const { cut, operationCount } = run.history;
  // A run that never started ends at 0, without a history.
  if (cut === undefined || ended === undefined || ended.t === 0) return false;
  return ended.operations !== operationCount;
}

/** The journal of a killed run has no end either, but then no `run.json` says otherwise. */
async function hasLostItsEnd(run: RecordedRun, folder: string): Promise<boolean> {
  if (eventsOf(run, 'run.ended').length > 0) return false;
  // `report` is the remedy for a file that cannot be read.
  const saved = await readResult(folder).catch(() => undefined);
  return saved !== undefined && saved.json.outcome !== 'died';
}
