/** The data that a member serves. Times are in ms since 1970, by the clock of its host. */
export interface LiveData {
  /** When it began as an empty database. Absent if it began with a restore, or if its files do not tell. */
  readonly beganEmptyAtMs?: number | undefined;
}

/** Data that the cluster does not serve: that of a member outside it, or another `member` folder. */
export interface OtherCopy {
  readonly keys: number;
  readonly lastWriteAtMs: number;
}

/**
 * Whether all of the live data began empty after the last write to another copy that has keys. The cluster then never
 * had those keys: its members were started without their data. Neither revisions nor cluster ids tell that, because a
 * member that a restore left out also has another id, and may have a higher revision.
 */
export function beganEmptyAfter(live: readonly LiveData[], copy: OtherCopy): boolean {
  const isLater = ({ beganEmptyAtMs = -Infinity }: LiveData): boolean =>
    beganEmptyAtMs > copy.lastWriteAtMs;
  return copy.keys > 0 && live.length > 0 && live.every(isLater);
}

/**
 * Whether another `member` folder, in or beside the data folder, has the data that the member should have started with.
 * One with no more keys than the live data is a leftover.
 */
export const isOverlooked = (
  folder: OtherCopy,
  live: LiveData & { readonly keys: number },
): boolean => folder.keys > live.keys && beganEmptyAfter([live], folder);

/** An entry of the log adds one revision at most, so a member with more revisions than entries began with a restore. */
export const mayHaveBegunEmpty = (status: {
  readonly revision: number;
  readonly raftIndex: number;
}): boolean => status.revision <= status.raftIndex;
