import { withNewestData } from '../../../diagnosis/data/newest.ts';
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
