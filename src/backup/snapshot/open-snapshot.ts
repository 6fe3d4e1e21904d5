import { setImmediate as breathe } from 'node:timers/promises';
import { readSync } from 'node:fs';
import { DrillError } from '../../lib/errors.ts';
import { allSettled } from '../../lib/all-settled.ts';
import { lengthOf, type Span, spanOf } from '../../lib/span.ts';
import type { Rehearsal } from '../../record/rehearsal.ts';
import { type SnapshotSource, sourceOf } from '../packed/snapshot-source.ts';
import { readClusterState, readLeaseIds } from './cluster-state.ts';
import { type Hashing, startHashing } from './hashing.ts';
import { isUsualPrefix, type Kubernetes, kubernetesReader, prefixIn } from './kubernetes.ts';
import { prefixCounter, type PrefixCounts } from './prefixes.ts';
import { revisionReader, revisions, revisionWithViews, type StoredRevision } from './revisions.ts';
import { openSnapshotFile, type SnapshotFile, hashBytes } from './snapshot-file.ts';
import { eachKey, storedPages } from './stored-keys.ts';

/** Facts about a snapshot file. It has no keys or values, only prefixes and counts. */
export type SnapshotSummary = Rehearsal['snapshot'] &
  SnapshotSource & {
    readonly prefixes: PrefixCounts;
    readonly kubernetes?: Kubernetes;
    /** The version to which a downgrade is enabled. */
    readonly downgradeTo?: string;
  };

/** What a snapshot says about itself, before anything is verified. */
export type PeekedSnapshot = SnapshotSource &
  Pick<
    SnapshotSummary,
    | keyof ReturnType<typeof readClusterState>
    | 'sizeBytes'
    | 'databaseBytes'
    | 'sha256'
    | 'isRaw'
    | 'revision'
  > & {
    /** The number of records, if it is known. */
    readonly revisions?: number;
  };

/** Slashes in a prefix: `/registry/pods/` has three. */
export const usualPrefixDepth = 3;

export interface OpenOptions {
  readonly prefixDepth?: number;
  /** Accept a raw copy of `member/snap/db`. */
  readonly skipHashCheck?: boolean;
  /** Gets every revision, newest first. */
  readonly visit?: (stored: StoredRevision) => void;
  /** Gets the revision of the snapshot before its keys are verified. */
  readonly onRevision?: (revision: number) => void;
  /** Has begun with this file while it was written. */
  readonly hashing?: Hashing;
}

/**
 * Reads and verifies a whole snapshot file, without etcd: checksum, pages and revisions. Throws a
 * `DrillError` if it is damaged. Needs up to 46 bytes of memory per key, about 32 MiB for a million.
 */
export async function openSnapshot(
  source: SnapshotSource | string,
  options: OpenOptions = {},
): Promise<SnapshotSummary> {
  const { path, copy } = sourceOf(source);
  using file = openSnapshotFile(source);
  if (file.isRaw && !options.skipHashCheck)
    throw new DrillError(
      `${path} has no checksum: it is a raw copy of the database (\`member/snap/db\`), not a snapshot, so damaged values cannot be detected. It may also lack the last writes: give the data folders of the members to \`drill rescue\`. If nothing else is left, accept it with \`--skip-hash-check\`.`,
    );
  // A wrong checksum is reported first, because it explains all other damage.
  const [sha256, { state, revision, keyspace }] = await allSettled([
    verifyHash(file, options.hashing),
    readContent({ path, copy }, file, options),
  ]);
  return {
    ...sizesOf(source, file),
    sha256,
    ...(file.isRaw && { isRaw: true }),
    ...state,
    ...keyspace,
    revision,
  };
}

/**
 * Reads only a few pages, so that a restore can begin while `openSnapshot` verifies the file. Undefined for a raw copy,
 * which has no checksum to know it by. Throws a `DrillError`.
 */
export function peekSnapshot(source: SnapshotSource): PeekedSnapshot | undefined {
  using file = openSnapshotFile(source);
  if (file.isRaw) return undefined;
  const state = readClusterState(file);
  const [newest] = revisions(file);
  return {
    ...sizesOf(source, file),
    sha256: storedHash(file),
    ...state,
    revision: revisionOf(newest, state),
    ...(newest === undefined && { revisions: 0 }),
  };
}

/** An empty etcd is at revision 1, and a compaction can remove the newest record. */
const revisionOf = (
  newest: Pick<StoredRevision, 'revision'> | undefined,
  { compactRevision }: Pick<SnapshotSummary, 'compactRevision'>,
): number => Math.max(newest?.revision ?? 1, compactRevision);

function sizesOf(source: SnapshotSource | string, { sizeBytes, database }: SnapshotFile) {
  const { path, copy } = sourceOf(source);
  const databaseBytes = database.meta.pageCount * database.meta.pageSize;
  return { path, ...(copy && { copy }), sizeBytes, databaseBytes };
}

/**
 * Throws a `DrillError` if the path leads to another file by now, as when a job replaces `latest.db`. If another program
 * has just verified the checksum at its end, only that is read.
 */
export async function requireUnchanged(
  { sha256, ...source }: Pick<SnapshotSummary, 'path' | 'copy' | 'sha256'>,
  { isVerified = false } = {},
): Promise<void> {
  using file = openSnapshotFile(source);
  const found = isVerified && !file.isRaw ? storedHash(file) : await verifyHash(file);
  if (found !== sha256)
    throw new DrillError(
      `The snapshot ${source.path} was replaced while drill used it. Copy it to a name that no job writes to, and run the command again.`,
    );
}

async function readContent(
  source: SnapshotSource,
  file: SnapshotFile,
  { prefixDepth = usualPrefixDepth, visit, onRevision }: OpenOptions,
) {
  const state = readClusterState(file);
  const [newest] = revisions(file);
  const revision = revisionOf(newest, state);
  onRevision?.(revision);
  const memberNames = state.members.map(({ name }) => name);
  const keyspace = await summarize(source, file, prefixDepth, memberNames, visit);
  return { state, revision, keyspace };
}

async function summarize(
  source: SnapshotSource,
  file: SnapshotFile,
  prefixDepth: number,
  memberNames: readonly string[],
  visit: OpenOptions['visit'],
) {
  const prefixes = prefixCounter(prefixDepth);
  const kubernetes = kubernetesReader();
  const roots: Buffer[] = [];
  const leases = readLeaseIds(file);
  let orphanedKeys = 0;
  const sums = {
    keys: 0,
    keyBytes: 0,
    valueBytes: 0,
    leasedKeys: 0,
    revisions: 0,
    tombstones: 0,
  };
  const add = (stored: StoredRevision<Span>): void => {
    visit?.(revisionWithViews(stored));
    const { isTombstone, isNewest, kv } = stored;
    sums.revisions += 1;
    if (isTombstone) sums.tombstones += 1;
    else if (isNewest) {
      sums.keys += 1;
      sums.keyBytes += lengthOf(kv.key);
      sums.valueBytes += lengthOf(kv.value);
      const sizeBytes = lengthOf(kv.key) + lengthOf(kv.value);
      if (kv.lease !== 0n) sums.leasedKeys += 1;
      if (kv.lease !== 0n && !leases.has(kv.lease)) orphanedKeys += 1;
      prefixes.add(kv.key, sizeBytes);
      kubernetes.add(kv);
      const root = prefixIn(kv);
      if (root) roots.push(root);
    }
  };
  const next = revisionReader(file);
  let turnBytes = 0;
  for (let stored = next(); stored !== undefined; stored = next()) {
    add(stored);
    turnBytes += recordCostBytes + lengthOf(stored.kv.value);
    if (turnBytes < bytesPerTurn) continue;
    turnBytes = 0;
    await breathe(); // Lets other work run, such as the renewal of leases, or the checks of a restore.
  }
  const reader = roots.every(isUsualPrefix) ? kubernetes : await readerBelow(roots, source);
  const found = reader.read(memberNames);
  return {
    ...sums,
    prefixes: prefixes.counts(),
    ...(orphanedKeys > 0 && { orphanedKeys }),
    ...(found && { kubernetes: found }),
  };
}

/** Reads the file again: custom prefixes of API servers are known only after the first pass. */
async function readerBelow(roots: readonly Buffer[], source: SnapshotSource) {
  const kubernetes = kubernetesReader(roots);
  await eachKey(storedPages(source), ({ key, value }) =>
    kubernetes.add({ key: spanOf(key), value: spanOf(value) }),
  );
  return kubernetes;
}

/** A turn takes a few milliseconds, whether the values are small or large. */
const bytesPerTurn = 4 << 20;
/** A record takes as long as reading this much. */
const recordCostBytes = 1024;

/**
 * Compares the SHA-256 of the database with the one at the end, if there is one, and returns it. Throws a
 * `DrillError`.
 */
async function verifyHash(file: SnapshotFile, begun?: Hashing): Promise<string> {
  const { database, sizeBytes, isRaw, handle } = file;
  const databaseBytes = isRaw ? sizeBytes : sizeBytes - hashBytes;
  await using hashing = begun ?? startHashing(handle);
  const found = await hashing.digest(databaseBytes);
  if (found === undefined) throw changed(database.path);
  if (isRaw) return found;
  const stored = storedHash(file);
  if (stored === found) return found;
  throw new DrillError(
    `The snapshot ${database.path} is damaged: its SHA-256 is ${found}, expected ${stored}. Copy it again, or use another backup.`,
  );
}

function storedHash({ database, sizeBytes, handle }: SnapshotFile): string {
  const stored = Buffer.alloc(hashBytes);
  if (readSync(handle, stored, 0, hashBytes, sizeBytes - hashBytes) < hashBytes)
    throw changed(database.path);
  return stored.toString('hex');
}

const changed = (path: string): DrillError =>
  new DrillError(
    `The snapshot ${path} became shorter while it was read. Wait until nothing writes to it.`,
  );
