import type { Followers, MemberRestart, Suspension } from '../input.ts';
import type { Judgement } from '../judgement.ts';
import type { ByRevision } from '../revision/replayed.ts';

/** What a property is judged from, once the revisions are replayed. */
export interface Known {
  readonly judgement: Judgement;
  readonly byRevision: ByRevision;
  readonly restarts: readonly MemberRestart[];
  /** As in `JudgeOptions`. */
  readonly watchedToEnd: readonly string[];
  readonly openUntilMs: Readonly<Record<string, number>>;
  readonly followers: readonly Followers[];
  readonly suspensions: readonly Suspension[];
  /** Per revision: from when on it may be compacted, and the values that it replaced gone. */
  readonly compactedMs: Float64Array;
}

/** What a check covered; findings go to `judgement.findings`. */
export interface Outcome {
  readonly counts: Readonly<Record<string, number>>;
  /** Why nothing in this history could have broken the promise. */
  readonly notExercised?: string;
  /** Why there may be violations that were not found. */
  readonly unknown?: string;
}
