import { basename } from 'node:path';
import { isPointInTime, isWhole } from '../../backup/take/manifest.ts';
import { lastAhead, newerWithoutManifest, newestBackup } from '../../backup/take/newest-backup.ts';
import { openBackup } from '../../backup/take/open-backup.ts';
import { backupsIfAny, type KeptBackup, takenMs } from '../../backup/take/rotate.ts';
import { type VerifiedBackup, verifyBackup } from '../../backup/take/verify-backup.ts';
import { advice } from '../../lib/advice.ts';
import { DrillError } from '../../lib/errors.ts';
import { amount } from '../../lib/format.ts';

/** With fewer keys than this share of the backup before, somebody may have deleted them by mistake. */
const leastShare = 0.5;

export interface Choice {
  readonly path: string;
  /** Keeps the backup open until `opened` is disposed. Throws a `DrillError` that also names the backup before it. */
  verify(opened: AsyncDisposableStack): Promise<VerifiedBackup>;
}

/**
 * The newest backup of a folder. drill never takes an older one by itself: in doubt, it throws a `DrillError` that names
 * both. `clusterIds` are those that the cluster is known to have had.
 */
export async function chooseBackup(
  folder: string,
  clusterIds: readonly string[],
  nowMs = Date.now(),
): Promise<Choice> {
  const backups = await backupsIfAny(folder);
  const newest = newestBackup(backups, nowMs);
  const doubt = await newerInDoubt(folder, backups, newest, nowMs);
  if (doubt) throw inDoubt(folder, doubt, newest);
  if (newest === undefined)
    throw new DrillError(
      `${folder} has no backup of \`drill backup\`; subfolders are not searched. Name another folder, or a file.`,
    );
  const older = backups.filter((each) => each !== newest);
  const before = newestBackup(older, nowMs);
  const { clusterId, keys, revision } = newest.manifest;
  const name = basename(newest.path);
  const expected = clusterIds[0] ?? before?.manifest.clusterId ?? clusterId;
  if (![expected, ...clusterIds].includes(clusterId))
    throw inDoubt(
      folder,
      `${name}, is of the cluster ${clusterId}, not of ${expected}.`,
      newestBackup(older, nowMs, expected) ?? before,
    );
  if (before && keys < leastShare * before.manifest.keys)
    throw inDoubt(folder, `${name}, has only ${amount(keys, 'key')}.`, before);
  const ahead = lastAhead(older, newest.manifest, nowMs);
  if (ahead)
    throw inDoubt(
      folder,
      `${name}, is at revision ${revision}, but the cluster had reached ${ahead.manifest.revision} before, so it has lost data.`,
      ahead,
    );
  return {
    path: newest.path,
    async verify(opened) {
      try {
        return await verifyBackup(opened.use(await openBackup(newest.path)));
      } catch (error) {
        if (!(error instanceof DrillError)) throw error;
        throw inDoubt(folder, `${name}, cannot be restored. ${error.message}`, before);
      }
    },
  };
}

/** What speaks against a file that is newer than the newest good backup. */
async function newerInDoubt(
  folder: string,
  backups: readonly KeptBackup[],
  good: KeptBackup | undefined,
  nowMs: number,
): Promise<string | undefined> {
  const newer = backups
    .filter(({ manifest }) => !isPointInTime(manifest))
    .filter((each) => good === undefined || takenMs(each) > takenMs(good))
    .toSorted((a, b) => takenMs(b) - takenMs(a));
  for (const backup of newer) {
    const name = basename(backup.path);
    if (!backup.isComplete)
      return `${name}, is missing or has another size than its manifest says.`;
    if (takenMs(backup) > nowMs)
      return `${name}, was taken in the future, according to this clock.`;
    if (!isWhole(backup.manifest))
      return `${name}, may lack data: ${advice`backup verify ${backup.path}`} says why.`;
  }
  const unknown = await newerWithoutManifest([folder], backups, good);
  return (
    unknown &&
    `${basename(unknown)}, has no valid manifest, so its age and its cluster are unknown.`
  );
}

const inDoubt = (folder: string, doubt: string, other: KeptBackup | undefined): DrillError =>
  new DrillError(
    [
      `The newest backup in ${folder}, ${doubt}`,
      ...(other
        ? [`An earlier one is ${basename(other.path)}, with ${amount(other.manifest.keys, 'key')}.`]
        : []),
      'Name the file that you want instead of the folder.',
    ].join(' '),
  );
