import { execa } from 'execa';
import { type Ask, byExitCode, mostOutputBytes, tooMuchOutput } from './place.ts';

/**
 * The command comes in a variable, so that no list of processes shows it. When the input closes, because the attempt is
 * over or drill has died, a watchdog ends everything that the command has started.
 */
const script = `
exec 3<&0 </dev/null 2>&1
{ read -r _ <&3; kill -KILL 0; } >/dev/null 2>&1 &
exec 3<&-
eval "$DRILL_PROBE"`;

/** Runs commands on this machine, in `cwd` and with more `variables`. */
export const askHere =
  (cwd: string, variables: Readonly<Record<string, string>>): Ask =>
  async ({ request, value, signal }) => {
    const shell = execa('sh', ['-c', script], {
      cwd,
      env: { ...variables, DRILL_PROBE: request, DRILL_VALUE: String(value) },
      // In a process group of its own, which the watchdog kills.
      detached: true,
      reject: false,
      maxBuffer: mostOutputBytes,
    });
    const end = (): void => void shell.stdin.end();
    signal.addEventListener('abort', end);
    const { exitCode, signal: endedBy, code, stdout, isMaxBuffer } = await shell;
    signal.removeEventListener('abort', end);
    return isMaxBuffer ? tooMuchOutput : byExitCode(exitCode ?? endedBy ?? String(code), stdout);
  };
