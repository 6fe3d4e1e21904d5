import { DrillError, exitCode } from '../lib/errors.ts';
import { readRun } from '../record/journal/read.ts';
import { createReporters } from '../report/formats/create.ts';
import { outcomeOf } from '../report/model/outcome.ts';
import { isStillRunning } from '../run/still-running.ts';
import { command } from './command.ts';
import { runFolder } from './run-folder.ts';
import { screen } from './screen.ts';
import { flag } from './flag.ts';

export default command({
  flags: {
    run: flag.argument('DIR', 'Folder of the run', { required: true }),
    reporter: flag.list('NAME', 'Choose a report: terminal, html, json, junit or github', {
      otherwise: 'all but github',
    }),
  },
  notes: [
    'Ends with the exit code of the run: 2 if it is still running or was killed, 3 if a report cannot be written.',
  ],
  run: async ({ run: path, reporter: names }) => {
    const folder = runFolder(path);
    const run = await readRun(folder);
    if (isStillRunning(run, folder))
      throw new DrillError(
        `The drill in ${path} is still running. Wait for its reports, or follow it with \`drill show\`.`,
        exitCode.inconclusive,
      );
    let failures = 0;
    const reporter = createReporters(names.length > 0 ? names : allButGithub, {
      screen,
      environment: process.env,
      onFailure: () => void (failures += 1),
    });
    for (const event of run.events) reporter.onEvent?.(event);
    await reporter.onEnd?.(run, folder);
    if (failures > 0) return exitCode.couldNotRun;
    return outcomeOf(run).exitCode ?? exitCode.inconclusive;
  },
});

const allButGithub = ['terminal', 'html', 'json', 'junit'];
