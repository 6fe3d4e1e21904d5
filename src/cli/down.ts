import { type RunOnEngine, listRuns } from '../cluster/started/list-runs.ts';
import { removeRun } from '../cluster/started/remove-run.ts';
import { connectEngine } from '../docker/connect-engine.ts';
import { command } from './command.ts';
import { findRun } from './find-run.ts';
import { advice } from '../lib/advice.ts';
import { screen } from './screen.ts';
import { flag } from './flag.ts';

export default command({
  flags: { runs: flag.arguments('RUN', 'Remove only these clusters') },
  examples: { down: 'Remove every cluster that `drill up` started' },
  run: async ({ runs: names }) => {
    const engine = await connectEngine({ env: process.env });
    const runs = await listRuns(engine);
    const chosen = choose(runs, names);
    for (const { run } of chosen) {
      await removeRun(engine, run);
      screen.write(`removed ${run}\n`);
    }
    if (chosen.length > 0) return;
    screen.write('no cluster from `drill up` is running\n');
    for (const { run } of runs.filter(({ state }) => state === 'kept'))
      screen.write(`to remove the cluster of a drill: ${advice`down ${run}`}\n`);
  },
});

/** Without names every cluster of `drill up`. */
export const choose = (
  runs: readonly RunOnEngine[],
  names: readonly string[],
): readonly RunOnEngine[] =>
  names.length > 0
    ? names.map((name) => findRun(runs, name))
    : runs.filter(({ run }) => /^up-\d{8}-/.test(run));
