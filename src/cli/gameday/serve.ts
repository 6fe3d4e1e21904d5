import { existsSync } from 'node:fs';
import { noticesOf } from '../../gameday/find-mistakes.ts';
import { runGameDay } from '../../gameday/run-game-day.ts';
import { servePlans } from '../../gameday/serve-plans.ts';
import { planOf, savedDays } from '../../gameday/write-report.ts';
import { DrillError } from '../../lib/errors.ts';
import { command } from '../command.ts';
import { interruptSignal } from '../interrupt.ts';
import { writableFolder } from '../writable-folder.ts';
import { print as printLine } from './print.ts';
import { dayFlags } from './run.ts';
import { flag } from '../flag.ts';

export default command({
  flags: {
    folder: flag.argument('DIR', 'Folder with plans', { default: 'gamedays' }),
    ...dayFlags,
  },
  notes: [
    'A new or changed plan first runs at its next scheduled time. Only one game day uses a cluster at a time. A game day that misses its time is skipped and reported.',
  ],
  run: async ({ folder: plans, output, port, listen }) => {
    if (!existsSync(plans))
      throw new DrillError(`There is no folder ${plans}. Name the one with your plans.`);
    const print = (line: string): void => printLine(`${new Date().toISOString()} ${line}`);
    const interrupt = interruptSignal({
      doing: 'ending what runs, with its report',
      left: 'faults are reverted within 10 s',
    });
    await servePlans(plans, {
      async run(plan, file) {
        const notices = await noticesOf(file);
        const folder = writableFolder(output);
        await runGameDay(plan, { output: folder, port, listen, notices, interrupt, print });
      },
      lastStartMs(plan) {
        const folder = writableFolder(output);
        const [last] = savedDays(planOf(plan, folder), folder, print);
        return last && Date.parse(last.startedAt);
      },
      signal: interrupt,
      print,
    });
  },
});
