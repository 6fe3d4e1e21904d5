import { exitCode } from '../lib/errors.ts';
import { drill } from './drill.ts';

// A closed pipe (`| head`) or terminal must not end a run before its faults are reverted.
for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined);

// A scenario or a configuration that calls `process.exit()` must not pass for a success.
const onEarlyExit = (code: number): void => {
  if (code !== exitCode.held) return;
  process.stderr.write('drill: A scenario or the configuration ended the process.\n');
  process.exitCode = exitCode.couldNotRun;
};
process.once('exit', onEarlyExit);
process.exitCode = await drill(process.argv.slice(2));
process.off('exit', onEarlyExit);
// Sockets that Docker or etcd keep open must not hold the process once its work is done.
await new Promise((resolve) => process.stdout.write('', resolve));
process.exit();
