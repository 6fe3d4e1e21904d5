/** One request of a probe. */
export interface Question {
  /** A URL or a command. */
  readonly request: string;
  readonly method: string;
  /** For `DRILL_VALUE`. */
  readonly value: number;
  readonly timeoutMs: number;
  /** Aborted after the timeout. */
  readonly signal: AbortSignal;
}

export interface Reply {
  /** Why it failed, without the request: `exit code 1`, `status 503`. Absent if it succeeded. */
  readonly failure?: string;
  readonly output: string;
}

export type Ask = (question: Question) => Promise<Reply>;

/** Where a probe asks. */
export interface ProbeTarget {
  readonly name: string;
  readonly request: string;
  readonly ask: Ask;
  /** Whether an attempt can begin while another one hangs. */
  readonly canOverlap: boolean;
}

/** drill reads no more of an answer. */
export const mostOutputBytes = 8 * 1024 ** 2;

export const tooMuchOutput: Reply = { failure: 'more than 8 MiB of output', output: '' };

export const byExitCode = (code: number | string, output: string): Reply =>
  code === 0 ? { output } : { failure: `exit code ${code}`, output };

export const byStatus = (status: number, output: string): Reply =>
  status >= 200 && status < 300 ? { output } : { failure: `status ${status}`, output };
