import type { PeekedSnapshot } from '../snapshot/open-snapshot.ts';
import { revisions } from '../snapshot/revisions.ts';
import { openSnapshotFile } from '../snapshot/snapshot-file.ts';

/** The revision that a restored cluster starts at. A bump is added to that of the newest record. */
export function restoredRevision(summary: PeekedSnapshot, bump = 0): number {
  const { revision, compactRevision, revisions: records } = summary;
  if (records === 0) return Math.max(revision, bump);
  // Otherwise, a compaction is newer than the newest record.
  if (bump === 0 || revision > compactRevision) return revision + bump;
  using file = openSnapshotFile(summary);
  const [newest] = revisions(file);
  return Math.max(compactRevision, (newest?.revision ?? 1) + bump);
}
