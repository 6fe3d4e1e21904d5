import type { Database, Log } from '../evidence.ts';
import { type Chain, termIn } from './chain.ts';

/** The puts that a log asks for. */
export interface LoggedPuts {
  readonly has: (hash: number) => boolean;
  /** The index of the first; infinite without any, or if not all are known. */
  readonly first: number;
  /** The log begins with an empty database. */
  readonly isComplete: boolean;
}

export function loggedPuts(chain: Chain, logs: readonly Log[]): LoggedPuts {
  const stretches = chain.map(({ stretch }) => stretch);
  const sorted = stretches.map(({ puts }) => Int32Array.from(puts).toSorted());
  const areKnown = !stretches.some(({ keepsValues }) => keepsValues);
  return {
    has: (hash) => sorted.some((hashes) => includes(hashes, hash)),
    first: Math.min(...stretches.map(({ firstPut }) => (areKnown && firstPut) || Infinity)),
    isComplete: areKnown && beginsEmpty(chain, logs),
  };
}

/** The log of a restored cluster begins at 1, too, but with a snapshot of term 1. Damage could hide that. */
export function beginsEmpty(chain: Chain, logs: readonly Log[]): boolean {
  const first = chain[0]?.stretch;
  if (first?.first !== 1 || !first.terms.some(({ term }) => term > 1)) return false;
  const founders = logs.filter(({ stretches }) => stretches[0]?.first === 1);
  return founders.every(({ snapshots }) => snapshots.every(({ term }) => term !== 1));
}

function includes(sorted: Int32Array, wanted: number): boolean {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((sorted[middle] ?? 0) < wanted) low = middle + 1;
    else high = middle;
  }
  return sorted[low] === wanted;
}

/** `outside`: the log lacks the last entry of the database. */
export type Fit = 'connects' | 'outside' | 'differs';

export function fitOf(database: Database, chain: Chain, puts: LoggedPuts): Fit {
  const term = termIn(chain, database.index);
  // etcd 3.4 stores no index before the first write.
  if (term === undefined || (database.index === 0 && database.revision > 1)) return 'outside';
  if (database.term !== 0 && database.term !== term) return 'differs';
  return hasOtherPut(database, puts) ? 'differs' : 'connects';
}

/**
 * Whether the database has a put that the log would have to have. Entries contain no revisions, so the log is known
 * to cover a put only if it is complete, if the put is the newest, or if the log has most of the puts before it.
 */
function hasOtherPut({ puts, index, compactRevision }: Database, logged: LoggedPuts): boolean {
  const missing = puts.hashes.findIndex((hash) => !logged.has(hash));
  if (missing === -1) return false;
  if (logged.isComplete) return true;
  if (logged.first > index) return false;
  if (missing === 0 && (puts.revisions[0] ?? 0) >= compactRevision + 1) return true;
  // A put that is repeated within the log says nothing about where the log begins.
  const older = new Set(puts.hashes.slice(missing + 1, missing + 1 + neighbors));
  for (let at = 0; at < missing; at += 1) older.delete(puts.hashes[at] ?? 0);
  return [...older].filter(logged.has).length > neighbors / 2;
}

const neighbors = 16;

/**
 * The first revision at which another database has another put, and nothing decides for this one: not a checksum,
 * not the log, and no third database. The values in a member's database have no checksum.
 */
export function disputeOf(
  database: Database,
  all: readonly Database[],
  logged: LoggedPuts,
): { readonly other: string; readonly revision: number } | undefined {
  const others = all.filter((other) => other !== database);
  for (const rival of others.filter(({ isBackup }) => isBackup || !database.isBackup))
    for (const { revision, own, other } of sharedPuts(database, rival)) {
      if (own === other || (logged.has(own) && !logged.has(other))) continue;
      const isOutvoted =
        !rival.isBackup &&
        others.some(({ puts }) => puts.hashes[puts.revisions.indexOf(revision)] === own);
      if (!isOutvoted) return { other: rival.name, revision: Math.floor(revision) };
    }
  return undefined;
}

/** The hashes of the puts at the revisions that both databases have, newest first. */
export function* sharedPuts({ puts: own }: Database, { puts: other }: Pick<Database, 'puts'>) {
  let at = 0;
  for (const [index, revision] of own.revisions.entries()) {
    while ((other.revisions[at] ?? 0) > revision) at += 1;
    if (other.revisions[at] === revision)
      yield { revision, own: own.hashes[index] ?? 0, other: other.hashes[at] ?? 0 };
  }
}
