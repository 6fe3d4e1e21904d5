import { mkdir } from 'node:fs/promises';
import { join, posix } from 'node:path';
import type Docker from 'dockerode';
import { docker, isGone } from '../../docker/docker-errors.ts';
import type { Engine } from '../../docker/engine.ts';
import { saveFiles } from '../../docker/folder-tar.ts';
import type { Source } from './read-folder.ts';

/** Where a member has its files, as its etcd sees them. */
export interface Folders {
  readonly name: string;
  readonly dataFolder: string;
  readonly logFolder: string;
  /** Leaves out the folder of the database. */
  readonly onlyLog?: boolean;
}

/** Copies the files of a member out of its container, which may be stopped, into the new folder `to`. */
export const copyContainer = (
  engine: Engine,
  container: string,
  folders: Folders,
  to: string,
): Promise<Source> =>
  docker(engine, `copy the files of ${container}`, async () => {
    const found = engine.docker.getContainer(container);
    await found.inspect(); // Docker says the same about a missing container and a missing folder.
    return copyMember(folders, to, (path) => archiveOf(found, path));
  });

const archiveOf = (container: Docker.Container, path: string) =>
  container.getArchive({ path: `${path}/.` }).catch((error: unknown) => {
    if (isGone(error)) return undefined;
    throw error;
  });

/** The database comes first, so that the log of a running member is not behind it. `tarOf` finds none for a lost folder. */
export async function copyMember(
  { name, dataFolder, logFolder, onlyLog }: Folders,
  to: string,
  tarOf: (folder: string) => Promise<NodeJS.ReadableStream | undefined>,
): Promise<Source> {
  await mkdir(to, { recursive: true, mode: 0o700 });
  const parts = { snap: posix.join(dataFolder, 'member/snap'), wal: logFolder };
  for (const [part, folder] of Object.entries(parts)) {
    const tar = onlyLog && part === 'snap' ? undefined : await tarOf(folder);
    if (tar === undefined) continue;
    await saveFiles(tar, (path) => {
      const [, file] = /^(?:\.\/)?(db|[\da-f-]+\.(?:snap|wal))$/.exec(path) ?? [];
      return file && join(to, part, file);
    });
  }
  return { name, dataFolder: to };
}
