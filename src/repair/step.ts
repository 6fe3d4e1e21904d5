import { DrillError } from '../lib/errors.ts';
import type { RepairFacts } from '../record/repair.ts';
import type { Verdict } from '../record/verdict.ts';
import type { Input, Limits } from './run-child.ts';
import type { Shell } from './shell.ts';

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
  /** What is true once it is done, for the report. */
  readonly facts?: RepairFacts;
  /** A list for each host. Hosts work at the same time. */
  readonly commands?: readonly (readonly Command[])[];
  /** What drill then does as a client of etcd. */
  readonly client?: ClientPart;
  /** The cluster is down during this step. */
  readonly isOutage?: boolean;
  /** Ends its commands early, which is an error. */
  readonly signal?: AbortSignal;
  /** Cleans up after an error in this step, and may throw one that says more. */
  ifFailed?(): Promise<void>;
  /** For the readers of a script. */
  readonly notes?: readonly string[];
}

/** A script for `sh -e`, which ends when its result is there. */
export interface Command {
  readonly shell: Shell;
  readonly script: string;
  readonly input?: Input;
  /** Shows progress while it runs: `copying`. */
  readonly doing?: string;
  /** Default: a minute. */
  readonly withinMs?: number;
}

export interface ClientPart {
  /** `show` takes its progress: `40% of the keys`. */
  perform(signal: AbortSignal, show: (progress: string) => void): Promise<StepResult | undefined>;
  /** The same for a script, as commands of this machine. */
  readonly script: readonly string[];
}

export interface StepResult {
  /** Follows the title of the step on the screen. */
  readonly detail?: string;
  readonly warnings?: readonly string[];
  /** It could not be done, and the repair goes on without it. */
  readonly isSkipped?: boolean;
  /** What it has found out, for the report. */
  readonly facts?: RepairFacts;
  /** A repair stops at one that is violated. */
  readonly verdict?: Verdict;
}

/** A repair has failed before it stopped anything, and the same command would fail again. The message says what to do. */
export class CannotGoOn extends DrillError {}

export const command = (
  shell: Shell,
  lines: readonly string[],
  options: Pick<Command, 'input' | 'withinMs' | 'doing'> = {},
): Command => ({ shell, script: lines.join('\n'), ...options });

/** Returns the output. Throws a `DrillError` with what the command said. */
export const runCommand = (
  { shell, ...rest }: Command,
  watching: Omit<Limits, 'withinMs'> = {},
): Promise<string> => shell.run({ withinMs: 60_000, ...rest, ...watching });
