import { usualBump } from '../../etcd/restore-tool.ts';
import type { PeekedSnapshot } from '../snapshot/open-snapshot.ts';
import { restoredRevision } from './restored-revision.ts';

/** More than etcd can write. For 30 years, revisions stay within the 14 digits that clients in Lua keep. */
const revisionsPerSecond = 100_000;
const originMs = Date.UTC(2026, 0, 1);

/**
 * The `--bump-revision` that takes a backup beyond every revision that clients have seen. The restored revision follows
 * the clock, so it is also beyond those of an earlier restore, of which the backup knows nothing. If a cluster is
 * known to have reached the revision `seen`, it is beyond that by more than the cluster writes until it stops.
 */
export function chooseBump(summary: PeekedSnapshot, nowMs = Date.now(), seen = 0): number {
  const seconds = Math.floor((nowMs - originMs) / 1000);
  const byClock = Math.max(seconds * revisionsPerSecond, usualBump);
  // Only a wrong clock or a bump by hand puts a backup ahead.
  const ahead = summary.revision < byClock ? 0 : summary.revision;
  // A cluster that follows the clock must not get far ahead of it, because a later restore may know only the clock.
  const margin = seen < byClock + usualBump ? 100 * revisionsPerSecond : usualBump;
  const start = Math.max(byClock + roundedUp(ahead), roundedUp(seen) + margin);
  const newestRecord = restoredRevision(summary, start) - start;
  return start - newestRecord;
}

const roundedUp = (revision: number): number =>
  Math.ceil(revision / revisionsPerSecond) * revisionsPerSecond;

/** Whether a restore with such a bump starts at this revision. Only one compaction in 100,000 looks the same. */
export const isChosenStart = (revision: number): boolean =>
  revision >= usualBump && revision % revisionsPerSecond === 0;
