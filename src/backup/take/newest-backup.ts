import { statSync } from 'node:fs';
import { access, constants, open, readdir, stat } from 'node:fs/promises';
import { basename, join } from 'node:path';
import type { EtcdTarget } from '../../etcd/client.ts';
import { DrillError } from '../../lib/errors.ts';
import { NoRoomToUnpack } from '../packed/unpack.ts';
import { beginsLikeMeta } from '../snapshot/bolt/meta.ts';
import { openSnapshot } from '../snapshot/open-snapshot.ts';
import { isPrepared } from '../snapshot/prepared.ts';
import { type KeptBackup, takenMs } from './backup-folder.ts';
import { isWhole, type Manifest } from './manifest.ts';
import { hasOtherHistory } from './other-history.ts';
import { requireIntact } from './verify-backup.ts';

/**
 * The newest backup of a cluster that lacks nothing; without `clusterId`, of any cluster. One that is dated in the future
 * was taken with a wrong clock, so its age is unknown.
 */
export const newestBackup = (
  backups: readonly KeptBackup[],
  nowMs: number,
  clusterId?: string,
): KeptBackup | undefined =>
  backups
    .filter(({ isComplete, manifest }) => isComplete && isWhole(manifest))
    .filter((backup) => takenMs(backup) <= nowMs)
    .filter(({ manifest }) => clusterId === undefined || manifest.clusterId === clusterId)
    .toSorted((a, b) => takenMs(b) - takenMs(a))[0];

/**
 * The newest backup of the same cluster with a higher revision. Members that start on empty disks have the old id, and a
 * backup job goes on saving them.
 */
export const lastAhead = (
  backups: readonly KeptBackup[],
  { clusterId, revision }: Pick<Manifest, 'clusterId' | 'revision'>,
  nowMs: number,
): KeptBackup | undefined =>
  newestBackup(
    backups.filter(({ manifest }) => manifest.revision > revision),
    nowMs,
    clusterId,
  );

/** A backup may be newer than what members said before it. */
const identifiedWithinMs = 60_000;

/**
 * Whether a cluster at this revision began anew since the backup, or is another one: clusters that begin with the same
 * flags have the same id.
 */
export const isOfAnother = ({ manifest }: KeptBackup, revision: number, nowMs: number): boolean =>
  manifest.revision > revision && nowMs - Date.parse(manifest.takenAt) > identifiedWithinMs;

/** A cluster when it was asked. */
export interface Identity {
  readonly clusterId: string;
  readonly revision: number;
  readonly askedMs: number;
  /** Members whose data can be compared with a backup. */
  readonly targets: readonly EtcdTarget[];
}

/** What tells which backups are of a cluster; without members, none is. */
export const identityOf = (
  members: readonly {
    readonly status: { readonly clusterId: string; readonly revision: number };
    readonly target: EtcdTarget;
  }[],
): Identity => ({
  clusterId: members[0]?.status.clusterId ?? '',
  revision: Math.max(0, ...members.map(({ status }) => status.revision)),
  askedMs: Date.now(),
  targets: members.map(({ target }) => target),
});

/** The newest complete backup of a cluster. If it began anew since, older ones are not of it either. */
export async function newestOf(
  backups: readonly KeptBackup[],
  cluster: Identity,
  nowMs = cluster.askedMs,
): Promise<KeptBackup | undefined> {
  const newest = newestBackup(backups, nowMs, cluster.clusterId);
  if (newest === undefined) return undefined;
  return (await whyForeign(newest, cluster)) === undefined ? newest : undefined;
}

/** What shows that a backup with the id of a cluster is of another one, or from before a restore. */
export async function whyForeign(
  backup: KeptBackup,
  { revision, askedMs, targets }: Identity,
): Promise<'higher-revision' | 'other-data' | undefined> {
  if (isOfAnother(backup, revision, askedMs)) return 'higher-revision';
  return (await hasOtherHistory(backup, targets)) ? 'other-data' : undefined;
}

/** The same without damaged files. One that this user may not read counts by its manifest. */
export async function newestIntactOf(
  backups: readonly KeptBackup[],
  cluster: Identity,
): Promise<KeptBackup | undefined> {
  const newest = await newestOf(backups, cluster);
  if (newest === undefined) return undefined;
  try {
    if (await isReadable(newest.path)) await requireIntact(newest.path);
    return newest;
  } catch (error) {
    // Like one that drill may not read, it counts by its manifest.
    if (error instanceof NoRoomToUnpack) return newest;
    if (!(error instanceof DrillError)) throw error;
    return await newestIntactOf(
      backups.filter((each) => each !== newest),
      cluster,
    );
  }
}

/** What the newest backup of a cluster found in its database, by its manifest. */
export function newestFinds(backups: readonly KeptBackup[], cluster: Omit<Identity, 'targets'>) {
  const { clusterId, revision, askedMs } = cluster;
  const [newest] = backups
    .filter(
      ({ manifest }) => manifest.clusterId === clusterId && !manifest.survivor && !manifest.rescued,
    )
    .filter((backup) => takenMs(backup) <= askedMs)
    .toSorted((a, b) => takenMs(b) - takenMs(a));
  if (newest === undefined || isOfAnother(newest, revision, askedMs)) return undefined;
  const { takenAt, lostKeys, orphanedKeys, staleMembers } = newest.manifest;
  return { takenAt, lostKeys, orphanedKeys, staleMembers };
}

/** Older backups still have the keys that a cluster has lost, and reading one of those would end the member. */
export const withSafeTargets = (backups: readonly KeptBackup[], cluster: Identity): Identity =>
  newestFinds(backups, cluster)?.lostKeys ? { ...cluster, targets: [] } : cluster;

/**
 * A folder and its subfolders: some tools make one for each snapshot. An unreadable subfolder is skipped unless its name
 * suggests backups.
 */
export async function withSubfolders(folder: string): Promise<string[]> {
  const inner = (await pathsIn(folder)).map(async (path) => {
    if (!(await stat(path).catch(() => undefined))?.isDirectory()) return [];
    return backupName.test(basename(path)) || (await isReadable(path)) ? [path] : [];
  });
  return [folder, ...(await Promise.all(inner)).flat()];
}

export const isReadable = (path: string): Promise<boolean> =>
  access(path, constants.R_OK).then(
    () => true,
    () => false,
  );

/** A snapshot that has no valid manifest, and may be newer than `newest`. A copy of `newest` and a prepared file do not count. */
export async function newerWithoutManifest(
  folders: readonly string[],
  backups: readonly KeptBackup[],
  newest: KeptBackup | undefined,
): Promise<string | undefined> {
  for (const path of (await Promise.all(folders.map(pathsIn))).flat()) {
    const isOther =
      backups.every((backup) => backup.path !== path) &&
      (await stat(path).catch(() => undefined))?.isFile();
    if (!isOther || !(await mayBeSnapshot(path))) continue;
    if ((await mayBeNewer(path, newest)) && !isPrepared(path)) return path;
  }
  return undefined;
}

/** Empty for a missing or unreadable folder, which `backupsIfAny` tells apart. */
const pathsIn = async (folder: string): Promise<string[]> =>
  (await readdir(folder).catch(() => [])).map((name) => join(folder, name));

const packed =
  /(?:\.(?:tar|t?(?:gz|bz2?|xz|zst)|zstd|lz[4o]?|lzma|br|Z|zip|7z|rar|gpg|pgp|age|enc|aes))+$/;
const backupName = /etcd|snap|backup|\.db|^\d/i;
/** k3s and RKE2 name theirs after the node and the time. */
const usualName =
  /\.(?:db|snap|snapshot)$|^etcd-snapshot-[\w-]+$|^(?:etcd-snapshot|on-demand)-.*-\d+$/;

/** A packed, empty or unreadable file is judged by its name alone. A `.part` file is still being written. */
async function mayBeSnapshot(path: string): Promise<boolean> {
  const name = basename(path);
  if (usualName.test(name.replace(packed, ''))) return true;
  if (packed.test(name)) return backupName.test(name) && !/\.log\b/.test(name);
  await using file = path.endsWith('.part') ? undefined : await open(path).catch(() => undefined);
  return file !== undefined && beginsLikeMeta((await file.read()).buffer);
}

async function mayBeNewer(path: string, newest: KeptBackup | undefined): Promise<boolean> {
  if (newest === undefined) return true;
  // The names that drill gives begin with the time.
  const plain = path.replace(packed, '');
  if (/^etcd-\w+-r\d+\.db$/.test(basename(plain))) return basename(plain) > basename(newest.path);
  const file = statSync(path);
  if (file.mtimeMs <= statSync(newest.path).mtimeMs) return false;
  if (file.size !== newest.manifest.sizeBytes) return true;
  const copy = await openSnapshot(path).catch(() => undefined);
  return copy?.sha256 !== newest.manifest.sha256;
}

/** drill breaks no external cluster whose newest backup is older. */
export const oldestBackupMs = 86_400_000;
