import type { Verdict } from '../record/verdict.ts';
import type { Input, Shell } from './shell.ts';

/**
 * One step of a repair. drill performs a list of them, or prints it as a script. A step may be repeated at any time: that
 * is how a repair goes on after it was interrupted.
 */
export interface Step {
  /** For reports and tests. */
  readonly id: string;
  /** An imperative: `Stop m1, m2 and m3`. */
  readonly title: string;
  /** What it did, for the headline of the report: `m1 was replaced`. */
  readonly effect?: string;
  /** A list for each host. Hosts work at the same time. */
  readonly commands?: readonly (readonly Command[])[];
  /** What drill then does as a client of etcd. */
  readonly client?: ClientPart;
  /** The cluster is down during this step. */
  readonly isOutage?: boolean;
  /** For the readers of a script. */
  readonly notes?: readonly string[];
}

/** A script for `sh -e`, which ends when its result is there. */
export interface Command {
  readonly shell: Shell;
  readonly script: string;
  readonly input?: Input;
  /** Default: a minute. */
  readonly withinMs?: number;
}

export interface ClientPart {
  perform(signal: AbortSignal): Promise<StepResult | undefined>;
  /** The same for a script, as commands of this machine. */
  readonly script: readonly string[];
}

export interface StepResult {
  /** Follows the title of the step on the screen. */
  readonly detail?: string;
  readonly warnings?: readonly string[];
  /** A repair stops at one that is violated. */
  readonly verdict?: Verdict;
}

export const command = (
  shell: Shell,
  lines: readonly string[],
  options: Pick<Command, 'input' | 'withinMs'> = {},
): Command => ({ shell, script: lines.join('\n'), ...options });

/** Returns the output. Throws a `DrillError` with what the command said. */
export const runCommand = ({ shell, ...rest }: Command): Promise<string> =>
  shell.run({ withinMs: 60_000, ...rest });
