import { staleMembers } from '../backup/restore/stale-members.ts';
import { type DataFiles, dataFilesIn, printDataFiles } from '../cluster/external/data-files.ts';
import type { Member } from '../cluster/member.ts';
import { withFlags } from '../etcd/settings.ts';
import { bytes } from '../lib/format.ts';
import type { Start } from './member-files.ts';

/** Half a log file. */
const leastFreeBytes = 32 * 1024 ** 2;

/** What breaks a working member later, although a copy of its files may start; each completes `m1 …`. */
export async function readFileProblems(member: Member, now: Start): Promise<string[]> {
  const print = printDataFiles('/proc/$pid', withFlags(now.flags));
  const files = dataFilesIn(await member.session.must(`pid=$(pgrep -nx etcd) && ${print}`));
  const stale = await staleMembers(member.client, now.version);
  const hasStale =
    'has members in its database that the cluster does not list, as after a start without the restored log';
  return [...problemsOf(files), ...(stale.length > 0 ? [hasStale] : [])];
}

/** Exported for its test. */
export function problemsOf({ deleted, place, freeBytes = Infinity, spare }: DataFiles): string[] {
  if (deleted.length > 0)
    return deleted.map((path) => `needs ${path}, which was deleted or replaced`);
  // A copy may still start, but only as long as its log is complete.
  if (place !== 'same') return ['works with a database or log that was moved away'];
  if (freeBytes < leastFreeBytes) return [`has only ${bytes(freeBytes)} of free disk space`];
  // etcd tries only once to create it, and exits when its current log file is full.
  return spare === 'open' ? [] : ['lacks the preallocated next file of its write-ahead log'];
}
