import type { ChildProcess } from 'node:child_process';
import type { Logger } from 'pino';
import { openShell, type Session, type Shell } from '../session.ts';

interface Endings {
  unstarted(reason: string): Error;
  /** Gets the last of its error output. */
  ended(said: string): Error;
}

/** The shell that a program of this machine leads to, such as `ssh` or `kubectl exec`. */
export function openChildShell(
  child: ChildProcess,
  name: string,
  log: Logger | undefined,
  endings: Endings,
): Promise<Session> {
  const { stdin, stdout, stderr } = child;
  if (!stdin || !stdout || !stderr) throw new Error(`${child.spawnfile} has no pipes`);
  let said = '';
  stderr.on('data', (chunk: Buffer) => {
    // What comes before the end marker of a command is not about the connection.
    said = `${said}${chunk.toString()}`.replace(/^.*\p{Cc}\d+ 0\n/su, '').slice(-2000);
  });
  stdin.on('error', () => undefined); // told by the end of the program
  const shell: Shell = {
    write: (text) => void stdin.write(text),
    connect: (output, errors) => {
      stdout.pipe(output, { end: false });
      stderr.pipe(errors, { end: false });
    },
    ended: new Promise((resolve) => {
      child.once('error', ({ message }) => resolve(endings.unstarted(message)));
      child.once('close', () => resolve(endings.ended(said)));
    }),
    end: () => void stdin.end(),
  };
  return openShell(shell, name, log);
}
