import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { DrillError, explained } from '../../lib/errors.ts';
import { amount, count } from '../../lib/format.ts';
import { rotateChanges } from '../continuous/files/rotate-changes.ts';
import { NoRoomToUnpack, unpack } from '../packed/unpack.ts';
import { openSnapshot } from '../snapshot/open-snapshot.ts';
import { backupsIn, type KeptBackup, packedCopyOf, takenMs } from './backup-folder.ts';
import { lineageOf, looksRestoredInPlace } from './lineage.ts';
import { isPointInTime, isWhole, manifestPath, type Taken } from './manifest.ts';
import { hasSameOrigin } from './same-origin.ts';

/** A backup is removed if neither rule keeps it; without any rule, none is removed. */
export interface Retention {
  readonly withinMs?: number;
  /** Number of newest backups to keep. */
  readonly last?: number;
}

/**
 * Returns the backups of a cluster that no rule keeps. Never the one just taken, because only that one is known to
 * be intact, and never those of the future: their age is unknown. A survivor may lack writes, so
 * the newest backup from before it stays, too, like those of survivors with newer data.
 */
export function expired(
  backups: readonly KeptBackup[],
  taken: Taken,
  retention: Retention,
  nowMs: number,
): KeptBackup[] {
  const { withinMs, last } = retention;
  if (withinMs === undefined && last === undefined) return [];
  // A survivor takes no place of another backup, but it may have writes that no other one has.
  const newest = earlier(backups, taken, nowMs)
    .filter(({ isComplete }) => isComplete)
    .slice(0, last ?? 0);
  const kept = [taken, ...newest, ...counted(backups, taken, retention, nowMs)].map(
    ({ path }) => path,
  );
  return earlier(backups, taken, nowMs).filter(
    (backup) =>
      !kept.includes(backup.path) && (withinMs === undefined || nowMs - takenMs(backup) > withinMs),
  );
}

/** The backups that stay whatever their age, newest first. */
const counted = (
  backups: readonly KeptBackup[],
  taken: Taken,
  { last = 0 }: Retention,
  nowMs: number,
): KeptBackup[] =>
  earlier(backups, taken, nowMs)
    .filter(({ isComplete, manifest }) => isComplete && isWhole(manifest))
    .slice(0, Math.max(last, taken.manifest.survivor ? 1 : 0));

/** The backups of the cluster up to `taken`, newest first. A point in time takes no place of one, and stays. */
const earlier = (backups: readonly KeptBackup[], taken: Taken, nowMs: number): KeptBackup[] =>
  backups
    .filter(({ manifest }) => !isPointInTime(manifest))
    // A cluster that lost its data and began anew may have the same id: then older backups are all that is left.
    .filter(
      ({ manifest }) =>
        manifest.revision <= taken.manifest.revision ||
        (taken.manifest.survivor === true && !manifest.survivor),
    )
    .filter((backup) => takenMs(backup) <= nowMs)
    .toSorted((a, b) => takenMs(b) - takenMs(a));

/**
 * Removes expired backups with their manifests and changes, unless a kept moment needs them. Leaves files without a manifest of drill alone, and backups that may be
 * of another cluster with the same id: `warn` gets a message about those. Adds each file to `removed` at once,
 * because a later one may fail.
 */
export async function rotate(
  folder: string,
  taken: Taken,
  retention: Retention,
  nowMs: number,
  warn: (message: string) => void,
  removed: string[] = [],
): Promise<string[]> {
  if (retention.withinMs === undefined && retention.last === undefined) return [];
  const remove = async (): Promise<string[]> => {
    const own = await ownBackups(folder, taken, retention, nowMs, warn);
    const due = await replaced(own, taken, retention, nowMs, warn);
    const all = earlier(own, taken, nowMs);
    const damaged = due.length === 0 ? [] : await damagedFull(all, taken, warn);
    const isIntact = (backup: KeptBackup): boolean => !damaged.includes(backup);
    const old = withoutLastFull(due.filter(isIntact), all.filter(isIntact), warn);
    const sinceMs = keptSinceMs(own, taken, retention, nowMs);
    for (const backup of await rotateChanges(folder, old, { sinceMs, nowMs }, removed))
      removed.push(await removeBackup(backup));
    return removed;
  };
  return explained(
    remove,
    (reason) =>
      `The new backup ${taken.path} is complete, but older ones could not be removed: ${reason}. Remove them by hand, and let this user write to ${folder}, or the disk will fill up.`,
  );
}

/** From when on the rules keep every moment of the saved changes. */
function keptSinceMs(...request: Parameters<typeof expired>): number {
  const [, , { withinMs = 0 }, nowMs] = request;
  return Math.min(nowMs - withinMs, ...counted(...request).map(takenMs));
}

/** The backups of the cluster of `taken`, also from before a restore. Its files must show that, not only its id. */
async function ownBackups(
  folder: string,
  taken: Taken,
  retention: Retention,
  nowMs: number,
  warn: (message: string) => void,
): Promise<KeptBackup[]> {
  const all = await backupsIn(folder);
  const lineage = await lineageOf(all, taken.manifest.clusterId, looksRestoredInPlace);
  const backups = all.filter(({ manifest }) => lineage.includes(manifest.clusterId));
  const others: KeptBackup[] = [];
  const own = (): KeptBackup[] => backups.filter((backup) => !others.includes(backup));
  const unread = new Set(backups.filter(({ path }) => path !== taken.path && existsSync(path)));
  // Unpacking all would load the disk, so a packed backup is read only once a removal depends on it.
  const next = (): KeptBackup | undefined =>
    [
      ...backups.filter((backup) => !isPacked(backup)),
      ...decisive(own(), taken, retention, nowMs),
    ].find((backup) => unread.has(backup));
  for (let backup = next(); backup !== undefined; backup = next()) {
    unread.delete(backup);
    // A file of another size may have been compressed or encrypted.
    if (!(backup.isComplete && (await hasSameOrigin(backup, taken)))) others.push(backup);
  }
  if (others[0])
    warn(
      `Warning: kept ${amount(others.length, 'backup')} with an id of this cluster but other data or addresses, such as ${others[0].path}. Check whether it is damaged, and give each cluster its own folder. After a restore, first look for writes that it undid: \`drill recover --prefix '' --from FILE\`. If this cluster has lost its data or changed its addresses, remove its old backups by hand.`,
    );
  return own();
}

const isPacked = ({ path, manifest }: KeptBackup): boolean => basename(path) !== manifest.file;

/** The expired backups, and the oldest one that is counted in their place. */
function decisive(...request: Parameters<typeof expired>): KeptBackup[] {
  const old = expired(...request);
  return old.length === 0 ? [] : [...old, ...counted(...request).slice(-1)];
}

/** Returns the path of what was there: somebody may have moved the file, or another job may rotate the same folder. */
async function removeBackup({ path, manifest }: KeptBackup): Promise<string> {
  const isThere = existsSync(path);
  await rm(path, { force: true });
  // A packed copy beside it keeps the manifest until it expires, too.
  if (packedCopyOf(join(dirname(path), manifest.file)) === undefined)
    await rm(manifestPath(path), { force: true });
  return isThere ? path : manifestPath(path);
}

/** The expired backups, once the oldest one that is counted in their place is intact. Reading all would load the disk. */
async function replaced(
  backups: readonly KeptBackup[],
  taken: Taken,
  retention: Retention,
  nowMs: number,
  warn: (message: string) => void,
): Promise<KeptBackup[]> {
  const old = expired(backups, taken, retention, nowMs);
  const oldest = counted(backups, taken, retention, nowMs).at(-1);
  if (old.length === 0 || oldest === undefined || oldest.path === taken.path) return old;
  if (await opens(oldest, warn)) return old;
  const others = backups.filter((backup) => backup !== oldest);
  return await replaced(others, taken, retention, nowMs, warn);
}

async function opens({ path }: KeptBackup, warn: (message: string) => void): Promise<boolean> {
  try {
    await using source = await unpack(path);
    await openSnapshot(source);
    return true;
  } catch (error) {
    if (error instanceof NoRoomToUnpack || !(error instanceof DrillError)) throw error;
    warn(`Warning: an older backup does not count as kept. ${error.message}`);
    return false;
  }
}

/** If the number of keys drops by more than this factor, clients may have deleted them by mistake. */
const emptiedFactor = 10;

/** The damaged ones among the `backups`, newest first, that have far more keys than each newer one that is intact. */
async function damagedFull(
  backups: readonly KeptBackup[],
  taken: Taken,
  warn: (message: string) => void,
): Promise<KeptBackup[]> {
  const damaged = [];
  let most = taken.manifest.keys;
  for (const backup of backups) {
    if (!backup.isComplete || backup.manifest.keys <= emptiedFactor * most) continue;
    if (await opens(backup, warn)) most = backup.manifest.keys;
    else damaged.push(backup);
  }
  return damaged;
}

/** Spares those of the `old` backups, newest first, that have far more keys than each of the cluster's `backups` that stays. */
function withoutLastFull(
  old: readonly KeptBackup[],
  backups: readonly KeptBackup[],
  warn: (message: string) => void,
): readonly KeptBackup[] {
  const staying = backups.filter((backup) => backup.isComplete && !old.includes(backup));
  let most = Math.max(0, ...staying.map(({ manifest }) => manifest.keys));
  return old.filter(({ path, isComplete, manifest: { keys } }) => {
    if (!isComplete || keys <= emptiedFactor * most) return true;
    warn(
      `Warning: kept ${path}, which has ${amount(keys, 'key')}: the newer backups have at most ${count(most)}. If the keys were deleted by mistake, write them back with \`drill recover --from\`. Otherwise remove this backup and its manifest.`,
    );
    most = keys;
    return false;
  });
}
