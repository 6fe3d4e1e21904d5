import type { ClusterState } from './state.ts';

/** What is wrong with a cluster, or will be, and what to do about it. */
export interface Problem {
  /** A failure hurts now, or within a day. */
  readonly severity: 'failure' | 'warning';
  /** The name of the member that causes it. */
  readonly member?: string | undefined;
  /** A clause with the evidence: `the disk of m2 is slow: …`. */
  readonly why: string;
  /** An instruction without a full stop. */
  readonly remedy: string;
  /** For a shell, in this order. */
  readonly commands?: readonly string[];
}

export type Judgement =
  /** A problem in one place says nothing about what could not be read in another. */
  | { readonly problems: readonly Problem[]; readonly unseen?: string }
  /** With the evidence. */
  | { readonly passed: string }
  /** Why it could not be judged: this never counts as passed. */
  | { readonly unseen: string };

/** Judges one thing about a live cluster. It reads nothing but the state. */
export type Rule = (state: ClusterState) => Judgement;

/** Passed, unless there are problems, or something is `unseen`. */
export function judged(
  problems: readonly Problem[],
  passed: string,
  unseen: string | false = false,
): Judgement {
  if (problems.length > 0) return { problems, ...(unseen && { unseen }) };
  return unseen ? { unseen } : { passed };
}

/** The first judgement if it has problems, else the second. A warning does not hide a failure. */
export function worseOf(first: Judgement, second: Judgement): Judgement {
  if (!('problems' in first)) return second;
  const failures = 'problems' in second ? second.problems.filter(isFailure) : [];
  if (first.problems.some(isFailure) || failures.length === 0) return first;
  const others = first.problems.filter(({ member }) =>
    failures.every((each) => each.member !== member),
  );
  return { problems: [...failures, ...others] };
}

const isFailure = ({ severity }: Problem): boolean => severity === 'failure';

/** The remedy with its commands, as one sentence. */
export const remedyText = ({ remedy, commands = [] }: Problem): string =>
  `${[remedy, commands.map((each) => `\`${each}\``).join(', ')].filter(Boolean).join(': ')}.`;
