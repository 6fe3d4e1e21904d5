import { appendFile, rename } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Tool } from '../../backup/restore/find-tool.ts';
import { restoredRevision } from '../../backup/restore/restored-revision.ts';
import { openSnapshot, type SnapshotSummary } from '../../backup/snapshot/open-snapshot.ts';
import { preparedMember } from '../../backup/snapshot/prepared.ts';
import { DrillError, isSystemError, messageOf } from '../../lib/errors.ts';
import { amount } from '../../lib/format.ts';
import { withRestoredHere } from './restore-here.ts';

export interface Preparation {
  /** The file to write. */
  readonly to: string;
  readonly tool: Tool;
  readonly bump: number;
  readonly signal: AbortSignal;
}

/**
 * Writes a snapshot with the keys of a backup, whose revision is already raised and marked compacted: the database of a
 * restored member, with its checksum. Returns that revision. The file gets its name only once it is verified.
 */
export async function prepareSnapshot(
  backup: SnapshotSummary,
  { to, tool, bump, signal }: Preparation,
): Promise<number> {
  const revision = restoredRevision(backup, bump);
  const { isRaw } = backup;
  const { name } = preparedMember;
  const cluster = { members: [preparedMember], token: name, bump, isRaw, version: tool.version };
  const save = async (folder: string): Promise<void> => {
    const database = join(folder, 'snap/db');
    const made = await openSnapshot(database, { skipHashCheck: true });
    if (made.keys !== backup.keys || made.compactRevision !== revision)
      throw new DrillError(
        `${tool.program} ${tool.version} wrote ${amount(made.keys, 'key')} compacted at revision ${made.compactRevision}, expected ${amount(backup.keys, 'key')} at ${revision}. Name another tool with \`--etcdutl\`.`,
      );
    await appendFile(database, Buffer.from(made.sha256, 'hex'), { flush: true });
    signal.throwIfAborted();
    await rename(database, to);
  };
  await withRestoredHere({ backup, cluster, name, tool, workIn: dirname(to), signal }, save).catch(
    (error: unknown) => {
      if (error instanceof DrillError || !isSystemError(error)) throw error;
      throw new DrillError(
        `Cannot write ${to}: ${messageOf(error)}. Name a file in a folder that this user may write to, with room for the backup.`,
        undefined,
        error,
      );
    },
  );
  return revision;
}
