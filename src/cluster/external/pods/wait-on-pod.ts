import { exitCode } from '../../../lib/errors.ts';
import { eventually } from '../../../lib/wait.ts';
import { isTransient } from './retry.ts';

type Falsy = false | undefined;

/** Waits for the kubelet, which may pull an image, or let five minutes pass before it starts a container again. An API server that is busy or away does not end the wait. */
export const waitOnPod = <T>(
  subject: string,
  check: () => Promise<T | Falsy> | T | Falsy,
  withinMs = 360_000,
): Promise<T> =>
  eventually({ subject, withinMs, everyMs: 200, code: exitCode.couldNotRun }, async () => {
    try {
      return (await check()) || undefined;
    } catch (error) {
      // Only a `DrillError` ends the wait.
      throw isTransient(error) ? new Error(error.message, { cause: error }) : error;
    }
  });
