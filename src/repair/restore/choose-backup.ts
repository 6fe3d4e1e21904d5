import { basename } from 'node:path';
import { backupsIfAny, type KeptBackup } from '../../backup/take/backup-folder.ts';
import { type BackupDoubt, chooseNewest } from '../../backup/take/choose-newest.ts';
import { readManifest } from '../../backup/take/manifest.ts';
import { newerWithoutManifest } from '../../backup/take/newest-backup.ts';
import { advice } from '../../lib/advice.ts';
import { DrillError, isSystemError } from '../../lib/errors.ts';
import { amount } from '../../lib/format.ts';

export interface Choice {
  readonly path: string;
  /** Runs what reads the backup. A `DrillError` then also names the backup before it. */
  read<T>(work: () => Promise<T>): Promise<T>;
}

export const namedBackup = (path: string): Choice => ({ path, read: (work) => work() });

interface ChoiceOptions {
  readonly nowMs?: number;
  /** For a command that changes nothing: it takes a backup with far fewer keys than before, and warns. */
  readonly warn?: (message: string) => void;
}

/**
 * The newest backup of a folder. In doubt, it throws a `DrillError` that also names an earlier one. `clusterIds` are those
 * that the cluster is known to have had.
 */
export async function chooseBackup(
  folder: string,
  clusterIds: readonly string[],
  { nowMs = Date.now(), warn }: ChoiceOptions = {},
): Promise<Choice> {
  const backups = await backupsIfAny(folder);
  const findUnknown = (good?: KeptBackup) => newerWithoutManifest([folder], backups, good);
  const { newest, before, doubts } = await chooseNewest(
    { backups, clusterIds, findUnknown },
    nowMs,
  );
  for (const doubt of doubts) {
    if (doubt.code === 'no-manifest') await requireReadableManifest(doubt.path);
    const text = describe(folder, whyInDoubt(doubt), 'earlier' in doubt ? doubt.earlier : newest);
    if (warn && doubt.code === 'fewer-keys') warn(text);
    else throw new DrillError(`${text} ${nameFile}`);
  }
  if (newest === undefined)
    throw new DrillError(
      `${folder} contains no backup that drill took. Subfolders are not searched. Name another folder, or a file.`,
    );
  const { path } = newest;
  return {
    path,
    async read(work) {
      try {
        return await work();
      } catch (error) {
        if (!(error instanceof DrillError) || isSystemError(error)) throw error;
        const why = `${basename(path)}, cannot be restored. ${error.message}`;
        throw new DrillError(`${describe(folder, why, before)} ${nameFile}`);
      }
    },
  };
}

/** A manifest that this user may not read can still be valid. */
async function requireReadableManifest(backup: string): Promise<void> {
  await readManifest(backup).catch((error: unknown) => {
    if (isSystemError(error)) throw error;
  });
}

const nameFile = 'Name the file that you want instead of the folder.';

const describe = (folder: string, why: string, earlier: KeptBackup | undefined): string =>
  earlier === undefined
    ? `The newest backup in ${folder}, ${why}`
    : `The newest backup in ${folder}, ${why} An earlier one is ${basename(earlier.path)}, with ${amount(earlier.manifest.keys, 'key')}.`;

/** Begins with the name of the file that is in doubt. */
function whyInDoubt(doubt: BackupDoubt): string {
  if (doubt.code === 'no-manifest')
    return `${basename(doubt.path)}, has no valid manifest, so its age and its cluster are unknown.`;
  const { path, manifest } = doubt.backup;
  const name = basename(path);
  switch (doubt.code) {
    case 'incomplete':
      return `${name}, is missing or has another size than its manifest says.`;
    case 'future':
      return `${name}, was taken in the future, according to this clock.`;
    case 'not-whole':
      return `${name}, may lack data: ${advice`backup verify ${path}`} says why.`;
    case 'other-cluster':
      return `${name}, is of the cluster ${manifest.clusterId}, not of ${doubt.expected}.`;
    case 'fewer-keys':
      return `${name}, has only ${amount(manifest.keys, 'key')}.`;
    case 'went-back':
      return `${name}, is at revision ${manifest.revision}, but the cluster had reached ${doubt.earlier.manifest.revision} before, so it has lost data.`;
  }
}
