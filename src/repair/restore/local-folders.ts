import { existsSync, readdirSync, statSync } from 'node:fs';
import { chown, readdir, rm, rmdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { LocalMember } from '../../backup/restore/planned-member.ts';
import { quoted } from '../../lib/advice.ts';
import { DrillError, explained } from '../../lib/errors.ts';
import { makeFolder, privateFolder } from '../../lib/private-folder.ts';
import { tryLock } from '../../lib/try-lock.ts';
import { isRoot } from '../hosts/this-machine.ts';
import { type RestoreId, suffixes } from './state.ts';

/** Subfolder for the lock, and for what the tool writes. */
export const unfinished = '.drill-restoring';
const lockFile = 'lock';
/** Always the same, so that a restore knows what a killed one has left. */
export const byHand: RestoreId = { id: 'by-hand' };
const staged = `member.${suffixes(byHand).staged}`;
const aside = `member.${suffixes(byHand).old}`;
/** Entries that may be in an empty data directory. */
const harmless = new Set([unfinished, staged, aside, 'lost+found', '.gitignore']);

interface Folder {
  readonly owner: string;
  readonly what: 'data directory' | 'WAL directory';
  readonly path: string;
}

/** Throws a `DrillError` if a folder is not empty, because a restore never overwrites files, or if it belongs to another user. */
export function refuseOccupied(members: readonly LocalMember[]): void {
  for (const { owner, what, path } of members.flatMap(foldersOf)) {
    refuseForeign({ owner, what, path });
    const found = filesIn({ owner, what, path });
    if (found.length > 0)
      throw new DrillError(
        `The ${what} ${path} of ${owner} is not empty (it has ${found[0]}), and a restore never overwrites files: stop its etcd and move them away (\`${moveAway(path, found)}\`), or name another.`,
      );
  }
}

/** The folder itself stays, with its owner: it is often the mount point of a disk. */
function moveAway(path: string, entries: readonly string[]): string {
  let old = `${path}.old`;
  for (let number = 2; existsSync(old); number += 1) old = `${path}.old${number}`;
  const hidden = entries.filter((entry) => entry.startsWith('.'));
  const sources = [
    ...(hidden.length < entries.length ? [`${quoted(path)}/*`] : []),
    ...hidden.map((entry) => quoted(join(path, entry))),
  ];
  return `mkdir ${quoted(old)} && mv ${sources.join(' ')} ${quoted(old)}`;
}

/**
 * Creates and locks the folders, which must be empty. A new one belongs to the owner of the one above. Disposal removes all
 * that was not put in place, so that the folders of a failed restore are as they were.
 */
export async function claimFolders(members: readonly LocalMember[]): Promise<AsyncDisposable> {
  await using cleanup = new AsyncDisposableStack();
  for (const folder of members.flatMap(foldersOf)) {
    await inFolder(folder, (path) => makeOwned(path, cleanup));
    await inFolder(folder, () => lockFolder(folder, cleanup));
  }
  refuseOccupied(members);
  return cleanup.move();
}

/** New parents get the usual mode, because the user of etcd has to pass through them. */
async function makeOwned(path: string, cleanup: AsyncDisposableStack, mode = 0o700): Promise<void> {
  if (existsSync(path)) return;
  await makeOwned(dirname(path), cleanup, 0o755);
  cleanup.defer(() => removeIfEmpty(path));
  const { uid, gid } = statSync(dirname(path));
  if (makeFolder(path, mode) && isRoot()) await chown(path, uid, gid);
}

async function removeIfEmpty(path: string): Promise<void> {
  if (existsSync(path) && readdirSync(path).length === 0) await rmdir(path);
}

/** Keeps other restores out of a folder, and removes what a killed one has left. */
async function lockFolder(
  { owner, what, path }: Folder,
  cleanup: AsyncDisposableStack,
): Promise<void> {
  const subfolder = privateFolder(join(path, unfinished));
  const lock = cleanup.use(tryLock(join(subfolder, lockFile)));
  if (lock === undefined)
    throw new DrillError(
      `Another restore is writing to the ${what} ${path} of ${owner}. Wait until it has ended, or stop it and run the command again.`,
    );
  cleanup.defer(() => removePatiently(subfolder));
  cleanup.defer(() => removePatiently(join(path, staged)));
  cleanup.defer(() => removeIfEmpty(join(path, aside)));
  await removePatiently(join(path, staged));
  for (const entry of await readdir(subfolder))
    if (entry !== lockFile && entry !== '.gitignore') await removePatiently(join(subfolder, entry));
}

/** An interrupted tool may still be writing. */
const removePatiently = (path: string): Promise<void> =>
  rm(path, { recursive: true, force: true, maxRetries: 5 });

/** Throws a `DrillError` if a claimed folder is not empty any more. */
export function refuseStarted(members: readonly LocalMember[]): void {
  for (const { owner, what, path } of members.flatMap(foldersOf)) {
    const found = filesIn({ owner, what, path });
    if (found.length > 0)
      throw new DrillError(
        `Files appeared in the ${what} ${path} of ${owner} during the restore: its etcd was probably started, and serves no keys. Nothing was put in place. Stop it so that it stays down, move the files away (\`${moveAway(path, found)}\`), and run the command again.`,
      );
  }
}

function foldersOf({ name: owner, walDir, dataDir }: LocalMember): Folder[] {
  const log = { owner, what: 'WAL directory', path: walDir ?? '' } as const;
  const data = { owner, what: 'data directory', path: dataDir } as const;
  return walDir === undefined ? [data] : [log, data];
}

const inFolder = <T>(
  { owner, what, path }: Folder,
  act: (path: string) => Promise<T>,
): Promise<T> =>
  explained(
    () => act(path),
    (reason) =>
      `The ${what} ${path} of ${owner} cannot be made: ${reason}. Name one that this user may write to.`,
  );

const filesIn = (folder: Folder): string[] =>
  entriesOf(folder).filter((entry) => !harmless.has(entry));

const entriesOf = ({ owner, what, path }: Folder): string[] =>
  explained(
    () => (statSync(path, { throwIfNoEntry: false }) === undefined ? [] : readdirSync(path)),
    (reason) =>
      `The ${what} ${path} of ${owner} cannot be read: ${reason}. Name an empty folder that this user may write to, or one that is not there yet.`,
  );

export const ownerOf = (path: string): number => statSync(path).uid;

/** etcd could not read the files of another user. */
function refuseForeign({ owner, what, path }: Folder): void {
  const user = process.geteuid?.();
  const folder = statSync(path, { throwIfNoEntry: false });
  if (isRoot() || user === undefined || folder === undefined || folder.uid === user) return;
  throw new DrillError(
    `The ${what} ${path} of ${owner} belongs to user ${folder.uid}, and only root can create files for another user: run the command as root, or as that user.`,
  );
}
