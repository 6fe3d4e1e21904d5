import type { EpochStart, RecordedEpochStart } from '../../record/history/epoch.ts';
import { type Epoch, epochsOf } from '../../record/history/epochs.ts';
import type { KeyValue } from '../../record/history/operation.ts';
import { observed, type RecordedRun } from '../../record/journal/recorded-run.ts';
import { latestEvents } from './differences.ts';
import { covers, eventLog, type EventLog, keyOf } from './event-log.ts';

/**
 * How many of its last revisions a forced cluster may have written itself before its state was read. Each lease that ends
 * takes one, which the old cluster may have given to a write that never reached the survivor.
 */
function reusedIn(next: RecordedEpochStart, { start }: Epoch, log: EventLog): number {
  if (next.kind !== 'force-new-cluster') return 0;
  const kept = [...next.state()];
  const alive = new Set(['0', ...kept.map(({ lease = '0' }) => lease)]);
  const lastPut = kept.reduce((last, kv) => Math.max(last, kv.modRevision), 1);
  for (let reused = 0; reused <= next.restoredRevision - lastPut; reused += 1) {
    const leases = latestEvents(log, next.restoredRevision - reused, start?.state() ?? [])
      .values()
      .map((event) => (event.type === 'put' ? (event.kv.lease ?? '0') : '0'));
    const ended = new Set(leases.filter((lease) => !alive.has(lease))).size;
    if (ended <= reused) return ended === reused ? reused : 0;
  }
  return 0;
}

/**
 * The last revision that a forced cluster certainly has from the old one: its last put or, if a key without a lease has
 * gone since, the next write of that key.
 */
export function lastInherited(
  kept: ReadonlyMap<string, KeyValue>,
  { start }: Epoch,
  log: EventLog,
): number {
  const lastPut = kept.values().reduce((last, kv) => Math.max(last, kv.modRevision), 1);
  const gone = new Set<string>();
  for (const [key, event] of latestEvents(log, lastPut, start?.state() ?? []))
    if (event.type === 'put' && (event.kv.lease ?? '0') === '0' && !kept.has(key)) gone.add(key);
  let last = lastPut;
  for (let revision = lastPut + 1; gone.size > 0 && covers(log, revision); revision += 1)
    for (const event of log.events.get(revision) ?? [])
      if (gone.delete(keyOf(event))) last = revision;
  return last;
}

/** How many revisions of an epoch each later one has reused, by the number of that later epoch. */
export type Reused = ReadonlyMap<number, number>;

export const reusedRevisions = (epoch: Epoch, log: EventLog): Reused =>
  new Map(
    epoch.keptBy
      .map(({ number, start }) => [number, reusedIn(start, epoch, log)] as const)
      .filter(([, reused]) => reused > 0),
  );

/** The starts of later epochs, each with the last revision that it has from API servers of the old cluster. */
export function startsForObjects(run: RecordedRun): EpochStart[] {
  if (observed(run, 'api-server').length === 0) return [];
  return epochsOf(run.history).flatMap((epoch) => {
    const { next } = epoch;
    if (next?.kind !== 'force-new-cluster') return next ?? [];
    const reused = reusedIn(next, epoch, eventLog(epoch));
    return { ...next, restoredRevision: next.restoredRevision - reused };
  });
}
