import { epochAt, type EpochStart, keptRevisions } from '../record/history/epoch.ts';
import { observed, type RecordedRun } from '../record/journal/recorded-run.ts';
import type { ObjectWrite } from '../record/objects.ts';
import { lengthOf, type Span } from './span.ts';

/** A write with the API server that answered it. */
export interface SentWrite extends ObjectWrite {
  readonly member: string;
}

/** Every write of an object through an API server. */
export const objectWritesOf = (run: RecordedRun): SentWrite[] =>
  observed(run, 'api-server')
    .flatMap(({ member, writes }) => writes.map((write) => ({ ...write, member })))
    .toSorted((one, other) => one.returnedMs - other.returnedMs);

/** What etcd must have of an object at the end. */
export type ExpectedObject = { readonly name: string; readonly write: SentWrite } & (
  | { readonly kind: 'gone' }
  /** `isLast`: at this very revision, because nothing changed it later. */
  | { readonly kind: 'there'; readonly revision: number; readonly isLast: boolean }
);

/**
 * What follows from the acknowledged writes. Objects are left out whose last write has an unknown outcome that may have
 * created or deleted them. A restore undoes writes after its backup.
 */
export function expectedObjects(run: RecordedRun, starts: readonly EpochStart[]): ExpectedObject[] {
  const kept = keptRevisions(starts);
  return [...Map.groupBy(objectWritesOf(run), ({ name }) => name)].flatMap(([name, writes]) => {
    let expected: ExpectedObject | undefined;
    for (const write of writes) {
      const { outcome, revision } = write;
      const epoch = epochAt(starts, write.invokedMs);
      // An API server may hold a request until the next cluster answers.
      const isWithin = epochAt(starts, write.returnedMs) === epoch;
      const through = kept.get(epoch) ?? 0;
      if (outcome === 'refused' || (isWithin && (revision ?? 1) > through)) continue;
      // Deletions have no revision, so it is unknown whether a backup was older.
      const isDated = revision !== undefined || through === Infinity;
      if (outcome !== 'acknowledged' || !isWithin || !isDated)
        expected =
          write.verb === 'update' && expected?.kind === 'there'
            ? { ...expected, isLast: false }
            : undefined;
      else if (revision === undefined) expected = { kind: 'gone', name, write };
      else expected = { kind: 'there', name, write, revision, isLast: true };
    }
    return expected ?? [];
  });
}

/**
 * How many acknowledged writes restores undid, and the longest time that those of one epoch span. Both are lower bounds:
 * a deletion has no revision, so it counts only if its object is there at the end, and not for a single epoch.
 */
export function undoneWrites(
  run: RecordedRun,
  starts: readonly EpochStart[],
  fromEpoch?: number,
): {
  readonly writes: number;
  readonly longest?: Span;
} {
  const kept = keptRevisions(starts);
  const stored = fromEpoch === undefined ? observed(run, 'stored-objects').at(-1)?.objects : {};
  const undone = objectWritesOf(run).filter((write) => {
    const { name, outcome, invokedMs, returnedMs } = write;
    // A deletion whose object is back came after the backup.
    const isBack = stored?.[name] !== undefined;
    const revision = write.revision ?? (isBack ? Infinity : 0);
    const epoch = epochAt(starts, invokedMs);
    const isWithin = epochAt(starts, returnedMs) === epoch && epoch >= (fromEpoch ?? 1);
    const through = kept.get(epoch);
    // 0: the new cluster was never read.
    return outcome === 'acknowledged' && isWithin && through !== 0 && revision > (through ?? 0);
  });
  const times = undone.map(({ returnedMs }) => returnedMs);
  const [longest] = [...Map.groupBy(times, (t) => epochAt(starts, t)).values()]
    .map((own) => ({ startMs: own[0] ?? 0, endMs: own.at(-1) ?? 0 }))
    .toSorted((one, other) => lengthOf(other) - lengthOf(one));
  return { writes: undone.length, ...(longest && { longest }) };
}

/** Whether a restore may have undone deletions of objects, which cannot be counted. */
export const mayHaveUndoneMore = (run: RecordedRun): boolean =>
  observed(run, 'api-server').length > 0 && (run.history.epochStarts ?? []).length > 0;

/** The times in which no API server accepted a write, from the first one until clients stopped. */
export function objectGaps(writes: readonly SentWrite[]): Span[] {
  // A full database still accepts deletions.
  let isFull = false;
  const accepted = writes.filter(({ verb, outcome, error = '' }) => {
    if (outcome !== 'acknowledged') isFull ||= error.includes('database space exceeded');
    else if (verb !== 'delete') isFull = false;
    return outcome === 'acknowledged' && !isFull;
  });
  const endMs = writes.reduce((latest, { invokedMs }) => Math.max(latest, invokedMs), 0);
  const gaps = accepted.map(({ returnedMs }, index) => ({
    startMs: returnedMs,
    // Later, only answers come that were pending.
    endMs: Math.min(accepted[index + 1]?.returnedMs ?? endMs, endMs),
  }));
  return gaps.filter(({ startMs }) => startMs <= endMs);
}
