import { exitCode } from '../../../lib/errors.ts';
import { eventually } from '../../../lib/wait.ts';

type Falsy = false | undefined;

/** Waits for the kubelet, which may pull an image, or let five minutes pass before it starts a container again. */
export const waitOnPod = <T>(
  subject: string,
  check: () => Promise<T | Falsy> | T | Falsy,
  withinMs = 360_000,
): Promise<T> =>
  eventually(
    { subject, withinMs, everyMs: 200, code: exitCode.couldNotRun },
    async () => (await check()) || undefined,
  );
