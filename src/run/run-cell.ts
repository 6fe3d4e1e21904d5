import { fork } from 'node:child_process';
import { text } from 'node:stream/consumers';
import type { JournalEvent } from '../record/journal/events.ts';

/** What a command that writes no `run.json` tells its caller. */
interface Result {
  /** What happened, in one sentence. */
  readonly headline?: string;
  /** The name of the cluster that it started. */
  readonly cluster?: string;
}

/** How the process of a run ended. */
export interface CellEnd extends Result {
  /** Where the run recorded its result; absent if it never started. */
  readonly folder: string | undefined;
  /** What it printed. */
  readonly output: string;
  /** Null after a signal. */
  readonly code: number | null;
}

/**
 * Runs `drill` with these arguments in a separate process, so that runs do not slow each other down and a crash affects
 * only one of them. Ctrl-C reaches the process once, through `interrupt`, because it has its own process group.
 */
export async function runCell(
  words: readonly string[],
  env: NodeJS.ProcessEnv,
  interrupt: AbortSignal,
  onFault: (event: JournalEvent, agoMs: number) => void = () => undefined,
): Promise<CellEnd> {
  const program = process.argv[1] ?? '';
  const child = fork(program, words, { env, detached: true, silent: true });
  let folder: string | undefined;
  let result: Result = {};
  child.on('message', (message: string | { result: Result } | Told) => {
    if (typeof message === 'string') folder = message;
    else if ('result' in message) ({ result } = message);
    else onFault(message.event, Date.now() - message.sentAtMs);
  });
  const stop = (): void => void child.kill('SIGTERM');
  interrupt.addEventListener('abort', stop);
  if (interrupt.aborted) stop();
  const ended = new Promise<number | null>((resolve, reject) =>
    child.on('close', resolve).on('error', reject),
  );
  const printed = [child.stdout, child.stderr].map(async (stream) => (stream ? text(stream) : ''));
  try {
    const code = await ended;
    return { ...result, folder, output: (await Promise.all(printed)).join(''), code };
  } finally {
    interrupt.removeEventListener('abort', stop);
  }
}

/** The process that reads it may have stalled meanwhile. */
interface Told {
  readonly event: JournalEvent;
  readonly sentAtMs: number;
}

/** Tells the process that called `runCell` what happens to faults, members and steps. */
export function tellFaults(event: JournalEvent): void {
  const told: Told = { event, sentAtMs: Date.now() };
  const isEnd = event.type === 'observation' && event.name === 'ended';
  if ('fault' in event || isEnd || event.type === 'member.state' || 'step' in event)
    process.send?.(told, undefined, undefined, () => undefined);
}

/** Resolves once the process that called `runCell`, if any, has been sent the result. */
export const tellResult = (result: Result): Promise<void> =>
  new Promise((resolve) => {
    if (process.send) process.send({ result }, undefined, undefined, () => resolve());
    else resolve();
  });
