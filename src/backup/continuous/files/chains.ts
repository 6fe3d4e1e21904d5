import { backupsIfAny, type KeptBackup } from '../../take/backup-folder.ts';
import { type ChangeFile, listChanges, type UnreadableFile } from './change-file.ts';
import type { GapReason } from './header.ts';

/** Files that continue each other, and so have every revision from the first to the last. */
export interface Chain {
  readonly files: Files;
  /** The full backups that a replay can begin with, oldest first. */
  readonly bases: readonly Base[];
  /** Why it does not continue the chain before it. */
  readonly gap: GapReason | 'missing-files';
}

export type Files = readonly [LinkedFile, ...LinkedFile[]];

export interface LinkedFile extends ChangeFile {
  /** The revision at which the next file goes on. Whatever this one has beyond it does not count. */
  readonly last?: number;
}

export interface Base extends KeptBackup {
  /** The index of the first file that names it. */
  readonly since: number;
}

/** What a folder of backups contains, by manifests and headers. */
export interface Catalog {
  readonly folder: string;
  /** Oldest first. */
  readonly chains: readonly Chain[];
  readonly backups: readonly KeptBackup[];
  readonly unreadable: readonly UnreadableFile[];
  /** The name of the newest file of changes, readable or not. */
  readonly newestName: string | undefined;
}

export async function readCatalog(folder: string): Promise<Catalog> {
  // In this order, a follower that runs has saved every backup that a header names.
  const listed = listChanges(folder);
  const backups = listed.length === 0 ? [] : await backupsIfAny(folder);
  const files = listed.filter((file) => 'header' in file);
  const unreadable = listed.filter((file) => 'problem' in file);
  const newestName = listed.at(-1)?.name;
  return { folder, chains: chainsOf(files, backups), backups, unreadable, newestName };
}

/** Links files, which come oldest first, by their headers. */
export function chainsOf(files: readonly ChangeFile[], backups: readonly KeptBackup[]): Chain[] {
  const byLastName = new Map<string | undefined, [ChangeFile, ...ChangeFile[]]>();
  for (const file of files) {
    const earlier = byLastName.get(file.header.previous);
    earlier?.push(file);
    byLastName.delete(file.header.previous);
    byLastName.set(file.name, earlier ?? [file]);
  }
  return Array.from(byLastName.values(), (linked) => {
    const withLast = (file: ChangeFile, at: number): LinkedFile => {
      const next = linked[at + 1];
      return next ? { ...file, last: next.header.revision } : file;
    };
    const [first, ...later] = linked;
    return {
      files: [withLast(first, 0), ...later.map((file, at) => withLast(file, at + 1))],
      bases: basesOf(linked, backups).filter(
        ({ manifest }) => manifest.revision >= first.header.revision,
      ),
      gap: first.header.reason ?? 'missing-files',
    };
  });
}

const basesOf = (files: readonly ChangeFile[], backups: readonly KeptBackup[]): Base[] =>
  files.flatMap(({ header: { backup: named } }, since) => {
    if (files[since - 1]?.header.backup.file === named.file) return [];
    const found = backups.find(
      ({ manifest }) => manifest.file === named.file && manifest.sha256 === named.sha256,
    );
    return found?.isComplete ? [{ ...found, since }] : [];
  });

export const lastFileOf = ({ files }: Chain): LinkedFile => files.at(-1) ?? files[0];

/** The files that have the revisions after this one. */
export function filesAfter({ files }: Chain, revision: number): Files {
  const first = files.findLastIndex(({ header }) => header.revision <= revision);
  return first <= 0 ? files : [files[first] ?? files[0], ...files.slice(first + 1)];
}

/** The full backups from which a replay reaches this revision, newest first. */
export const basesFor = ({ bases }: Chain, revision: number): Base[] =>
  bases.filter(({ manifest }) => manifest.revision <= revision).toReversed();
