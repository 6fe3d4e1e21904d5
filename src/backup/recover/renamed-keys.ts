import type { SnapshotSource } from '../packed/snapshot-source.ts';
import type { CurrentKeys } from './current-keys.ts';
import { keysIn } from './earlier-keys.ts';

/** Whether a backup lacks a key that is older than the backup, as it does if a proxy strips a namespace from the names. */
export async function lacksOlderKey(
  backup: SnapshotSource & { readonly revision: number },
  { oldest }: Pick<CurrentKeys, 'oldest'>,
): Promise<boolean> {
  if (!oldest || oldest.createRevision > backup.revision) return false;
  for await (const { key } of keysIn(backup, oldest.key)) if (key.equals(oldest.key)) return false;
  return true;
}
