import type { SentEvent } from '../../../etcd/watch-events.ts';
import { readAuth, readClusterState } from '../../snapshot/cluster-state.ts';
import { revisions } from '../../snapshot/revisions.ts';
import { openSnapshotFile } from '../../snapshot/snapshot-file.ts';
import type { Taken } from '../../take/manifest.ts';
import { type Catalog, filesAfter, lastFileOf } from '../files/chains.ts';
import { digestOf, leasesIn } from '../files/events.ts';
import type { GapReason } from '../files/header.ts';
import { readToEnd } from '../files/read-changes.ts';
import { syncPath } from '../files/write-file.ts';
import { requireFollowable } from './ask-member.ts';
import type { ChainEnd } from './chain-writer.ts';

/**
 * Where the newest chain of a folder ends; undefined if nothing can be built on it. A torn or damaged end of its last file
 * stays as it is: the next file begins before it, and etcd sends those revisions again. Damage to an earlier file
 * since the last full backup cannot be bridged.
 */
export function endOfFolder(
  { chains, newestName }: Catalog,
  warn: (message: string) => void,
): ChainEnd | undefined {
  const chain = chains.at(-1);
  const base = chain?.bases.at(-1);
  if (chain === undefined || base === undefined) return undefined;
  const file = lastFileOf(chain);
  if (file.name !== newestName || file.header.backup.file !== base.manifest.file) return undefined;
  const needed = filesAfter(chain, base.manifest.revision);
  for (const finished of needed.slice(0, -1)) {
    const broken = readToEnd([finished]).damage;
    if (broken === undefined) continue;
    warn(broken.message);
    return undefined;
  }
  let last: readonly SentEvent[] | undefined;
  const [used, known] = [new Set<bigint>(), new Set<bigint>()];
  const { end, damage } = readToEnd([file], ({ events, leases }) => {
    if (events.length > 0) last = events;
    for (const id of leasesIn(events)) used.add(id);
    for (const id of leases?.keys() ?? []) known.add(id);
  });
  if (damage) warn(`${damage.message} drill asks the cluster for the later revisions again.`);
  // A follower that was killed may have left its last block only in the memory of the system.
  syncPath(file.path);
  return {
    previous: file.name,
    position: end,
    digest: last ? digestOf(last) : file.header.digest,
    auth: file.header.auth,
    base: base.manifest,
    files: needed.map(({ name, header }) => ({ name, revision: header.revision })),
    changedBytes: chain.files.slice(base.since).reduce((sum, each) => sum + each.sizeBytes, 0),
    unknownLeases: [...used].filter((id) => !known.has(id)),
  };
}

/** The end of a chain that has only this full backup so far. */
export function endOfBackup({ path, manifest }: Taken, reason: GapReason): ChainEnd {
  const { revision, keys, lostKeys = 0, takenAt, verifiedAt, etcdVersion } = manifest;
  using file = openSnapshotFile(path);
  requireFollowable(readClusterState(file).clusterVersion || etcdVersion);
  const last: SentEvent[] = [];
  for (const stored of revisions(file)) {
    if (stored.revision < revision) break;
    // A restore that raises the revision writes a record without a key.
    if (stored.kv.key.length > 0) last.push({ isPut: !stored.isTombstone, kv: stored.kv });
  }
  const times = { seenMs: Date.parse(verifiedAt), currentMs: Date.parse(takenAt) };
  return {
    reason,
    position: { revision, keys: keys + lostKeys, ...times },
    digest: digestOf(last.toReversed()),
    auth: readAuth(file),
    base: manifest,
    files: [],
    changedBytes: 0,
    unknownLeases: [],
  };
}
