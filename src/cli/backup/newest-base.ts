import { readCatalog } from '../../backup/continuous/files/chains.ts';
import { backupsIfAny, type KeptBackup, takenMs } from '../../backup/take/backup-folder.ts';
import type { Taken } from '../../backup/take/manifest.ts';
import { openBackup } from '../../backup/take/open-backup.ts';
import { type Retention, rotate } from '../../backup/take/rotate.ts';
import { verifyBackup } from '../../backup/take/verify-backup.ts';
import { say } from '../screen.ts';
import { requireSound } from './report-and-rotate.ts';

/** The newest full backup that saved changes follow, with what `requireSound` needs. */
export async function newestBase(folder: string) {
  const base = (await readCatalog(folder)).chains.flatMap(({ bases }) => bases).at(-1);
  if (base === undefined) return undefined;
  const { orphanedKeys } = base.manifest;
  const earlier = await backupsBefore(folder, base);
  return { ...base, earlier, ...(orphanedKeys && { orphanedKeys }) };
}

export const backupsBefore = async (folder: string, { manifest }: Taken): Promise<KeptBackup[]> =>
  (await backupsIfAny(folder)).filter((each) => takenMs(each) < Date.parse(manifest.takenAt));

/** Rotates without a new full backup. Throws a `DrillError` unless the newest one is intact and has no flaw. */
export async function rotateByBase(
  folder: string,
  retention: Retention,
  warn: (message: string) => void,
): Promise<void> {
  if (retention.withinMs === undefined && retention.last === undefined) return;
  const base = await newestBase(folder);
  if (base === undefined) return;
  await using opened = await openBackup(base.path);
  const { downgradeTo } = (await verifyBackup(opened)).summary;
  requireSound({ ...base, ...(downgradeTo && { downgradeTo }) });
  const removed: string[] = [];
  try {
    await rotate(folder, base, retention, Date.now(), warn, removed);
  } finally {
    for (const path of removed) say(`removed ${path}`);
  }
}
