import { initialCluster, type PlannedMember } from '../../backup/restore/planned-member.ts';
import { restoreArguments, type RestoreTool, restoreTool } from '../../etcd/restore-tool.ts';
import { type Folders, hasSeparateLog, ownerOf, workFolderOf } from '../data-folder.ts';
import type { DataHost } from '../hosts/data-host.ts';
import type { Command } from '../step.ts';
import { storesOf } from '../stores.ts';
import { moves, moving, requireSource } from './moves.ts';
import { type RestoreId, suffixes, tagOf } from './state.ts';

// Every restore stages and places its data with these commands, in this order: that of a drill, of a rehearsal, of
// `--member` and of `--on`. The lines run in the work folder, and `attempt` is a folder in it that the caller removes.

/** What the restore tool makes of a backup. */
export interface NewCluster {
  readonly members: readonly PlannedMember[];
  /** Unique per restore, because the ids of cluster and members depend on it. */
  readonly token: string;
  /** Added to the revision; everything below counts as compacted. */
  readonly bump?: number | undefined;
  /** The backup is a raw copy of a database. */
  readonly isRaw?: boolean | undefined;
  /** Of the tool. */
  readonly version: string;
  /** Default: the usual one of that version. */
  readonly program?: RestoreTool['program'];
}

/** Runs the restore tool, which finds the backup at `backupPath`. */
export function restoring(
  host: DataHost,
  { members, token, bump, isRaw, version, program }: NewCluster,
  backupPath: string,
  attempt: string,
): Command {
  const { name } = host.member;
  return host.tool([
    program ?? restoreTool(version, {}).program,
    ...restoreArguments({
      snapshot: backupPath,
      name,
      peerUrls: members.find((member) => member.name === name)?.peerUrls ?? [],
      cluster: initialCluster(members),
      token,
      dataDir: `${workFolderOf(host.member)}/${attempt}/data`,
      walDir: undefined,
      bump: bump || undefined,
      isRaw,
    }),
  ]);
}

/** Makes the result of the tool the staged data. A folder gets its tag only once its files are on the disk. */
export function keeping(member: Folders, restore: RestoreId, attempt: string): string[] {
  const made = `${attempt}/data/member`;
  const { staged } = suffixes(restore);
  const folders = storesOf(member).map((store) => store.folder(staged));
  const [log] = folders;
  const movingLog = [`mkdir -m 700 ${log}`, `mv ${made}/wal/* ${log}`, `rmdir ${made}/wal`];
  return [
    `rm -rf ${folders.join(' ')}`,
    `chown -R ${ownerOf(member)} ${made}`,
    ...(hasSeparateLog(member) ? movingLog : []),
    `mv -T ${made} member.${staged}`,
    // Not the whole disk, which may be busy with copies of the backup.
    `sync member.${staged}/*/* ${folders.map((folder) => `${folder}/* ${folder}`).join(' ')}`,
    `for folder in ${folders.join(' ')}; do`,
    `  touch "$folder/${tagOf(restore)}"`,
    `  chown ${ownerOf(member)} "$folder/${tagOf(restore)}"`,
    'done',
    `sync ${folders.join(' ')} ${folders.map((folder) => `${folder}/..`).join(' ')}`,
  ];
}

/** Moves the data of a stopped member aside, and its staged data into that place. */
export const swapping = (member: Folders, restore: RestoreId): string[] => [
  ...requireSource(moves.place, member, restore),
  ...moving(moves.place, member, restore),
];

/** The end of a restore that keeps no state, and so is neither resumed nor undone. */
export const untagging = (member: Folders, restore: RestoreId): string =>
  `rm ${storesOf(member)
    .map((store) => `${store.folder()}/${tagOf(restore)}`)
    .join(' ')}`;
