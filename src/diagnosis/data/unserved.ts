import type { Disk, MemberFolder } from '../state/disk.ts';
import { beganEmptyAfter, isOverlooked, type LiveData } from './began-empty.ts';

/** Data that the cluster never had, because it began empty later. One whose keys were not counted may have any number. */
export interface Unserved {
  /** Of the member on whose disk it is. */
  readonly name: string;
  readonly folder: MemberFolder;
  /** What the cluster serves instead. */
  readonly live: MemberFolder;
}

/** The members outside the cluster that have such data in their own folder. */
export function strandedMembers(disks: readonly Disk[]): Unserved[] {
  const served = disks.flatMap(({ serves, folders }) => (serves && folders.value?.own) || []);
  const [live] = served;
  return disks.flatMap(({ name, serves, folders }) => {
    const folder = folders.value?.own;
    if (serves || !folder || !live) return [];
    const copy = { keys: folder.keys ?? Infinity, lastWriteAtMs: lastWriteOf(folder, live) };
    return beganEmptyAfter(served.map(liveDataOf), copy) ? { name, folder, live } : [];
  });
}

/** The folders with such data in or beside the data folder of a member. */
export const overlookedFolders = (disks: readonly Disk[]): Unserved[] =>
  disks.flatMap(({ name, folders }) => {
    const { own: live, others = [] } = folders.value ?? {};
    if (live === undefined) return [];
    return others
      .filter(({ keys = Infinity, changedAtMs }) =>
        isOverlooked(
          { keys, lastWriteAtMs: changedAtMs },
          { ...liveDataOf(live), keys: live.keys ?? 0 },
        ),
      )
      .map((folder) => ({ name, folder, live }));
  });

const liveDataOf = ({ beginsEmpty, firstRequestAtMs }: MemberFolder): LiveData => ({
  beganEmptyAtMs: beginsEmpty ? firstRequestAtMs : undefined,
});

/**
 * A member that keeps restarting touches its files, but commits nothing once the others have founded another cluster. So
 * for another history, the time in its log counts.
 */
function lastWriteOf(folder: MemberFolder, live: MemberFolder): number {
  const { clusterId, beginsEmpty, firstRequestAtMs, changedAtMs } = folder;
  const isOtherHistory =
    clusterId !== live.clusterId || (beginsEmpty && firstRequestAtMs !== live.firstRequestAtMs);
  return isOtherHistory ? (firstRequestAtMs ?? changedAtMs) : changedAtMs;
}
