import { type KeptBackup, takenMs } from './backup-folder.ts';
import { lineageOf, looksRestored } from './lineage.ts';
import { isPointInTime, isWhole } from './manifest.ts';
import { lastAhead, newestBackup } from './newest-backup.ts';

export interface NewestChoice {
  /** The newest backup that is complete and lacks nothing. */
  readonly newest: KeptBackup | undefined;
  /** The one before it. */
  readonly before: KeptBackup | undefined;
  /** Why `newest` may not be the backup that is meant. Doubts about newer files come first. */
  readonly doubts: readonly BackupDoubt[];
}

export type BackupDoubt =
  /** A newer backup is unusable. */
  | { readonly code: 'incomplete' | 'future' | 'not-whole'; readonly backup: KeptBackup }
  | { readonly code: 'no-manifest'; readonly path: string }
  /** `earlier` may be the better one. */
  | {
      readonly code: 'other-cluster';
      readonly backup: KeptBackup;
      readonly expected: string;
      readonly earlier: KeptBackup | undefined;
    }
  | {
      readonly code: 'fewer-keys' | 'went-back';
      readonly backup: KeptBackup;
      readonly earlier: KeptBackup;
    };

export interface Candidates {
  readonly backups: readonly KeptBackup[];
  /** The ids that the cluster is known to have had. Without any, the backup before the newest one tells. */
  readonly clusterIds: readonly string[];
  /** Finds a snapshot without a manifest that may be newer than this backup. */
  readonly findUnknown: (newest: KeptBackup | undefined) => Promise<string | undefined>;
}

/** With fewer keys than this share of an earlier backup, somebody may have deleted them by mistake. */
export const leastShare = 0.5;
/** Backups go on after such a mistake, and it may take days until somebody notices it. */
export const noticedWithinMs = 7 * 86_400_000;

/** Chooses the newest backup. It never falls back to an older one in silence: each caller decides which doubts stop it. */
export async function chooseNewest(
  { backups, clusterIds, findUnknown }: Candidates,
  nowMs: number,
): Promise<NewestChoice> {
  const newest = newestBackup(backups, nowMs);
  const older = backups.filter((each) => each !== newest);
  const unknown = await findUnknown(newest);
  const doubts: BackupDoubt[] = [
    ...unusableAfter(newest, backups, nowMs),
    ...(unknown === undefined ? [] : [{ code: 'no-manifest', path: unknown } as const]),
    ...(newest ? await doubtsAbout(newest, older, clusterIds, nowMs) : []),
  ];
  return { newest, before: newestBackup(older, nowMs), doubts };
}

const unusableAfter = (
  newest: KeptBackup | undefined,
  backups: readonly KeptBackup[],
  nowMs: number,
): BackupDoubt[] =>
  backups
    .filter(({ manifest }) => !isPointInTime(manifest))
    .filter((each) => newest === undefined || takenMs(each) > takenMs(newest))
    .toSorted((a, b) => takenMs(b) - takenMs(a))
    .flatMap((backup): BackupDoubt[] => {
      if (!backup.isComplete) return [{ code: 'incomplete', backup }];
      if (takenMs(backup) > nowMs) return [{ code: 'future', backup }];
      return isWhole(backup.manifest) ? [] : [{ code: 'not-whole', backup }];
    });

/** Compares the newest backup with the older ones. */
async function doubtsAbout(
  newest: KeptBackup,
  older: readonly KeptBackup[],
  clusterIds: readonly string[],
  nowMs: number,
): Promise<BackupDoubt[]> {
  const { clusterId, keys } = newest.manifest;
  const before = newestBackup(older, nowMs);
  let lineage: Promise<string[]> | undefined;
  // The lineage may have to unpack backups, so it is read only for another id.
  const continuesAny = async (ids: readonly string[]): Promise<boolean> => {
    if (ids.includes(clusterId)) return true;
    lineage ??= lineageOf([newest, ...older], clusterId, looksRestored);
    return (await lineage).some((id) => ids.includes(id));
  };
  const expected = clusterIds[0] ?? before?.manifest.clusterId ?? clusterId;
  if (!(await continuesAny([expected, ...clusterIds]))) {
    const earlier = newestBackup(older, nowMs, expected);
    return [{ code: 'other-cluster', backup: newest, expected, earlier }];
  }
  const isRecent = (each: KeptBackup): boolean =>
    takenMs(newest) - takenMs(each) <= noticedWithinMs;
  const fuller = older
    .filter((each) => each === before || isRecent(each))
    .filter(({ manifest }) => keys < leastShare * manifest.keys);
  const lastFull = await newestThat(
    async (each) => each === before || (await continuesAny([each.manifest.clusterId])),
    fuller,
    nowMs,
  );
  const ahead = lastAhead(older, newest.manifest, nowMs);
  return [
    ...(ahead ? [{ code: 'went-back', backup: newest, earlier: ahead } as const] : []),
    ...(lastFull ? [{ code: 'fewer-keys', backup: newest, earlier: lastFull } as const] : []),
  ];
}

async function newestThat(
  fits: (backup: KeptBackup) => Promise<boolean>,
  backups: readonly KeptBackup[],
  nowMs: number,
): Promise<KeptBackup | undefined> {
  const newest = newestBackup(backups, nowMs);
  if (newest === undefined || (await fits(newest))) return newest;
  const rest = backups.filter((each) => each !== newest);
  return await newestThat(fits, rest, nowMs);
}
