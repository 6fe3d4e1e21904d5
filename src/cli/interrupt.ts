import { DrillError, exitCode } from '../lib/errors.ts';
import { unlessAborted } from '../lib/wait.ts';
import { warnings } from './screen.ts';

/** A second Ctrl-C within this time kills. */
const impatientMs = 1000;
/** Two signals closer than this are one key press: the terminal and `npx` both pass it on. */
const samePressMs = 100;

const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** Ends the watch of `beforeInterruptSignal`. Throws if the command has already been ended. */
let takeOver: (() => void) | undefined;

/**
 * Until `work` calls `interruptSignal`, a signal or an error that nothing catches rejects, instead of ending the
 * process without reports. There is nothing to clean up yet.
 */
export async function beforeInterruptSignal<T>(work: () => Promise<T>): Promise<T> {
  const ended = new AbortController();
  const onSignal = (signal: NodeJS.Signals): void => ended.abort(interruptedBy(signal));
  const onError = (error: unknown): void => ended.abort(error);
  const stop = (): void => {
    for (const signal of signals) process.off(signal, onSignal);
    process.off('uncaughtException', onError);
  };
  for (const signal of signals) process.on(signal, onSignal);
  process.on('uncaughtException', onError);
  takeOver = () => {
    ended.signal.throwIfAborted();
    stop();
  };
  try {
    return await unlessAborted(work(), ended.signal);
  } finally {
    stop();
  }
}

/** Lets a signal abort one part of a command, which cleans up by itself. */
export async function interruptWhile<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const ended = new AbortController();
  const onSignal = (signal: NodeJS.Signals): void => ended.abort(interruptedBy(signal));
  for (const signal of signals) process.once(signal, onSignal);
  try {
    const result = await work(ended.signal);
    ended.signal.throwIfAborted();
    return result;
  } finally {
    for (const signal of signals) process.off(signal, onSignal);
  }
}

const interruptedBy = (signal: NodeJS.Signals): DrillError =>
  new DrillError(`interrupted by ${signal}`, exitCode.interrupted);

/**
 * Aborts on Ctrl-C, SIGTERM or a closed terminal, so that the command can clean up. A second Ctrl-C
 * within a second kills the process; other signals do not, because they often come in pairs.
 */
export function interruptSignal({
  doing = 'reverting faults and removing the cluster',
  left = '`drill clean` removes what is left',
} = {}): AbortSignal {
  takeOver?.();
  const controller = new AbortController();
  let pressedAt = Number.NEGATIVE_INFINITY;
  const onSignal = (signal: NodeJS.Signals): void => {
    const sincePressMs = performance.now() - pressedAt;
    if (signal === 'SIGINT') pressedAt = performance.now();
    if (!controller.signal.aborted) {
      warnings.write(`\ndrill: ${signal}: ${doing} (Ctrl-C again to kill)\n`);
      controller.abort(interruptedBy(signal));
      return;
    }
    if (signal !== 'SIGINT' || sincePressMs < samePressMs || sincePressMs > impatientMs) return;
    warnings.write(`\ndrill: killed; ${left}\n`);
    process.exit(exitCode.interrupted);
  };
  for (const signal of signals) process.on(signal, onSignal);
  // The drill that started this run was killed.
  process.on('disconnect', () => onSignal('SIGHUP'));
  if (process.send && !process.connected) onSignal('SIGHUP');
  return controller.signal;
}
