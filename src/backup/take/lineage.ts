import { usualBump } from '../../etcd/restore-tool.ts';
import { DrillError } from '../../lib/errors.ts';
import { contentPath } from '../packed/snapshot-source.ts';
import { NoRoomToUnpack, unpack } from '../packed/unpack.ts';
import { type KeptBackup, takenMs } from './backup-folder.ts';
import type { Manifest } from './manifest.ts';
import { hasSameOrigin } from './same-origin.ts';

/** Whether the manifests allow that the cluster of `later` was restored from `older`. */
type Succession = (later: Manifest, older: Manifest) => boolean;

/**
 * The ids that a cluster has had, as far as these backups show. A restore gives a cluster a new id, and it continues the
 * one whose backup it was restored from. Reads files only if the backups have several ids.
 */
export async function lineageOf(
  backups: readonly KeptBackup[],
  clusterId: string,
  mayFollow: Succession,
): Promise<string[]> {
  const oldestFirst = backups
    .filter(({ isComplete }) => isComplete)
    .toSorted((a, b) => takenMs(a) - takenMs(b));
  const lines: KeptBackup[][] = [];
  for (const own of Map.groupBy(oldestFirst, idOf).values()) {
    const line = own[0] && (await continuedBy(own[0], lines, mayFollow));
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
  mayFollow: Succession,
): Promise<KeptBackup[] | undefined> {
  // A cluster that is still backed up afterwards was cloned, not replaced.
  const ended = lines.filter((line) => line.every((each) => takenMs(each) < takenMs(first)));
  const candidates = ended.flat().filter((older) => mayFollow(first.manifest, older.manifest));
  if (candidates.length === 0) return undefined;
  await using source = await unpack(first.path).catch(ifUnreadable);
  if (source === undefined) return undefined;
  const unpacked = { ...first, path: contentPath(source) };
  for (const older of candidates.toReversed())
    if (await hasSameOrigin(older, unpacked)) return ended.find((line) => line.includes(older));
  return undefined;
}

/** An unreadable file shows nothing. */
function ifUnreadable(error: unknown): undefined {
  if (error instanceof NoRoomToUnpack || !(error instanceof DrillError)) throw error;
  return undefined;
}

/** A restore keeps the revisions of the keys. It raises that of the cluster, or else at least keeps the addresses. */
export function looksRestored(later: Manifest, older: Manifest): boolean {
  if (older.keys === 0 || later.revision < older.revision) return false;
  if (later.revision >= usualBump) return true;
  return later.member.id !== older.member.id && addressesOf(later) === addressesOf(older);
}

/** At other addresses it may be a clone, whose original still runs and needs its backups. */
export const looksRestoredInPlace: Succession = (later, older) =>
  looksRestored(later, older) && peerUrlsOf(later).some((url) => peerUrlsOf(older).includes(url));

const peerUrlsOf = ({ members }: Manifest): string[] => members.flatMap(({ peerUrls }) => peerUrls);

const addressesOf = (manifest: Manifest): string => peerUrlsOf(manifest).toSorted().join();
