import type { Refusal, TriedState } from '../../diagnosis/upgrade/rule.ts';
import { uncheckedFacts } from '../../diagnosis/upgrade/unchecked.ts';
import { exitCode } from '../../lib/errors.ts';
import { knownFlaws, notesOn, resultCode } from './result-text.ts';

/** What `drill upgrade check --json` prints. */
export interface UpgradeJson {
  /** `safe`, `blocked` or `unknown`, for the exit codes 0, 1 and 2. */
  readonly result: 'safe' | 'blocked' | 'unknown';
  /** The release that was checked. */
  readonly to: string;
  /** The version of the cluster, such as `3.6.0`; absent if it was not read. */
  readonly clusterVersion?: string;
  /** What blocks the change. Each has the name of its `rule`, the evidence in `why`, and what to do `first`. */
  readonly blockers: readonly Refusal[];
  /** What drill could not check. */
  readonly unchecked: readonly {
    /** The name for `--checked`. */
    readonly name: string;
    /** What it is, in words. */
    readonly what: string;
    /** Whether the result is `unknown` until you confirm it. */
    readonly needsConfirmation: boolean;
    /** Whether `--checked` named it. */
    readonly isConfirmed: boolean;
  }[];
  /** Sentences about the change itself, such as a flag that the members need. */
  readonly notes: readonly string[];
  /** Sentences about risks of the cluster that do not block the change. */
  readonly warnings: readonly string[];
  /** Known bugs of the release. Each has `what`, its `source`, and `fixedIn` if a later release fixes it. */
  readonly knownFlaws: ReturnType<typeof knownFlaws>;
}

export function resultJson(
  state: TriedState,
  to: string,
  blockers: readonly Refusal[],
  checked: readonly string[],
): UpgradeJson {
  const unblocked = resultCode(state, to, [], checked) === exitCode.held ? 'safe' : 'unknown';
  return {
    ...withoutState(to, blockers.length > 0 ? 'blocked' : unblocked),
    clusterVersion: state.clusterVersion,
    blockers,
    unchecked: uncheckedFacts(state, to).map(({ name, what, isUsual }) => ({
      name,
      what,
      needsConfirmation: !isUsual,
      isConfirmed: checked.includes(name),
    })),
    notes: notesOn(state, to, blockers),
    knownFlaws: knownFlaws(state, to),
  };
}

/** The result for a cluster that was not read. */
export const withoutState = (to: string, result: UpgradeJson['result']): UpgradeJson => ({
  result,
  to,
  blockers: [],
  unchecked: [],
  notes: [],
  warnings: [],
  knownFlaws: [],
});
