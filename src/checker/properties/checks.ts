import type { PropertyName } from '../result.ts';
import { checkCompaction } from './compaction.ts';
import { checkLeases } from './lease/leases.ts';
import { checkRevisionIntegrity } from './revision-integrity.ts';
import { checkMonotonicity, checkSnapshots } from './serializable.ts';
import { checkWatchAheadOfRead } from './watch/ahead-of-read.ts';
import { checkWatches } from './watch/watches.ts';
import { opStatus } from '../columns/columns.ts';
import { openUnknowns } from '../revision/credit.ts';
import { boundsOthers } from '../revision/floors.ts';
import type { Known, Outcome } from './known.ts';

/** One check may judge several properties that share a pass. */
export type Check = (known: Known) => Partial<Record<PropertyName, Outcome>>;

export const checks: readonly Check[] = [
  checkLinearizability,
  checkSnapshots,
  checkMonotonicity,
  checkWatches,
  checkWatchAheadOfRead,
  checkLeases,
  checkCompaction,
  checkRevisionIntegrity,
];

/** The replay reports the findings; this counts the operations. */
function checkLinearizability(known: Known): {
  'kv.linearizable': Outcome;
} {
  const { judgement, byRevision } = known;
  const { columns, foundAt, log, lastRevision } = judgement;
  const placed = unknownsPlaced(known);
  const counts = {
    operations: 0,
    writes: 0,
    failed: 0,
    unknownResolved: placed,
    unknownOpen: openUnknowns(judgement).length - placed,
    revisions: lastRevision - columns.startRevision,
    revisionsWatched: log.coverage.reduce((sum, streams) => sum + Math.min(streams, 1), 0),
  };
  for (let op = 0; op < columns.count; op += 1) {
    if (boundsOthers(columns, op)) counts.operations += 1;
    if (columns.effective[op] === 1) counts.writes += 1;
    if (columns.status[op] === opStatus.failed) counts.failed += 1;
    if (foundAt[op] !== 0) counts.unknownResolved += 1;
  }
  const { unknownBecause: unknown } = byRevision;
  if (counts.operations === 0)
    return { 'kv.linearizable': { counts, notExercised: 'No operation was acknowledged' } };
  return { 'kv.linearizable': unknown === undefined ? { counts } : { counts, unknown } };
}

/**
 * Operations of unknown outcome that the replay, and not a value, assigned to a revision. Acknowledged
 * revokes and lease expiries create revisions too, but do not count.
 */
function unknownsPlaced({ judgement, byRevision }: Known): number {
  const { status } = judgement.columns;
  const placed = new Set<number>();
  for (const op of byRevision.causes.values()) placed.add(op);
  for (const filling of byRevision.fillings.values()) if ('op' in filling) placed.add(filling.op);
  return [...placed].filter((op) => status[op] === opStatus.unknown).length;
}
