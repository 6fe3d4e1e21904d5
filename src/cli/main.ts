import { exitCode, gravestCode } from '../lib/errors.ts';
import { drill } from './drill.ts';
import { watchOutput } from './watch-output.ts';

const flushOutput = watchOutput();

// A scenario or a configuration that calls `process.exit()` must not pass for a success.
const onEarlyExit = (status: number): void => {
  if (status !== exitCode.held) return;
  process.stderr.write('drill: A scenario or the configuration ended the process.\n');
  process.exitCode = exitCode.couldNotRun;
};
process.once('exit', onEarlyExit);
const code = await drill(process.argv.slice(2));
process.off('exit', onEarlyExit);
const lost = await flushOutput();
if (lost)
  process.stderr.write(
    `drill: The output is incomplete: ${lost.message}. Free some space, or redirect it elsewhere.\n`,
  );
// Sockets that Docker or etcd keep open must not hold the process once its work is done.
process.exit(lost ? gravestCode([code, exitCode.couldNotRun]) : code);
