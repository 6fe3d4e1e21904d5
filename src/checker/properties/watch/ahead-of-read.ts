import { textOf, describeResult } from '../../describe.ts';
import { tell } from '../../judgement.ts';
import { boundsOthers } from '../../revision/floors.ts';
import type { Known, Outcome } from '../known.ts';

/**
 * Advisory: an event of revision r was received, then an operation that was invoked later returned
 * less. etcd promises nothing across watch and read, but applications assume it.
 */
export function checkWatchAheadOfRead({ judgement }: Known): { 'watch.ahead-of-read': Outcome } {
  const { columns } = judgement;
  const { reachedMs, firstEvent } = arrivals(judgement);
  let operations = 0;
  for (let op = 0; op < columns.count; op += 1) {
    const invokedMs = columns.invokedMs[op]!;
    if (!boundsOthers(columns, op) || reachedMs[0]! >= invokedMs) continue;
    operations += 1;
    const newer = Math.max(0, columns.revision[op]! + 1);
    if (newer >= reachedMs.length || reachedMs[newer]! >= invokedMs) continue;
    tell(judgement, 'watch.ahead-of-read', 'watch-ahead', [op], () => {
      let highest = newer;
      while (reachedMs[highest + 1]! < invokedMs) highest += 1;
      const key = textOf(columns.keys[columns.events.key[firstEvent[highest]!]!]);
      const revision = highest + columns.baseRevision;
      return `${describeResult(columns, op)}, after a watcher had received ${key} at revision ${revision}`;
    });
  }
  const counts = { operations, events: columns.events.count };
  const notExercised = 'No operation followed a watch event';
  return { 'watch.ahead-of-read': operations > 0 ? { counts } : { counts, notExercised } };
}

/** Per revision: when a watcher first had an event of it or a later one, and the first event received of it. */
function arrivals({ columns, lastRevision }: Known['judgement']) {
  const { records, events } = columns;
  const reachedMs = new Float64Array(lastRevision + 1).fill(Infinity);
  const firstEvent = new Int32Array(lastRevision + 1);
  for (let record = 0; record < records.count; record += 1) {
    const receivedMs = records.receivedMs[record]!;
    const end = records.firstEvent[record + 1]!;
    for (let event = records.firstEvent[record]!; event < end; event += 1) {
      const revision = events.revision[event]!;
      if (revision <= 0 || revision > lastRevision || receivedMs >= reachedMs[revision]!) continue;
      reachedMs[revision] = receivedMs;
      firstEvent[revision] = event;
    }
  }
  for (let revision = lastRevision - 1; revision >= 0; revision -= 1)
    reachedMs[revision] = Math.min(reachedMs[revision]!, reachedMs[revision + 1]!);
  return { reachedMs, firstEvent };
}
