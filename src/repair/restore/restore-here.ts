import { join } from 'node:path';
import type { SnapshotSource } from '../../backup/packed/snapshot-source.ts';
import { removeAbandoned, withWorkFolder } from '../../backup/rescue/work-folder.ts';
import type { Tool } from '../../backup/restore/find-tool.ts';
import { type PeekedSnapshot, requireUnchanged } from '../../backup/snapshot/open-snapshot.ts';
import { thisMachine } from '../hosts/this-machine.ts';
import { runCommand } from '../step.ts';
import { type NewCluster, restoring } from './data-commands.ts';

export interface RestoreHere {
  readonly backup: SnapshotSource & Pick<PeekedSnapshot, 'sha256'>;
  readonly cluster: NewCluster;
  /** Of the member. */
  readonly name: string;
  readonly tool: Tool;
  /** Gets a private folder for the time of the restore. */
  readonly workIn: string;
  readonly signal: AbortSignal;
}

/** Restores a member with a tool of this machine, and lends its folder `member` to `use`. */
export async function withRestoredHere<T>(
  { backup, cluster, name, tool, workIn, signal }: RestoreHere,
  use: (folder: string) => Promise<T>,
): Promise<T> {
  await removeAbandoned(workIn);
  return withWorkFolder(workIn, async (work) => {
    const host = thisMachine({ name, dataDir: work }, { tool, backup, signal });
    await runCommand(restoring(host, cluster, host.backupPath, 'attempt'));
    // The tool has compared its copy with the checksum.
    await requireUnchanged(backup, { isVerified: !cluster.isRaw });
    return use(join(work, 'attempt/data/member'));
  });
}
