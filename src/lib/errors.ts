/** Exit codes of all commands. With several runs the most severe wins: 4, 130, 1, 3, 2, 0. */
export const exitCode = {
  held: 0,
  violated: 1,
  inconclusive: 2,
  couldNotRun: 3,
  notRemoved: 4,
  interrupted: 130,
} as const;
export type ExitCode = (typeof exitCode)[keyof typeof exitCode];

const mostSevereFirst: readonly number[] = [4, 130, 1, 3, 2, 0];

/** Less is more severe. */
export const gravity = (code: number): number => mostSevereFirst.indexOf(code);

/** The exit code of a command that did several things. */
export const gravestCode = (codes: readonly number[]): number =>
  codes.toSorted((a, b) => gravity(a) - gravity(b))[0] ?? exitCode.held;

/**
 * An error for the user: `message` says what happened and what to do, `code` is the exit code. Any other
 * error that ends a command is a bug in drill.
 */
export class DrillError extends Error {
  readonly code: ExitCode;
  constructor(message: string, code: ExitCode = exitCode.couldNotRun, cause?: unknown) {
    super(message, cause === undefined ? undefined : { cause });
    this.name = 'DrillError';
    this.code = code;
  }
}

/** Runs `act`. What it throws becomes a `DrillError` with a message of `say`, unless it is one already. */
export function explained<T>(act: () => T, say: (reason: string, error: unknown) => string): T {
  const fail = (error: unknown): never => {
    if (error instanceof DrillError) throw error;
    throw new DrillError(say(messageOf(error), error), undefined, error);
  };
  try {
    const result = act();
    return result instanceof Promise ? (result.catch(fail) as T) : result;
  } catch (error) {
    return fail(error);
  }
}

/** For `catch`: returns a `DrillError`, and throws a bug again. */
export function ifForUser(error: unknown): DrillError {
  if (error instanceof DrillError) return error;
  throw error;
}

/** The code of an error of the system, such as `ENOENT`. */
export const codeOf = (error: unknown): unknown =>
  error instanceof Error && 'code' in error ? error.code : undefined;

/** Whether a system call failed, as on a full disk or without a permission. That says nothing about a file's content. */
export const isSystemError = (error: unknown): boolean =>
  error instanceof Error && ('syscall' in error || isSystemError(error.cause));

export const messageOf = (error: unknown): string =>
  error instanceof Error ? error.message : String(error);
