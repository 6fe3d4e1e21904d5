import { join } from 'node:path';
import type { Backup } from '../backup/take/take-backup.ts';
import { takeFromAny } from '../backup/take/take-from-any.ts';
import type { Duration } from '../lib/duration.ts';
import { privateFolder } from '../lib/private-folder.ts';
import type { Stage } from '../run/stage.ts';

/** Takes a verified backup under load, from the first running member with a good snapshot, into the run's folder. */
export async function saveBackup({
  cluster,
  folder,
  observe,
}: Pick<Stage, 'cluster' | 'folder' | 'observe'>): Promise<Backup> {
  const into = privateFolder(join(folder, 'backups'));
  const running = cluster.members.filter(({ state }) => state === 'running');
  const backup = await takeFromAny(
    running.map(({ client }) => client),
    { folder: into, now: () => new Date() },
    (reason) => observe('backup-refused', { reason }),
  );
  const { file, takenAt, revision, acknowledgedRevision, keys, sizeBytes, sha256, member } =
    backup.manifest;
  const data = { file, takenAt, revision, acknowledgedRevision, keys, sizeBytes, sha256 };
  observe('backup-saved', { ...data, from: member.name });
  return backup;
}

/** Takes a backup, which then gets older while clients write. */
export const backUpThenWrite = (
  stage: Stage,
  writeFor: Duration,
  title = 'Take a backup, then keep writing',
): Promise<Backup> =>
  stage.step(title, async () => {
    const saved = await saveBackup(stage);
    await stage.load.run(writeFor);
    return saved;
  });
