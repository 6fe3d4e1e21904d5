import { rm } from 'node:fs/promises';
import { backupsIfAny, type KeptBackup } from '../../take/backup-folder.ts';
import { readCatalog } from './chains.ts';
import { momentsIn } from './change-file.ts';
import { endOf } from './read-changes.ts';
import { removable } from './retention.ts';

/** A restore that was interrupted goes on with its saved moment. */
const momentsStayMs = 7 * 86_400_000;

/**
 * Removes the changes that no moment since `sinceMs` needs, and adds their paths to `removed`. Returns the backups that may
 * then go, too: most of `due`, and old results of replays.
 */
export async function rotateChanges(
  folder: string,
  due: readonly KeptBackup[],
  { sinceMs, nowMs }: { readonly sinceMs: number; readonly nowMs: number },
  removed: string[],
): Promise<readonly KeptBackup[]> {
  const { chains, newestName } = await readCatalog(folder);
  if (newestName === undefined) return due;
  const dated = chains.map((chain) => ({ ...chain, endMs: endOf(chain).end.seenMs }));
  const { backups, files } = removable(dated, due, sinceMs);
  // A follower may have the newest file open, however long ago it last wrote to it.
  for (const { path } of files.filter(({ name }) => name !== newestName)) {
    await rm(path, { force: true });
    removed.push(path);
  }
  const savedBeforeMs = Math.min(sinceMs, nowMs - momentsStayMs);
  const moments = (await backupsIfAny(momentsIn(folder))).filter(
    ({ manifest }) => manifest.replayed && Date.parse(manifest.verifiedAt) < savedBeforeMs,
  );
  return [...backups, ...moments];
}
