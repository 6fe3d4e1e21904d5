import { withNewestData } from '../../../diagnosis/data/newest.ts';
import { overlookedFolders } from '../../../diagnosis/data/unserved.ts';
import type { Disk } from '../../../diagnosis/state/disk.ts';
import { type Database, type Evidence, isIntact } from '../evidence.ts';
import type { Doubt } from './doubt.ts';
import { hadLeader } from './standing.ts';

/** Whether a member, or an `earlier` rescue, has newer data than the result at `revision`. */
export function doubtsAboutNewer(
  { folders, earlier }: Evidence & { readonly earlier?: Database | undefined },
  revision: number,
): Doubt[] {
  // A member that was restored, but never had a leader, has a raised revision without a write.
  const databases = folders
    .filter(({ log }) => log === undefined || log.damage || hadLeader(log))
    .map(({ database }) => database)
    .filter(isIntact);
  const [newest] = withNewestData(databases.map((status) => ({ status })));
  const doubts: Doubt[] = [];
  if (newest && newest.status.revision > revision)
    doubts.push({
      code: 'newer-database',
      name: newest.status.name,
      revision: newest.status.revision,
    });
  if (earlier && earlier.revision > revision)
    doubts.push({ code: 'other-backup', path: earlier.name, revision: earlier.revision });
  return doubts;
}

/** Whether members began empty, or may have, beside folders with more than the `keys` of the result. */
export function doubtsAboutOtherFolders(disks: readonly Disk[], keys: number): Doubt[] {
  const counted = disks.flatMap((disk) => {
    const { own, others = [] } = disk.folders.value ?? {};
    return own ? { ...disk, folders: { value: { own: { ...own, keys }, others } } } : [];
  });
  const overlooked = overlookedFolders(counted).map(({ name, folder }): Doubt => ({
    code: 'overlooked-data',
    name,
    path: folder.path,
  }));
  const unseen = disks.filter(({ folders }) => folders.unseen !== undefined);
  return [...overlooked, ...unseen.map(({ name }): Doubt => ({ code: 'unseen-folders', name }))];
}
