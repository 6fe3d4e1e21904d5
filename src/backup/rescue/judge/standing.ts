import { type Database, type Folder, isIntact, lastOf, type Log } from '../evidence.ts';
import { isLinked } from './chain.ts';
import { sharedPuts } from './databases.ts';
import type { History, Logged } from './histories.ts';

/**
 * Only a `whole` log has all that its member acknowledged.
 *
 * - `damaged`: a checksum fails;
 * - `short`: it ends before its own commit index or database;
 * - `anew`: etcd created it on an empty disk, in place of the log that the member had;
 * - `other-history`: it contradicts the best log;
 * - `unrelated`: it has nothing in common with the best log, so it may be old, or created anew.
 */
export type Standing =
  | 'whole'
  | 'missing'
  | 'damaged'
  | 'short'
  | 'anew'
  | 'other-history'
  | 'unrelated';

export function standingOf(
  folder: Folder,
  history: History | undefined,
  databases: readonly Database[],
): Standing {
  const { log, database } = folder;
  if (log === undefined) return 'missing';
  if (log.damage) return 'damaged';
  if (lastIndexOf(log) < Math.max(log.commit, database?.index ?? 0)) return 'short';
  if (!hadLeader(log)) return 'anew';
  if (!history?.folders.some((each) => each === folder)) return 'other-history';
  if (replacesEarlier(log, history.folders)) return 'anew';
  return isRelated(folder, history, databases) ? 'whole' : 'unrelated';
}

export function lastIndexOf({ stretches }: Log): number {
  const last = stretches.at(-1);
  return last ? lastOf(last).index : 0;
}

/** Members write the entries of term 1 themselves, and the same ones each time. */
export const hadLeader = ({ stretches }: Log): boolean =>
  stretches.some((stretch) => lastOf(stretch).term > 1);

/** Whether the member took part in the cluster before this log did. Then a leader has filled it with its own entries. */
function replacesEarlier(log: Log, folders: readonly Logged[]): boolean {
  const { memberId, joinedInTerm = 0 } = log;
  const logs = folders.map((folder) => folder.log);
  const starts = logs
    .flatMap(({ stretches }) => stretches.flatMap(({ notices }) => notices))
    .filter(({ started }) => started === memberId);
  const others = logs.filter((other) => other !== log);
  // A member that was added within the logs is a voter before its first start.
  const wasAdded = others.some(({ stretches }) =>
    stretches.some(({ changes }) => changes.some(({ id }) => id === memberId)),
  );
  const listings = others
    .flatMap(({ snapshots }) => snapshots)
    .filter(({ voters }) => !wasAdded && voters?.includes(memberId));
  return [...starts, ...listings].some(({ term }) => term < joinedInTerm);
}

/** A log from before the best one is related if the newest write of its member is in another database, too. */
function isRelated(
  { log, database }: Folder,
  { chain }: History,
  databases: readonly Database[],
): boolean {
  if (log && isLinked(log, chain)) return true;
  if (!isIntact(database)) return false;
  const shared = databases.flatMap((other) => [...sharedPuts(database, other).take(comparedPuts)]);
  const hasNewest = shared.some(({ revision }) => revision === database.puts.revisions[0]);
  return hasNewest && shared.every(({ own, other }) => own === other);
}

const comparedPuts = 1000;
