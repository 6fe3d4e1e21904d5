import { execFile } from 'node:child_process';
import { accessSync, constants } from 'node:fs';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { quoted } from '../../lib/advice.ts';
import { codeOf, DrillError } from '../../lib/errors.ts';

export interface ProgramOptions {
  readonly cwd?: string;
  /** Added to this process's environment. */
  readonly env?: NodeJS.ProcessEnv;
  /** Interrupts the program, as Ctrl-C does. */
  readonly signal?: AbortSignal;
}

/** Runs a program and returns its stdout. A failure is a `DrillError` with the end of its output. */
export async function runProgram(
  program: string,
  args: readonly string[],
  { cwd, env, signal }: ProgramOptions = {},
): Promise<string> {
  try {
    const { stdout } = await promisify(execFile)(program, args, {
      ...(cwd !== undefined && { cwd }),
      ...(signal !== undefined && { signal, killSignal: 'SIGINT' }),
      env: { ...process.env, ...env },
      maxBuffer: 64 * 1024 * 1024,
    });
    return stdout;
  } catch (error) {
    const message =
      codeOf(error) === 'ENOENT'
        ? `\`${quoted(program)}\` is not installed.`
        : `\`${[program, ...args].map(quoted).join(' ')}\` ${complaint(error)}`;
    throw new DrillError(message, undefined, error);
  }
}

/** Whether a program is on this machine's PATH. */
export const hasProgram = (program: string): boolean => findProgram(program) !== undefined;

/** The file of a program on this machine's PATH. */
export function findProgram(program: string): string | undefined {
  const files = (process.env['PATH'] ?? '').split(delimiter).map((folder) => join(folder, program));
  return files.find((file) => {
    try {
      accessSync(file, constants.X_OK);
      return true;
    } catch {
      return false;
    }
  });
}

function complaint(error: unknown): string {
  if (!(error instanceof Error)) return `failed: ${String(error)}`;
  const { code, stderr, stdout } = error as Error & {
    code?: string | number;
    stderr?: string;
    stdout?: string;
  };
  const output = [stdout, stderr].join('\n').trim();
  const tail = output.split('\n').slice(-15).join('\n');
  return `failed (exit code ${code ?? 'unknown'})${tail === '' ? '.' : `. Last lines of its output:\n${tail}`}`;
}
