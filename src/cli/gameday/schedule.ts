import { dirname, resolve } from 'node:path';
import { readPlan } from '../../gameday/read-plan.ts';
import { timerFiles } from '../../gameday/timer-files.ts';
import { command } from '../command.ts';
import { flag } from '../flag.ts';

export default command({
  flags: {
    plan: flag.argument('PLAN', 'A game day with a schedule', { required: true }),
    as: {
      kind: 'choice',
      choices: ['systemd', 'cron'],
      default: 'systemd',
      help: 'Choose the scheduler',
    },
  },
  run: ({ plan, as }) => {
    const words = [
      ...programWords(process.argv),
      'gameday',
      'run',
      resolve(plan),
      '--output',
      resolve('reports'),
    ];
    const job = { words, folder: process.cwd(), nodeFolder: dirname(process.execPath) };
    process.stdout.write(`${timerFiles(readPlan(plan).plan, job, as)}\n`);
  },
});

/** Schedulers have a short PATH, so the program has to be found without it. Exported for its test. */
export function programWords([node, script = '']: readonly string[]): string[] {
  const clone = script.replace(/\/(?:src\/cli\/main\.ts|\.bundle\/cli\/main\.js)$/, '');
  // In a clone, the wrapper finds Node and installs what is new.
  return clone === script ? [node ?? process.execPath, script] : [`${clone}/drill`];
}
