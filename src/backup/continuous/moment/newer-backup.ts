import { statSync } from 'node:fs';
import { type KeptBackup, takenMs } from '../../take/backup-folder.ts';
import { isPointInTime, isWhole } from '../../take/manifest.ts';
import { newerWithoutManifest } from '../../take/newest-backup.ts';
import type { Catalog } from '../files/chains.ts';
import type { Position } from '../files/header.ts';
import { endOf } from '../files/read-changes.ts';

/** A backup from after the end of the saved changes, as when the follower was stopped or `rescue` has saved one since. */
export async function newerBackup(
  catalog: Catalog,
): Promise<{ readonly path: string; readonly end: Position } | undefined> {
  const { folder, chains, backups } = catalog;
  const chain = chains.at(-1);
  if (chain === undefined) return undefined;
  const { end } = endOf(chain);
  // `rescue` and `--from-survivor` give old data the date of today.
  const hasAll = ({ manifest }: KeptBackup): boolean =>
    manifest.clusterId !== chain.files[0].header.clusterId ||
    manifest.revision > end.revision ||
    (manifest.revision === end.revision && isWhole(manifest) && !manifest.rescued);
  const newer = takenAfter(catalog, end).findLast(hasAll);
  if (newer) return { path: newer.path, end };
  const unknown = await newerWithoutManifest([folder], backups, chain.bases.at(-1));
  return unknown && statSync(unknown).mtimeMs > end.seenMs ? { path: unknown, end } : undefined;
}

/** The backups with a later date that no changes follow, oldest first. */
export function takenAfter({ chains, backups }: Catalog, { seenMs }: Position): KeptBackup[] {
  const followed = new Set(chains.flatMap(({ bases }) => bases.map(({ path }) => path)));
  return backups
    .filter(({ path, manifest }) => !followed.has(path) && !isPointInTime(manifest))
    .filter((each) => takenMs(each) > seenMs)
    .toSorted((a, b) => takenMs(a) - takenMs(b));
}
