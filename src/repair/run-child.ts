import type { ChildProcess } from 'node:child_process';
import { addAbortListener, once } from 'node:events';
import { closeSync, fstatSync, openSync, readFileSync } from 'node:fs';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import pTimeout from 'p-timeout';
import { contentPath, type SnapshotSource } from '../backup/packed/snapshot-source.ts';
import type { CommandResult } from '../cluster/session.ts';
import { formatDuration } from '../lib/duration.ts';
import { DrillError, explained, messageOf } from '../lib/errors.ts';
import { patientTimers } from '../lib/wait.ts';

/** The standard input of a script: a backup on this machine, or a stream, which cannot be printed. */
export type Input = SnapshotSource | Readable;

export interface Limits {
  readonly withinMs: number;
  /** Gets the share of a backup that the script has read, from 0 to 1. */
  readonly onRead?: (share: number) => void;
  /** Ends a script that reads a backup. Others run to their end. */
  readonly signal?: AbortSignal;
}

/** Runs a program to its end. It reads a backup itself, so the copy neither waits for drill's thread nor slows it down. */
export async function runChild(
  name: string,
  start: (stdin: number | 'pipe') => ChildProcess,
  input: Input,
  { withinMs, ...watching }: Limits,
): Promise<CommandResult> {
  using running = new DisposableStack();
  const child =
    input instanceof Readable ? start('pipe') : startOnFile(start, input, running, watching);
  running.defer(() => child.kill());
  const { stdin, stdout, stderr } = child;
  if (!stdout || !stderr) throw new Error('The child has no pipes');
  // If the script ends early, its own message says more than the broken pipe.
  const sent =
    stdin && input instanceof Readable
      ? pipeline(input, stdin).then(() => undefined, messageOf)
      : undefined;
  const ended = explained(
    () => Promise.all([text(stdout), text(stderr), once(child, 'close')]),
    (reason) => cannotStart(child.spawnfile, reason),
  );
  const [output, errors] = await pTimeout(ended, {
    milliseconds: withinMs,
    message: new DrillError(`${name}: a command took more than ${formatDuration(withinMs)}.`),
    customTimers: patientTimers,
  });
  const unsent = await sent;
  const code = child.exitCode ?? 1;
  if (code === 0 && unsent !== undefined) throw new DrillError(`${name}: ${unsent}.`);
  return { code, stdout: output, stderr: errors };
}

export const cannotStart = (program: string, reason: string): string =>
  `Cannot start \`${program}\`: ${reason}. Install it, or add it to PATH.`;

function startOnFile(
  start: (stdin: number) => ChildProcess,
  backup: SnapshotSource,
  running: DisposableStack,
  { onRead, signal }: Omit<Limits, 'withinMs'>,
): ChildProcess {
  const open = () => openSync(contentPath(backup), 'r');
  const file = running.adopt(
    explained(open, (reason) => `Cannot read ${backup.path}: ${reason}.`),
    closeSync,
  );
  const child = start(file);
  // Unlike a pipe, the file does not end with drill.
  const end = (): void => void child.kill();
  process.once('exit', end);
  running.defer(() => process.off('exit', end));
  if (signal) running.use(addAbortListener(signal, end));
  if (onRead && process.platform === 'linux')
    running.adopt(
      setInterval(() => onRead(shareRead(file)), 500),
      clearInterval,
    );
  return child;
}

/** The child shares the position in the file. */
function shareRead(file: number): number {
  const [, position] =
    /^pos:\s*(\d+)/.exec(readFileSync(`/proc/self/fdinfo/${file}`, 'utf8')) ?? [];
  return Number(position) / fstatSync(file).size;
}
