import { keptRevisions, originOf, type RecordedEpochStart } from './epoch.ts';
import type { History } from './history.ts';
import type { Operation, WatchRecord } from './operation.ts';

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
