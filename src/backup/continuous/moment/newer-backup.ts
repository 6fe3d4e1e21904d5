import { statSync } from 'node:fs';
import { takenMs } from '../../take/backup-folder.ts';
import { isPointInTime } from '../../take/manifest.ts';
import { newerWithoutManifest } from '../../take/newest-backup.ts';
import type { Catalog } from '../files/chains.ts';
import type { Position } from '../files/header.ts';
import { endOf } from '../files/read-changes.ts';

/** A backup from after the end of the saved changes, as when the follower was stopped or `rescue` has saved one since. */
export async function newerBackup({
  folder,
  chains,
  backups,
}: Catalog): Promise<{ readonly path: string; readonly end: Position } | undefined> {
  const chain = chains.at(-1);
  if (chain === undefined) return undefined;
  const { end } = endOf(chain);
  const followed = new Set(chains.flatMap(({ bases }) => bases.map(({ path }) => path)));
  const newer = backups.find(
    (each) =>
      !followed.has(each.path) && !isPointInTime(each.manifest) && takenMs(each) > end.seenMs,
  );
  if (newer) return { path: newer.path, end };
  const unknown = await newerWithoutManifest([folder], backups, chain.bases.at(-1));
  return unknown && statSync(unknown).mtimeMs > end.seenMs ? { path: unknown, end } : undefined;
}
