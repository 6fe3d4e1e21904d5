import { existsSync, statSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { codeOf, DrillError, type ExitCode, messageOf } from '../../lib/errors.ts';
import { packers } from '../packed/packers.ts';
import { type Manifest, readManifest, type Taken } from './manifest.ts';

export interface KeptBackup extends Taken {
  /** The file exists, and has the size in the manifest. */
  readonly isComplete: boolean;
}

/** A backup that was packed since counts as complete, because only reading all of it would tell. */
export const backupsIn = async (folder: string): Promise<KeptBackup[]> =>
  (await plainBackupsIn(folder)).map((backup) => {
    const path = existsSync(backup.path) ? undefined : packedCopyOf(backup.path);
    return path === undefined ? backup : { ...backup, path, isComplete: true };
  });

export const packedCopyOf = (path: string): string | undefined =>
  packers.map(({ suffix }) => `${path}${suffix}`).find((each) => existsSync(each));

async function plainBackupsIn(folder: string): Promise<KeptBackup[]> {
  const names = await readdir(folder);
  const manifests = names.filter((name) => /^etcd-\w+-r\d+\.db\.json$/.test(name));
  const read = manifests.map(async (name): Promise<KeptBackup[]> => {
    const file = name.replace(/\.json$/, '');
    const path = join(folder, file);
    const manifest = await manifestOrNone(path);
    if (manifest?.file !== file) return [];
    const size = statSync(path, { throwIfNoEntry: false })?.size;
    return [{ path, manifest, isComplete: size === manifest.sizeBytes }];
  });
  return (await Promise.all(read)).flat();
}

/** None if there is no such folder. One that cannot be read may have some, so that is an error with this exit code. */
export const backupsIfAny = (folder: string, code?: ExitCode): Promise<KeptBackup[]> =>
  backupsIn(folder).catch((error: unknown) => {
    if (codeOf(error) === 'ENOENT') return [];
    throw new DrillError(
      `Cannot read the backups in ${folder}: ${messageOf(error)}. Check the path and its permissions.`,
      code,
      error,
    );
  });

/** A file that is not a manifest is not drill's, so rotation ignores it. */
async function manifestOrNone(path: string): Promise<Manifest | undefined> {
  try {
    return await readManifest(path);
  } catch (error) {
    if (error instanceof DrillError) return undefined;
    throw error;
  }
}

export const takenMs = ({ manifest }: KeptBackup): number => Date.parse(manifest.takenAt);
