import type { KeyValue, Operation, WatchRecord } from '../record/history/operation.ts';

/**
 * One epoch of a history: from an empty keyspace, or from the state a restore or a forced new
 * cluster started with. A later epoch uses revisions again and is judged by itself.
 */
export interface JudgeInput extends JudgeOptions {
  readonly operations: Iterable<Operation>;
  readonly watchRecords: Iterable<WatchRecord>;
  /** Absent: an empty keyspace at revision 1. */
  readonly initial?: InitialState;
}

/** Facts about the run that are not in the history. */
export interface JudgeOptions {
  /** Others write to keys that the history does not have: the revisions between its own are theirs. */
  readonly shared?: boolean;
  /** A member that restarts may serve older serializable reads than before. */
  readonly restarts?: readonly MemberRestart[];
  /** Auto-compaction is on, so previous values may be gone from events. */
  readonly autoCompaction?: boolean;
  /** Members whose own watch stayed open until after the last write, and must have received it. */
  readonly watchedToEnd?: readonly string[];
  /** By the name of a stream that a scenario opened: when it ended. */
  readonly openUntilMs?: Readonly<Record<string, number>>;
  /** Every change in who follows the newest leader, in order. Without it, answers about leases are not checked. */
  readonly followers?: readonly Followers[];
  readonly suspensions?: readonly Suspension[];
}

/** At some moment between `fromMs` and `t`, the clock of the history stopped for `lastedMs`. Leases kept aging. */
export interface Suspension {
  readonly fromMs: number;
  readonly t: number;
  readonly lastedMs: number;
}

/** The whole keyspace as it was at `revision`, before the first operation. */
export interface InitialState {
  readonly revision: number;
  readonly kvs: Iterable<KeyValue>;
}

export interface MemberRestart {
  readonly member: string;
  readonly atMs: number;
}

/** The members that reported the newest leader, from `atMs` until the next change. */
export interface Followers {
  readonly atMs: number;
  readonly members: readonly string[];
}
