import { noticesOf } from '../../gameday/find-mistakes.ts';
import { codeOfDay } from '../../gameday/judge-day.ts';
import { readPlan } from '../../gameday/read-plan.ts';
import { runGameDay } from '../../gameday/run-game-day.ts';
import { command } from '../command.ts';
import { interruptSignal } from '../interrupt.ts';
import { writableFolder } from '../writable-folder.ts';
import { print } from './print.ts';
import { flag } from '../flag.ts';

export const dayFlags = {
  output: flag.text('DIR', 'Write the results to DIR', { default: 'reports' }),
  port: flag.integer({ min: 0, max: 65_535 }, 'Show the page on this port of 127.0.0.1', {
    default: '0',
  }),
  listen: flag.text('ADDRESS', 'Also serve the page on this address, with TLS, for other people'),
} as const;

export default command({
  flags: {
    plan: flag.argument('PLAN', 'A game day as a YAML file', { required: true }),
    ...dayFlags,
  },
  examples: { 'gameday run gamedays/first.yaml': 'Hold a first game day of 15 minutes' },
  exitCodes: {
    0: 'Every stage passed',
    1: 'A stage failed, or the day was stopped',
    2: 'Inconclusive: nothing failed, but not everything could be checked',
    3: 'The game day did not start',
    4: 'Something could not be reverted or removed; the output says what to do',
  },
  run: async ({ plan: path, output, port, listen }) => {
    const file = readPlan(path);
    const day = await runGameDay(file.plan, {
      notices: await noticesOf(file),
      output: writableFolder(output),
      port,
      listen,
      interrupt: interruptSignal({
        doing: 'reverting every fault and writing the report',
        left: 'faults are reverted within 10 s',
      }),
      print,
    });
    return codeOfDay(day);
  },
});
