import type { Backup } from '../../backup/take/take-backup.ts';
import { restoreAgain } from '../../etcd/stale-entries.ts';
import { DrillError, exitCode } from '../../lib/errors.ts';
import { amount } from '../../lib/format.ts';
import { lacksKeys } from '../../report/lacks-keys.ts';
import {
  backupLine,
  comparisonLines,
  downgradeLines,
  orphanLines,
  rejectedLine,
} from './backup-lines.ts';

/** Prints the new backup even if removing old ones fails. JSON is one document, with what was removed. */
export async function reportAndRotate(
  {
    path,
    manifest,
    comparison,
    downgradeTo,
    orphanedKeys,
    rejected = [],
  }: Backup & { readonly rejected?: readonly string[] },
  json: boolean,
  rotate: (removed: string[]) => Promise<unknown>,
  print: (text: string) => void,
): Promise<void> {
  const { staleMembers, lostKeys } = manifest;
  if (!json)
    print(
      [
        `saved ${path}`,
        `  ${backupLine(manifest)}`,
        ...comparisonLines(comparison),
        ...rejected.map(rejectedLine),
        ...downgradeLines(downgradeTo),
        ...orphanLines(orphanedKeys),
        ...(staleMembers ? [staleLine(staleMembers)] : []),
      ].join('\n'),
    );
  const removed: string[] = [];
  try {
    if (lostKeys) throw incomplete(lostKeys);
    if (orphanedKeys) throw withoutLeases();
    await rotate(removed);
  } finally {
    if (json)
      print(
        JSON.stringify(
          {
            path,
            manifest,
            comparison,
            downgradeTo,
            staleMembers,
            orphanedKeys,
            ...(rejected.length > 0 && { rejected }),
            removed,
          },
          null,
          2,
        ),
      );
    else for (const name of removed) print(`removed ${name}`);
  }
}

const staleLine = (count: number): string =>
  `  WARNING: the database has ${amount(count, 'member')} that the cluster does not list. Unless that was a removal just now, etcd 3.7 counts such members for the quorum after a restart. ${restoreAgain}.`;

/** The file is kept, because etcd has nothing better to give. */
const incomplete = (lostKeys: number): DrillError =>
  new DrillError(
    `The new backup ${lacksKeys(lostKeys)}, so no older backup was removed. A compaction can lose keys that one transaction deleted and rewrote (https://github.com/etcd-io/etcd/issues/22376), and a read of such a key ends the member. Copy the older backups to another folder. Then restart the members one by one, and write the keys again; an older backup has their earlier values, for \`drill recover --from\`.`,
    exitCode.violated,
  );

const withoutLeases = (): DrillError =>
  new DrillError(
    'The new backup lacks the lease of a key, so no older backup was removed. Name other members in `--endpoints`. If their snapshots lack the lease, too, find the key with `etcdctl get -w json` and `etcdctl lease list`, and delete it.',
    exitCode.violated,
  );
