import type { Unowned } from './credit.ts';
import type { Replay } from './replay.ts';

/** The replayed state and log, for the properties that need them. */
export interface ByRevision {
  readonly replay: Replay;
  /** The log is known up to this revision: the last one before a hole that cannot be explained. */
  readonly knownTo: number;
  readonly unowned: readonly Unowned[];
  readonly causes: ReadonlyMap<number, number>;
  readonly fillings: ReadonlyMap<number, Filling>;
  /** Why the log ends at `knownTo`, if that is not the last revision. */
  readonly unknownBecause: string | undefined;
}

/** The cause of a revision that no response and no watcher shows: an operation or a lease expiry. */
export type Filling = { readonly op: number } | { readonly lease: number };
