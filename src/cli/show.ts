import { existsSync } from 'node:fs';
import { DrillError, exitCode } from '../lib/errors.ts';
import { aborted } from '../lib/wait.ts';
import { command } from './command.ts';
import { interruptSignal } from './interrupt.ts';
import { runFolder } from './run-folder.ts';
import { serveReports } from './show/serve-reports.ts';
import { flag } from './flag.ts';

export default command({
  flags: {
    folder: flag.argument('DIR', 'Folder with results', { default: 'reports' }),
    port: flag.integer({ min: 0, max: 65_535 }, 'Listen on this port of 127.0.0.1', {
      default: '2390',
    }),
  },
  notes: [
    'A run appears as soon as it starts, and its page becomes the finished report. The address has a token, so other users of this machine cannot read the reports. From another machine, forward the port: `ssh -L 2390:127.0.0.1:2390 HOST`.',
  ],
  run: async ({ folder, port }) => {
    if (!existsSync(folder))
      throw new DrillError(
        `There is no folder ${folder}. Name the one that \`drill run\` writes to.`,
      );
    const interrupt = interruptSignal({ doing: 'closing', left: 'nothing is left' });
    await using server = await serveReports(runFolder(folder), port);
    process.stdout.write(`Showing ${folder} at ${server.url} (Ctrl-C to stop)\n`);
    await aborted(interrupt);
    return exitCode.held;
  },
});
