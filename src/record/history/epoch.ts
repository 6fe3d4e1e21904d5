import type { History } from './history.ts';
import type { KeyValue, Operation, WatchRecord } from './operation.ts';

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

/**
 * The part of a history that belongs to one epoch: the operations that were invoked in it. An operation in flight
 * when the next epoch starts may have reached either cluster, so it is in both epochs, with an unknown outcome. An
 * operation that ended as `unknown` earlier is only in the old epoch, because old members cannot apply it in the
 * new cluster. A watch stream belongs to the epoch of its first response.
 */
export interface Epoch {
  /** From 1 on. */
  readonly number: number;
  /** Others write to the cluster, too: revisions without an event are theirs. */
  readonly isShared: boolean;
  /** Absent for a first epoch that starts with an empty keyspace at revision 1. */
  readonly start?: RecordedEpochStart;
  /** The start of the next epoch. */
  readonly next?: RecordedEpochStart;
  /** The starts of later epochs that have their data from this one. */
  readonly keptBy: readonly LaterStart[];
  /** The first later one that survives and has its data from before this one. */
  readonly undoneBy?: LaterStart | undefined;
  operations(): Iterable<Operation>;
  watchRecords(): Iterable<WatchRecord>;
  /** The position of each operation in the whole history. */
  positions(): Iterable<number>;
}

interface LaterStart {
  readonly number: number;
  readonly start: RecordedEpochStart;
  /** It is the last epoch, or one from which that has its data. */
  readonly survives?: boolean;
}

/** The epochs of a history, in order. */
export function epochsOf(history: History): readonly Epoch[] {
  const starts = history.epochStarts ?? [];
  if (starts.length === 0) return [wholeHistory(history)];
  const isShared = history.began !== undefined;
  const surviving = keptRevisions(starts);
  return [history.began, ...starts].map((start, index) => {
    const next = starts[index];
    const later = starts
      .map((each, nth) => ({ number: nth + 2, start: each, survives: surviving.has(nth + 2) }))
      .slice(index);
    const span = {
      fromMs: index === 0 ? -Infinity : (start?.startedMs ?? -Infinity),
      untilMs: next?.startedMs ?? Infinity,
    };
    return {
      number: index + 1,
      isShared,
      ...(start === undefined ? {} : { start }),
      ...(next === undefined ? {} : { next }),
      keptBy: later.filter(({ number }) => originOf(starts, number - 2) === index + 1),
      undoneBy: later.find(
        ({ number, survives }) => survives && originOf(starts, number - 2) <= index,
      ),
      *operations() {
        for (const { operation } of operationsWithin(history, span)) yield operation;
      },
      watchRecords: () => recordsWithin(history, span),
      *positions() {
        for (const { position } of operationsWithin(history, span)) yield position;
      },
    };
  });
}

const wholeHistory = (history: History): Epoch => ({
  number: 1,
  isShared: history.began !== undefined,
  ...(history.began && { start: history.began }),
  keptBy: [],
  operations: () => history.operations(),
  watchRecords: () => history.watchRecords(),
  *positions() {
    for (let position = 0; position < history.operationCount; position += 1) yield position;
  },
});

interface EpochBounds {
  readonly fromMs: number;
  readonly untilMs: number;
}

function* operationsWithin(
  history: History,
  span: EpochBounds,
): Generator<{ operation: Operation; position: number }> {
  let position = -1;
  for (const recorded of history.operations()) {
    position += 1;
    const operation = asSeenIn(span, recorded);
    if (operation !== undefined) yield { operation, position };
  }
}

/** An operation as seen in an epoch: unchanged, with unknown outcome, or undefined. */
function asSeenIn({ fromMs, untilMs }: EpochBounds, operation: Operation): Operation | undefined {
  const { invokedMs, returnedMs, outcome } = operation;
  const invokedHere = invokedMs >= fromMs && invokedMs < untilMs;
  const crossesOut = returnedMs >= untilMs;
  const harmless = outcome.status === 'failed' || outcome.status === 'never-sent';
  if (invokedHere && (!crossesOut || harmless)) return operation;
  const overlaps = invokedMs < untilMs && returnedMs >= fromMs;
  return overlaps && !harmless ? { ...operation, outcome: underWay } : undefined;
}

const underWay: Operation['outcome'] = {
  status: 'unknown',
  error: { code: -1, message: 'it was under way when the next epoch began' },
};

function* recordsWithin(
  history: History,
  { fromMs, untilMs }: EpochBounds,
): Generator<WatchRecord> {
  const streams = new Map<string, boolean>();
  for (const record of history.watchRecords()) {
    let here = streams.get(record.stream);
    if (here === undefined) {
      here = record.receivedMs >= fromMs && record.receivedMs < untilMs;
      streams.set(record.stream, here);
    }
    if (here) yield record;
  }
}
