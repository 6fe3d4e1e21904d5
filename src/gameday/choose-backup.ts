import { isWhole } from '../backup/take/manifest.ts';
import {
  type Identity,
  newerWithoutManifest,
  newestBackup,
  newestOf,
  withSafeTargets,
  withSubfolders,
} from '../backup/take/newest-backup.ts';
import { backupsIfAny, type KeptBackup } from '../backup/take/rotate.ts';
import { DrillError, exitCode } from '../lib/errors.ts';
import { amount } from '../lib/format.ts';

/** The newest backup of the cluster in a folder. Throws if it is unusable, because an older one says nothing about it. */
export async function requireNewest(
  folder: string,
  identity: Identity,
  isOwn: boolean,
): Promise<KeptBackup> {
  const folders = await withSubfolders(folder);
  const byFolder = await Promise.all(
    folders.map((each) => backupsIfAny(each, exitCode.inconclusive)),
  );
  const all = byFolder.flat();
  const cluster = byFolder.reduce((safe, each) => withSafeTargets(each, safe), identity);
  const backups = await (isOwn ? likeFirstFolder : withoutTwins)(byFolder, cluster);
  const found = await backupToRehearse(backups, cluster, isOwn);
  if (found === undefined) {
    await refuseUnknown(folders, all);
    const meant = backups.filter(
      ({ manifest }) => isOwn || manifest.clusterId === cluster.clusterId,
    );
    const damaged = meant.find(({ isComplete }) => !isComplete);
    if (!damaged) refuseUnfit(meant.find(isUnfit));
    throw new DrillError(
      damaged
        ? `The backup ${damaged.path} is incomplete or missing, and no complete one in ${folder} can stand in for it. Take a new one.`
        : `There is no complete backup of this cluster in ${folder}. Take one with \`drill backup\`, or let an earlier stage do it.`,
      exitCode.violated,
    );
  }
  const { clusterId } = found.manifest;
  const newer = backups.filter(
    (each) =>
      isNewer(each, found) &&
      // Any cluster may be meant if it is not that of the day, and a restore changes the id.
      (each.manifest.clusterId === clusterId || clusterId !== cluster.clusterId),
  );
  const damaged = newer.find(({ isComplete }) => !isComplete);
  if (damaged)
    throw new DrillError(
      `The backup ${damaged.path} is incomplete or missing, and no newer one is complete. Take a new one.`,
      exitCode.violated,
    );
  refuseUnfit(newer[0]);
  await refuseUnknown(folders, all, found);
  return found;
}

const isUnfit = ({ manifest }: KeptBackup): boolean =>
  !isWhole(manifest) || Date.parse(manifest.takenAt) > Date.now();

function refuseUnfit(unfit: KeptBackup | undefined): void {
  if (unfit === undefined) return;
  const { survivor, lostKeys, orphanedKeys, takenAt } = unfit.manifest;
  const newest = `The newest backup, ${unfit.path},`;
  if (lostKeys ?? orphanedKeys)
    throw new DrillError(
      `${newest} ${lostKeys ? `lacks ${amount(lostKeys, 'key')}` : 'lacks the lease of a key'}. \`drill diagnose --backup DIR\` says what to do.`,
      exitCode.violated,
    );
  throw new DrillError(
    `${newest} ${survivor ? 'is of a survivor and may lack writes. Take a new one' : `has a time that lies in the future (${takenAt}). Correct the clock, or move this file away`}.`,
    exitCode.inconclusive,
  );
}

const isNewer = (one: KeptBackup, other: KeptBackup): boolean =>
  Date.parse(one.manifest.takenAt) > Date.parse(other.manifest.takenAt);

type ByFolder = readonly (readonly KeptBackup[])[];

/** A day that starts its own cluster may rehearse any backup, so the named folder tells which cluster is meant. */
async function likeFirstFolder(byFolder: ByFolder, cluster: Identity): Promise<KeptBackup[]> {
  const [first = [], ...below] = byFolder;
  const id = ((await backupToRehearse(first, cluster, true)) ?? first[0])?.manifest.clusterId;
  const isMeant = ({ manifest }: KeptBackup) => id === undefined || manifest.clusterId === id;
  return [...first, ...below.flat().filter(isMeant)];
}

/**
 * Leaves out the subfolder of the newest backup as long as that is of another cluster with the same id. It may also be
 * from before a restore, so only a backup in the named folder shows that older ones are meant.
 */
async function withoutTwins(byFolder: ByFolder, cluster: Identity): Promise<KeptBackup[]> {
  const [first = []] = byFolder;
  const all = byFolder.flat();
  const newest = newestBackup(all, Date.now(), cluster.clusterId);
  if (newest === undefined || (await newestOf([newest], cluster, Date.now()))) return all;
  const others = byFolder.filter((backups) => !backups.includes(newest));
  const own = await newestOf(first, cluster, Date.now());
  const after = (backup: KeptBackup, backups: readonly KeptBackup[]) =>
    backups.filter(
      (each) => each.manifest.clusterId === cluster.clusterId && isNewer(each, backup),
    );
  const besideNewest = byFolder.find((backups) => backups.includes(newest)) ?? [];
  if (own && (await areOfOthers(after(own, besideNewest), cluster)))
    return withoutTwins(others, cluster);
  if (after(newest, first).some(({ isComplete }) => !isComplete)) return all;
  if (newestBackup(others.flat(), Date.now(), cluster.clusterId) === undefined) return all;
  throw new DrillError(
    `The newest backup with the id of this cluster, ${newest.path}, is of another one or from before a restore. Name the folder of this cluster, or take a new backup.`,
    exitCode.inconclusive,
  );
}

/** Nobody can tell whose a damaged backup is. */
async function areOfOthers(backups: readonly KeptBackup[], cluster: Identity): Promise<boolean> {
  for (const each of backups)
    if (!each.isComplete || (await newestOf([each], cluster, Date.now()))) return false;
  return true;
}

async function refuseUnknown(
  folders: readonly string[],
  backups: readonly KeptBackup[],
  newest?: KeptBackup,
): Promise<void> {
  const unknown = await newerWithoutManifest(folders, backups, newest);
  if (unknown !== undefined)
    throw new DrillError(
      `${unknown} has no valid manifest, and may be the newest backup of this cluster. Take a new one with \`drill backup\`, or move this file away. \`drill rehearse\` also tries files without a manifest.`,
      exitCode.inconclusive,
    );
}

/**
 * The newest complete backup of the cluster. On a day that starts its own cluster, teams also rehearse the backups of
 * other ones.
 */
export const backupToRehearse = async (
  backups: readonly KeptBackup[],
  cluster: Identity,
  isOwn: boolean,
  nowMs = Date.now(),
): Promise<KeptBackup | undefined> =>
  (await newestOf(backups, cluster, nowMs)) ?? (isOwn ? newestBackup(backups, nowMs) : undefined);
