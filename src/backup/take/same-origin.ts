import { DrillError } from '../../lib/errors.ts';
import { isSameRecord } from '../compare/key-record.ts';
import { NoRoomToUnpack, unpack } from '../packed/unpack.ts';
import { readClusterState } from '../snapshot/cluster-state.ts';
import { fingerprint, FingerprintSet } from '../snapshot/fingerprints.ts';
import type { StoredKeyValue } from '../../etcd/key-value.ts';
import { liveKeys, revisions } from '../snapshot/revisions.ts';
import { openSnapshotFile, type SnapshotFile } from '../snapshot/snapshot-file.ts';
import type { Manifest, Taken } from './manifest.ts';

/** Writes that are looked up in each older backup, which is too large to read after every new one. */
const comparedWrites = 100;

/**
 * Whether the files show that `older` is an earlier backup of the cluster of `taken`. Their ids do not: clusters that
 * start with the same flags have the same ones, and a restore changes them.
 */
export async function hasSameOrigin(older: Taken, taken: Taken): Promise<boolean> {
  try {
    await using olderSource = await unpack(older.path);
    await using takenSource = await unpack(taken.path);
    using before = openSnapshotFile(olderSource);
    using now = openSnapshotFile(takenSource);
    const mayBeTwins =
      older.manifest.clusterId === taken.manifest.clusterId &&
      [older, taken].every(({ manifest }) => manifest.members.length === 1);
    if (mayBeTwins && nodeIn(before, older.manifest) !== nodeIn(now, taken.manifest)) return false;
    const { revision } = older.manifest;
    const writes = revisions(now, revision)
      .filter(({ isNewest, isTombstone }) => isNewest && !isTombstone)
      .take(comparedWrites)
      .toArray();
    return writes.length > 0
      ? writes.every(({ kv }) => hasWrite(before, kv))
      : sharesKeys(before, now, revision);
  } catch (error) {
    if (error instanceof NoRoomToUnpack || !(error instanceof DrillError)) throw error;
    return false; // an unreadable file shows nothing
  }
}

function nodeIn(file: SnapshotFile, { member }: Manifest): string {
  const found = readClusterState(file).members.find(({ id }) => id === member.id);
  return [member.name, ...(found?.clientUrls ?? [])].join();
}

const hasWrite = (file: SnapshotFile, write: StoredKeyValue): boolean =>
  isSameRecord(writeIn(file, write), write);

/** What a file has for the same key and revision. */
export function writeIn(file: SnapshotFile, write: StoredKeyValue): StoredKeyValue | undefined {
  for (const { revision, kv } of revisions(file, write.modRevision)) {
    if (revision < write.modRevision) break;
    if (kv.key.equals(write.key)) return kv;
  }
  return undefined;
}

/** After a compaction of all those writes, a key still has the revision that created it. Keys with a lease come and go. */
function sharesKeys(before: SnapshotFile, now: SnapshotFile, revision: number): boolean {
  const known = new FingerprintSet();
  for (const kv of liveKeys(now)) if (kv.createRevision <= revision) known.add(creationOf(kv));
  let hasLasting = false;
  for (const kv of liveKeys(before)) {
    if (known.has(creationOf(kv))) return true;
    hasLasting ||= kv.lease === 0n;
  }
  return !hasLasting;
}

const creationOf = ({ key, createRevision }: StoredKeyValue) =>
  fingerprint(key, undefined, [createRevision]);
