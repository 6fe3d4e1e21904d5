import { setImmediate as breathe } from 'node:timers/promises';
import { codeOf, DrillError } from '../../lib/errors.ts';
import { type SnapshotSource, sourceOf } from '../packed/snapshot-source.ts';
import { readBuckets } from '../snapshot/bolt/buckets.ts';
import { readClusterState } from '../snapshot/cluster-state.ts';
import { Damaged } from '../snapshot/damaged.ts';
import { revisions, type StoredRevision } from '../snapshot/revisions.ts';
import { openSnapshotFile } from '../snapshot/snapshot-file.ts';
import type { DamagedDatabase, Database } from './evidence.ts';
import { hashOfPut } from './wal/entry.ts';

/** Reads every page of a member's database. An error of this machine, such as a missing permission, is thrown. */
export async function readDatabase(
  name: string,
  path: string,
): Promise<Database | DamagedDatabase> {
  let index: number | undefined;
  try {
    if (isNew(path)) return newDatabase;
    const head = headOf(name, path);
    index = head.index;
    using file = openSnapshotFile(path);
    const { puts, visit } = putCollector();
    let read = 0;
    for (const stored of revisions(file)) {
      visit(stored);
      if ((read += 1) % 10_000 === 0) await breathe(); // Lets other work run, such as the renewal of leases.
    }
    return { ...head, isBackup: false, puts };
  } catch (error) {
    if (codeOf(error) === 'EIO') return unreadableDatabase;
    if (!(error instanceof DrillError) || error.cause !== undefined) throw error;
    const damage = error instanceof Damaged ? error.detail : 'it is empty, cut off or overwritten';
    return { damage, ...(index !== undefined && { index }) };
  }
}

/** On an empty disk, etcd creates the file first, and its keyspace only once it has joined a cluster. */
function isNew(path: string): boolean {
  using file = openSnapshotFile(path);
  const buckets = readBuckets(file.database);
  if (buckets.has('key')) return false;
  return buckets.size === 0 || readClusterState(file).consistentIndex === 0;
}

export const newDatabase: DamagedDatabase = { damage: 'it has no keyspace yet' };

/** A bad sector must not cost the log of the member, but a better copy may still have the data. */
export const unreadableDatabase: DamagedDatabase = { damage: 'the disk cannot read it' };

export type Head = Omit<Database, 'puts'> & { readonly path: string };

/** What a few pages tell about a database. Throws a `DrillError` if those are damaged. */
export function headOf(name: string, source: SnapshotSource | string): Head {
  const { path, copy } = sourceOf(source);
  using file = openSnapshotFile(source);
  const { consistentIndex, term, compactRevision, clusterVersion, version, members } =
    readClusterState(file);
  const [newest] = revisions(file);
  return {
    name,
    path,
    ...(copy && { copy }),
    index: consistentIndex,
    term,
    isBackup: !file.isRaw,
    transaction: Number(file.database.meta.transaction),
    revision: Math.max(newest?.revision ?? 1, compactRevision),
    compactRevision,
    clusterVersion,
    version,
    members,
  };
}

/** They take 24 MB for each database. */
const mostPuts = 1_000_000;

/** Collects `Database.puts` from the revisions of a file. */
export function putCollector() {
  const puts = { revisions: [] as number[], places: [] as number[], hashes: [] as number[] };
  const visit = ({ revision, place, isTombstone, kv }: StoredRevision): void => {
    if (puts.hashes.length === mostPuts) return;
    if (isTombstone || kv.key.length === 0) return;
    puts.revisions.push(revision);
    puts.places.push(place);
    puts.hashes.push(hashOfPut(kv.key, kv.value));
  };
  return { puts, visit };
}
