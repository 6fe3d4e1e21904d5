import { usualBump } from '../../etcd/restore-tool.ts';
import { type KeptBackup, takenMs } from './backup-folder.ts';
import type { Manifest } from './manifest.ts';
import { hasSameOrigin } from './same-origin.ts';

/**
 * The ids that a cluster has had, as far as these backups show. A restore gives a cluster a new id, and it continues the
 * one whose backup it was restored from. Reads files only if the backups have several ids.
 */
export async function lineageOf(
  backups: readonly KeptBackup[],
  clusterId: string,
): Promise<string[]> {
  const oldestFirst = backups
    .filter(({ isComplete }) => isComplete)
    .toSorted((a, b) => takenMs(a) - takenMs(b));
  const lines: KeptBackup[][] = [];
  for (const own of Map.groupBy(oldestFirst, idOf).values()) {
    const line = own[0] && (await continuedBy(own[0], lines));
    if (line) line.push(...own);
    else lines.push(own);
  }
  const found = lines.map((line) => line.map(idOf)).find((ids) => ids.includes(clusterId));
  return [...new Set([clusterId, ...(found ?? [])])];
}

const idOf = ({ manifest }: KeptBackup): string => manifest.clusterId;

/** The line with the backup from which the cluster of `first` was restored. */
async function continuedBy(
  first: KeptBackup,
  lines: readonly KeptBackup[][],
): Promise<KeptBackup[] | undefined> {
  // A cluster that is still backed up afterwards was cloned, not replaced.
  const ended = lines.filter((line) => line.every((each) => takenMs(each) < takenMs(first)));
  for (const line of ended.toReversed())
    for (const older of line.toReversed())
      if (looksRestored(first.manifest, older.manifest) && (await hasSameOrigin(older, first)))
        return line;
  return undefined;
}

/** A restore keeps the revisions of the keys. It raises that of the cluster, or else at least keeps the addresses. */
function looksRestored(later: Manifest, older: Manifest): boolean {
  if (older.keys === 0 || later.revision < older.revision) return false;
  if (later.revision >= usualBump) return true;
  return later.member.id !== older.member.id && addressesOf(later) === addressesOf(older);
}

const addressesOf = ({ members }: Manifest): string =>
  members
    .flatMap(({ peerUrls }) => peerUrls)
    .toSorted()
    .join();
