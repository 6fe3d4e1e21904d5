import { backupsIfAny, type KeptBackup } from '../backup/take/backup-folder.ts';
import { type BackupDoubt, chooseNewest } from '../backup/take/choose-newest.ts';
import {
  type Identity,
  newerWithoutManifest,
  newestBackup,
  newestOf,
  withSafeTargets,
  withSubfolders,
} from '../backup/take/newest-backup.ts';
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
  const own = await newestOf(backups, cluster, Date.now());
  // A day that starts its own cluster may rehearse the backups of any other one.
  const isAnyMeant = isOwn && own === undefined;
  const ofCluster = backups.filter(({ manifest }) => manifest.clusterId === cluster.clusterId);
  // If the newest one is of another cluster with this id, no older one counts either.
  const meant = own ? ofCluster : ofCluster.filter((each) => !newestBackup([each], Date.now()));
  const { newest, doubts } = await chooseNewest(
    {
      backups: isAnyMeant ? backups : meant,
      clusterIds: [],
      findUnknown: (good) => newerWithoutManifest(folders, all, good),
    },
    Date.now(),
  );
  for (const doubt of doubts) refuseUnusable(doubt);
  if (newest !== undefined) return newest;
  throw new DrillError(
    `There is no complete backup of this cluster in ${folder}. Take one with \`drill backup\`, or let an earlier stage do it.`,
    exitCode.violated,
  );
}

/** A rehearsal changes nothing, so it does not matter how the newest backup compares with earlier ones. */
function refuseUnusable(doubt: BackupDoubt): void {
  if ('earlier' in doubt) return;
  if (doubt.code === 'no-manifest')
    throw new DrillError(
      `${doubt.path} has no valid manifest, and may be the newest backup of this cluster. Take a new one with \`drill backup\`, or move this file away. \`drill rehearse\` also tries files without a manifest.`,
      exitCode.inconclusive,
    );
  const { path, manifest } = doubt.backup;
  const { survivor, lostKeys, orphanedKeys, takenAt } = manifest;
  if (doubt.code === 'incomplete')
    throw new DrillError(
      `The backup ${path} is incomplete or missing, and no newer one is complete. Take a new one.`,
      exitCode.violated,
    );
  const newest = `The newest backup, ${path},`;
  if (lostKeys ?? orphanedKeys)
    throw new DrillError(
      `${newest} ${lostKeys ? `lacks ${amount(lostKeys, 'key')}` : 'lacks the lease of a key'}. \`drill diagnose --backup DIR\` says what to do.`,
      exitCode.violated,
    );
  const origin = survivor ? 'is of a survivor' : 'was rescued';
  throw new DrillError(
    doubt.code === 'future'
      ? `${newest} has a time that lies in the future (${takenAt}). Correct the clock, or move this file away.`
      : `${newest} ${origin} and may lack writes. Take a new one.`,
    exitCode.inconclusive,
  );
}

const isNewer = (one: KeptBackup, other: KeptBackup): boolean =>
  Date.parse(one.manifest.takenAt) > Date.parse(other.manifest.takenAt);

type ByFolder = readonly (readonly KeptBackup[])[];

/** A day that starts its own cluster may rehearse any backup, so the named folder tells which cluster is meant. */
async function likeFirstFolder(byFolder: ByFolder, cluster: Identity): Promise<KeptBackup[]> {
  const [first = [], ...below] = byFolder;
  const newest = (await newestOf(first, cluster, Date.now())) ?? newestBackup(first, Date.now());
  const id = (newest ?? first[0])?.manifest.clusterId;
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
