import { posix } from 'node:path';
import type { Readable } from 'node:stream';
import type Docker from 'dockerode';
import { extract } from 'tar-stream';
import { isGone } from '../../docker/docker-errors.ts';
import type { Engine } from '../../docker/engine.ts';
import { isAfterStart } from '../../diagnosis/edited.ts';
import { messageOf } from '../../lib/errors.ts';
import { dataFolderOf, type EtcdInvocation, logFolderOf } from '../../etcd/settings.ts';
import { deletedFiles, otherFolder } from './limits.ts';
import { hasShell } from './read-process.ts';

const listsWithinMs = 5000;

export const lostMount = 'a file or folder that the container mounts is gone on the host';

/**
 * The engine mounts everything anew to read a file, as it does to start the container. If a source is gone, it finds
 * nothing at all, or makes a folder in the place of a file.
 */
export const hasLostMount = async (container: Docker.Container, error: unknown): Promise<boolean> =>
  isGone(error)
    ? container.infoArchive({ path: '/' }).then(() => false, isGone)
    : /\bmount.*not a directory/.test(messageOf(error));

/**
 * Without a shell, the engine still tells whether the next start finds a database and a log. It does not see `/dev`, and
 * after any other error than a missing path, the files count as unseen.
 */
export async function whyMissing(
  engine: Engine,
  info: Docker.ContainerInspectInfo,
  invocation: EtcdInvocation,
): Promise<string | undefined> {
  const { Id, State, Path, Config } = info;
  const container = engine.docker.getContainer(Id);
  // Another program, or a script called `etcd`, may name another folder.
  if (State.Status !== 'running' || posix.basename(Path) !== 'etcd' || (await hasShell(container)))
    return undefined;
  const whyLacks = async (given: string, lacks: (path: string) => Promise<boolean>) => {
    const path = posix.resolve('/', Config.WorkingDir, given);
    try {
      if (path.startsWith('/dev/') || !(await lacks(path))) return undefined;
    } catch (error) {
      if (await hasLostMount(container, error)) return `${lostMount}. Put it back`;
      if (!isGone(error)) return undefined;
    }
    return whyElsewhere(info, invocation);
  };
  const member = `${dataFolderOf(invocation)}/member`;
  return (
    (await whyLacks(`${member}/snap/db`, (path) =>
      container.infoArchive({ path }).then(() => false),
    )) ?? whyLacks(logFolderOf(invocation), (path) => lacksLog(container, path))
  );
}

/** Why the files of a member are not where its settings lead. */
export const whyElsewhere = (
  { State }: Docker.ContainerInspectInfo,
  { fileChangedAtMs }: EtcdInvocation,
): string =>
  isAfterStart(fileChangedAtMs, Date.parse(State.StartedAt)) ? otherFolder : deletedFiles;

/** The engine lists a folder only as an archive. This reads it up to the name of the first log file. */
async function lacksLog(container: Docker.Container, folder: string): Promise<boolean> {
  const asked = { path: `${folder}/.`, abortSignal: AbortSignal.timeout(listsWithinMs) };
  const archive = (await container.getArchive(asked)) as Readable;
  const entries = extract();
  archive.on('error', (error) => entries.destroy(error)).pipe(entries);
  try {
    for await (const entry of entries) {
      if (entry.header.name.endsWith('.wal') && entry.header.type !== 'directory') return false;
      entry.resume();
    }
    return true;
  } finally {
    archive.destroy();
  }
}
