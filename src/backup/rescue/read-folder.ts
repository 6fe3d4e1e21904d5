import { accessSync, constants, existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { DrillError, explained } from '../../lib/errors.ts';
import type { Folder } from './evidence.ts';
import { readDatabase } from './read-database.ts';
import { logFilesIn } from './wal/log-files.ts';
import { readLog } from './wal/read-log.ts';
import { decodeSnapFile } from './wal/snap-file.ts';

/** Where the files of a member are on this machine. */
export interface Source {
  readonly name: string;
  /** Its data folder, the folder `member` in it, or the folder around it. */
  readonly dataFolder: string;
  /** Its `--wal-dir`, if it has one. */
  readonly logFolder?: string | undefined;
  /** What could not be copied, such as `the database of m1`. A warning has said why. */
  readonly unread?: string;
}

/** Reads the database before the log, which is never behind it. Changes nothing. */
export function readFolder(source: Source, signal?: AbortSignal): Promise<Folder> {
  const { name, dataFolder, logFolder } = source;
  const read = async (): Promise<Folder> => {
    const member = memberFolderIn(dataFolder);
    const snapFolder = join(member, 'snap');
    const parts = readdirSync(member);
    const snapNames = parts.includes('snap') ? readdirSync(snapFolder) : [];
    const database = snapNames.includes('db') && (await readDatabase(name, join(snapFolder, 'db')));
    const snapshots = snapNames
      .filter((file) => file.endsWith('.snap'))
      .flatMap((file) => decodeSnapFile(readFileSync(join(snapFolder, file))) ?? []);
    const hasLog = logFolder !== undefined || parts.includes('wal');
    const files = hasLog ? await logFilesIn(logFolder ?? join(member, 'wal')) : [];
    const log = files.length > 0 && (await readLog(files, signal));
    return {
      name,
      snapFiles: snapshots.map(({ index }) => index),
      ...(database && { database }),
      ...(log && { log: { ...log, snapshots: [...log.snapshots, ...snapshots] } }),
    };
  };
  return explained(
    read,
    (reason) =>
      `Cannot read the files of ${name}: ${reason}. Name a data folder of etcd on this machine that this user may read. If its disk is failing, first copy that with \`ddrescue\`.`,
  );
}

/** An empty folder is a lost disk. One with several members is a mistake. */
function memberFolderIn(folder: string): string {
  const names = readdirSync(folder);
  if (names.includes('member')) return join(folder, 'member');
  if (names.includes('snap') || names.includes('wal')) return folder;
  const inner = names.filter((name) => name !== 'lost+found').map((name) => join(folder, name));
  const [only, second] = inner.map((path) => join(path, 'member')).filter(existsSync);
  if (only === undefined) {
    // A folder that this user may not enter could contain the member, so it must fail.
    for (const path of inner) if (statSync(path).isDirectory()) accessSync(path, constants.X_OK);
    return folder;
  }
  if (second === undefined) return only;
  throw new DrillError(
    `${folder} contains several members, such as ${only} and ${second}. Name the folder of each.`,
  );
}
