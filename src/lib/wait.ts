import { setTimeout } from 'node:timers/promises';
import pRetry from 'p-retry';
import pTimeout from 'p-timeout';
import { formatDuration } from './duration.ts';
import { DrillError, type ExitCode, messageOf } from './errors.ts';

/** What is waited for, for how long, and what a timeout means. */
export interface Wait {
  /** Completes "Timed out after 10 s waiting for …": `a leader other than m1`. */
  readonly subject: string;
  readonly withinMs: number;
  readonly everyMs?: number;
  /** Exit code of the error after a timeout. */
  readonly code: ExitCode;
  readonly signal?: AbortSignal;
}

export class TimedOut extends DrillError {}

/** Whether a wait expired, also if the error was passed on with more words. */
export const isTimeout = (error: unknown): boolean =>
  error instanceof TimedOut || (error instanceof DrillError && isTimeout(error.cause));

class NotYet extends Error {}

/**
 * Polls `check` until it returns a value. Undefined and errors mean "not yet", and the last error is
 * the reason in the message after a timeout; a `DrillError` ends the wait. A pending check is abandoned.
 */
export async function eventually<T>(
  { subject, withinMs, everyMs = 50, code, signal }: Wait,
  check: () => Promise<T | undefined> | T | undefined,
): Promise<T> {
  let reason = ': the first check did not finish';
  const attempt = async (): Promise<T> => {
    try {
      const found = await check();
      if (found !== undefined) return found;
      reason = '';
    } catch (error) {
      if (error instanceof DrillError) throw error;
      reason = `: ${messageOf(error)}`;
    }
    throw new NotYet();
  };
  const ended = new AbortController();
  const shouldRetry = ({ error }: { error: Error }): boolean => error instanceof NotYet;
  const polling = pRetry(attempt, { ...every(everyMs), shouldRetry, signal: ended.signal });
  try {
    return await pTimeout(polling, {
      milliseconds: Math.max(1, withinMs),
      message: new NotYet(),
      customTimers: patientTimers,
      ...(signal && { signal }),
    });
  } catch (error) {
    if (!(error instanceof NotYet)) throw error;
    const message = `Timed out after ${formatDuration(withinMs)} waiting for ${subject}${reason}`;
    throw new TimedOut(message, code);
  } finally {
    ended.abort();
  }
}

const tickMs = 50;

/** For `pTimeout`: a limit that does not expire because this process was blocked. */
export const patientTimers = {
  setTimeout: startTimer as typeof globalThis.setTimeout,
  clearTimeout: clearInterval,
};

/** Like `setTimeout`, but time does not count while this process is blocked or the machine is suspended. */
function startTimer(done: () => void, ms: number): NodeJS.Timeout {
  let leftMs = ms;
  let lastMs = performance.now();
  const timer = setInterval(
    () => {
      const nowMs = performance.now();
      leftMs -= Math.min(nowMs - lastMs, 2 * tickMs);
      lastMs = nowMs;
      if (leftMs > 0) return;
      clearInterval(timer);
      done();
    },
    Math.min(ms, tickMs),
  );
  return timer;
}

/**
 * Repeats `check` until it succeeds; after `withinMs` it throws the last error. Unlike `eventually` it
 * finishes a check that has started, because measuring a slow link may take longer than the limit.
 */
export async function retryWithin<T>(withinMs: number, check: () => Promise<T>): Promise<T> {
  let isOver = withinMs <= 0;
  const timer = isOver ? undefined : startTimer(() => (isOver = true), withinMs);
  const shouldRetry = ({ error }: { error: Error }): boolean =>
    !isOver && !(error instanceof DrillError);
  try {
    return await pRetry(check, { ...every(50), shouldRetry });
  } finally {
    clearInterval(timer);
  }
}

const every = (ms: number) => ({
  retries: Number.POSITIVE_INFINITY,
  factor: 1,
  minTimeout: ms,
  maxTimeout: ms,
});

/** Resolves when the signal is aborted. */
export const aborted = (signal: AbortSignal): Promise<void> =>
  new Promise((resolve) => {
    if (signal.aborted) resolve();
    else signal.addEventListener('abort', () => resolve(), { once: true });
  });

/** Rejects with the reason of an abort, without waiting for `work`. */
export const unlessAborted = <T>(work: Promise<T>, signal: AbortSignal): Promise<T> =>
  Promise.race([work, aborted(signal).then(() => Promise.reject(signal.reason))]);

/** An abort ends it early, without an error. */
export async function sleep(ms: number, signal: AbortSignal): Promise<void> {
  await setTimeout(ms, undefined, { signal }).catch(() => undefined);
}
