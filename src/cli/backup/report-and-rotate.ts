import type { KeptBackup } from '../../backup/take/backup-folder.ts';
import { lastAhead } from '../../backup/take/newest-backup.ts';
import type { Backup } from '../../backup/take/take-backup.ts';
import { restoreAgain } from '../../etcd/stale-entries.ts';
import { DrillError, exitCode } from '../../lib/errors.ts';
import { amount } from '../../lib/format.ts';
import { listed } from '../../lib/listed.ts';
import { backupLine, comparisonLines } from './backup-lines.ts';
import { flawsOf } from './flaws.ts';

interface Reported extends Backup {
  readonly rejected?: readonly string[];
  /** The backups that the folder had before. */
  readonly earlier?: readonly KeptBackup[];
}

/** What `drill backup --json` prints. */
interface BackupJson {
  /** The new backup. */
  readonly path: string;
  /** Its [manifest](#manifest-of-a-backup). */
  readonly manifest: Backup['manifest'];
  /** The members whose data is the `same` as the backup's, is `different`, or was `notCompared` (each with the reason). `neverCompared` names what drill compares with no member. */
  readonly comparison?: Backup['comparison'];
  /** The version to which a downgrade is enabled, if one is. */
  readonly downgradeTo?: string | undefined;
  /** As in the manifest. */
  readonly staleMembers?: number | undefined;
  /** As in the manifest. */
  readonly orphanedKeys?: number | undefined;
  /** The members whose snapshots were rejected before this one was taken. */
  readonly rejected?: readonly string[];
  /** The older backups that `--keep` and `--keep-last` removed. */
  readonly removed: readonly string[];
}

type Judged = Pick<Reported, 'manifest' | 'earlier' | 'downgradeTo' | 'orphanedKeys'>;

/** Prints the new backup even if removing old ones fails. JSON is one document, with what was removed. */
export async function reportAndRotate(
  backup: Reported,
  json: boolean,
  rotate: (removed: string[]) => Promise<unknown>,
  print: (text: string) => void,
): Promise<void> {
  const { path, manifest, comparison, downgradeTo, orphanedKeys, rejected = [] } = backup;
  const { staleMembers } = manifest;
  if (!json)
    print(
      [
        `saved ${path}`,
        `  ${backupLine(manifest)}`,
        ...comparisonLines(comparison),
        ...(staleMembers ? [staleLine(staleMembers)] : []),
      ].join('\n'),
    );
  const removed: string[] = [];
  try {
    requireSound(backup);
    await rotate(removed);
  } finally {
    const result: BackupJson = {
      path,
      manifest,
      comparison,
      downgradeTo,
      staleMembers,
      orphanedKeys,
      ...(rejected.length > 0 && { rejected }),
      removed,
    };
    if (json) print(JSON.stringify(result, null, 2));
    else for (const name of removed) print(`removed ${name}`);
  }
}

const staleLine = (count: number): string =>
  `  WARNING: the database has ${amount(count, 'member')} that the cluster does not list. Unless that was a removal just now, etcd 3.7 counts such members for the quorum after a restart. ${restoreAgain}.`;

/** Older backups stay, because one of them may be the last good copy. */
export function requireSound(backup: Judged): void {
  const flaws = [...wentBack(backup), ...flawsOf(backup, backup.manifest)];
  if (flaws.length > 0)
    throw new DrillError([nothingRemoved, ...flaws].join('\n  '), exitCode.violated);
  const { silentMembers, revision } = backup.manifest;
  if (silentMembers)
    throw new DrillError(
      `${nothingRemoved}\n  Before you restore it, check the disks of ${listed(silentMembers)}: \`drill rescue\` reads the data folders of all members, and saves what they have beyond revision ${revision}. If those disks are lost, restore this backup.`,
      exitCode.inconclusive,
    );
}

/** A survivor may only lag. */
function wentBack({ manifest, earlier = [] }: Judged): string[] {
  const ahead = lastAhead(earlier, manifest, Date.now());
  if (ahead === undefined || manifest.survivor) return [];
  return [
    `The cluster is at revision ${manifest.revision}, but was at ${ahead.manifest.revision} in ${ahead.path}. If the cluster lost its data, restore that backup. If it was restored or rebuilt on purpose, or is a different cluster with the same id, back it up to a separate folder.`,
  ];
}

const nothingRemoved = 'The backup was saved, but it needs attention. No older backup was removed.';
