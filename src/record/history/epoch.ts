import type { KeyValue } from './operation.ts';

/**
 * The start of an epoch that does not begin with an empty keyspace. A restored snapshot or a forced new cluster
 * continues from an earlier state and reuses revisions. It lacks all writes that were acknowledged after
 * `restoredRevision`. `shared`: the first epoch, on a cluster that others use, too.
 */
export interface EpochStart {
  readonly kind: 'restore' | 'force-new-cluster' | 'shared';
  /** When the old cluster had stopped, in milliseconds since the start of the run. */
  readonly startedMs: number;
  /** The last revision of the old epoch that the new one contains; 0 if it is unknown. */
  readonly restoredRevision: number;
  /** The first revision of the new epoch, if `--bump-revision` raised it. Its first write is one higher. */
  readonly bumpedTo?: number;
  readonly compactRevision?: number;
  /** When the restored backup was taken, or a survivor of an earlier epoch went down; absent in older histories. */
  readonly takenMs?: number;
  /** Why the initial state is unknown. Such an epoch cannot be judged. */
  readonly unknownBecause?: string;
}

/** The start of an epoch with its whole keyspace, sorted by key. */
export interface RecordedEpochStart extends EpochStart {
  state(): Iterable<KeyValue>;
}

/** The revision at which an epoch starts. Its first write is one higher. */
export const firstRevision = ({ bumpedTo, restoredRevision }: EpochStart): number =>
  bumpedTo ?? restoredRevision;

/** Number of the epoch at a moment of the run, from 1. */
export const epochAt = (starts: readonly EpochStart[], atMs: number): number =>
  1 + starts.filter(({ startedMs }) => startedMs <= atMs).length;

/** Number of the epoch from which `starts[index]` has its data: the one before, unless its backup is older. 0: from before the run. */
export function originOf(starts: readonly EpochStart[], index: number): number {
  const takenMs = starts[index]?.takenMs ?? Infinity;
  return takenMs < 0 ? 0 : epochAt(starts.slice(0, index), takenMs);
}

/** The last revision of each epoch that the cluster still has at the end. Others were undone by a restore. */
export function keptRevisions(starts: readonly EpochStart[]): ReadonlyMap<number, number> {
  const kept = new Map<number, number>();
  let epoch = starts.length + 1;
  let through = Infinity;
  for (let start = starts[epoch - 2]; start !== undefined; start = starts[epoch - 2]) {
    kept.set(epoch, through);
    through = start.restoredRevision;
    epoch = originOf(starts, epoch - 2);
  }
  return kept.set(epoch, through);
}

/** `epoch 2 (restored at revision 118)`, for a sentence. */
export function epochTitle(number: number, start: EpochStart | undefined): string {
  if (start === undefined || start.kind === 'shared') return `epoch ${number}`;
  const how = start.kind === 'restore' ? 'restored' : 'forced';
  if (start.restoredRevision === 0) return `epoch ${number} (${how})`;
  const bumped = start.bumpedTo === undefined ? '' : `, bumped to ${start.bumpedTo}`;
  return `epoch ${number} (${how} at revision ${start.restoredRevision}${bumped})`;
}
