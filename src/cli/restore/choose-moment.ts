import { backupPath } from '../../backup/packed/snapshot-source.ts';
import { fromHere } from '../../lib/from-here.ts';
import { withoutMoment } from '../backup/moment-flags.ts';
import { namedMoment } from '../backup/name-moment.ts';
import type { RestoreFlags } from './restore-flags.ts';

/**
 * If the flags name a moment of saved changes, saves it, and returns flags that name its file instead. So every command that
 * the restore prints has the same data. `clusterIds` are those that the cluster is known to have had.
 */
export async function withMomentSaved(
  flags: RestoreFlags,
  clusterIds: readonly string[] = [],
): Promise<RestoreFlags> {
  const moment = await namedMoment(backupPath(flags.file), flags);
  if (moment === undefined) return flags;
  const { takeMoment } = await import('../backup/take-moment.ts');
  const path = await takeMoment(moment, flags, { guardedBy: clusterIds });
  return { ...withoutMoment(flags), file: fromHere(path) };
}
