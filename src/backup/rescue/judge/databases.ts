import { agreementOf } from '../../../diagnosis/data/agreement.ts';
import { type Database, isRestored, type Log } from '../evidence.ts';
import { type Chain, termIn } from './chain.ts';

/** The puts that a log asks for. */
export interface LoggedPuts {
  readonly has: (hash: number) => boolean;
  /** The index of the first; infinite without any, or if not all are known. */
  readonly first: number;
  /** No put keeps the value of its key. */
  readonly areKnown: boolean;
  /** What the database was at entry 1, if the log still has that entry. */
  readonly origin: 'empty' | 'restored' | undefined;
}

export function loggedPuts(chain: Chain, logs: readonly Log[]): LoggedPuts {
  const stretches = chain.map(({ stretch }) => stretch);
  const sorted = stretches.map(({ puts }) => Int32Array.from(puts).toSorted());
  const areKnown = !stretches.some(({ keepsValues }) => keepsValues);
  return {
    has: (hash) => sorted.some((hashes) => includes(hashes, hash)),
    first: Math.min(...stretches.map(({ firstPut }) => (areKnown && firstPut) || Infinity)),
    areKnown,
    origin: originOf(chain, logs),
  };
}

export const beginsEmpty = (chain: Chain, logs: readonly Log[]): boolean =>
  originOf(chain, logs) === 'empty';

/** Unknown if damage ends the first stretch so early that it could hide the mark of a restore. */
export function originOf(chain: Chain, logs: readonly Log[]): LoggedPuts['origin'] {
  const first = chain[0]?.stretch;
  if (first?.first !== 1) return undefined;
  if (logs.some(isRestored)) return 'restored';
  return first.terms.some(({ term }) => term > 1) ? 'empty' : undefined;
}

/** The first of `length` places that is not before what is looked for. */
function search(length: number, isBefore: (at: number) => boolean): number {
  let [low, high] = [0, length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBefore(middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}

const includes = (sorted: Int32Array, hash: number): boolean =>
  sorted[search(sorted.length, (at) => (sorted[at] ?? 0) < hash)] === hash;

type Puts = Database['puts'];

/** Above 0 if the put at `at` is newer than the one at this revision and place, and 0 if it is that one. */
const comparePut = (
  { revisions, places }: Puts,
  at: number,
  revision: number,
  place: number,
): number => (revisions[at] ?? 0) - revision || (places[at] ?? 0) - place;

function putAt({ puts }: Database, revision: number, place: number): number | undefined {
  const found = search(puts.hashes.length, (at) => comparePut(puts, at, revision, place) > 0);
  return comparePut(puts, found, revision, place) === 0 ? puts.hashes[found] : undefined;
}

/** `outside`: the log lacks the last entry of the database. `unproven`: it may be from before a restore. */
export type Fit = 'connects' | 'unproven' | 'outside' | 'differs';

export function fitOf(database: Database, chain: Chain, puts: LoggedPuts): Fit {
  const term = termIn(chain, database.index);
  // etcd 3.4 stores no index before the first write.
  if (term === undefined || (database.index === 0 && database.revision > 1)) return 'outside';
  if (database.term !== 0 && database.term !== term) return 'differs';
  if (isRenumbered(database, term, puts) || hasOtherPut(database, puts)) return 'differs';
  const needsProof = database.isBackup && puts.origin === 'restored';
  return needsProof && !hasLoggedPuts(database, puts) ? 'unproven' : 'connects';
}

/** A restore by hand gives a database one of the first indexes, whatever it contains. */
function isRenumbered(
  { index, revision, puts }: Database,
  term: number,
  logged: LoggedPuts,
): boolean {
  if (logged.origin === 'empty') return revision > (term === 1 ? 1 : index);
  return term === 1 && puts.hashes.slice(0, 1).some(logged.has);
}

/** Counts each put once, because clients repeat some in every history. */
const hasLoggedPuts = ({ puts }: Database, logged: LoggedPuts): boolean =>
  [...new Set(puts.hashes.slice(0, neighbors))].filter(logged.has).length > neighbors / 2;

/**
 * Whether the database has a put that the log would have to have. Entries contain no revisions, so the log is known
 * to cover a put only if it is complete, if the put is the newest, or if the log has most of the puts before it.
 */
function hasOtherPut({ puts, index, compactRevision }: Database, logged: LoggedPuts): boolean {
  const missing = puts.hashes.findIndex((hash) => !logged.has(hash));
  if (missing === -1) return false;
  if (logged.areKnown && logged.origin === 'empty') return true;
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
 * not the log, and no majority of the voters. The values in a member's database have no checksum.
 */
export function disputeOf(
  database: Database,
  all: readonly Database[],
  logged: LoggedPuts,
): { readonly other: string; readonly revision: number } | undefined {
  const others = all.filter((other) => other !== database);
  for (const rival of others.filter(({ isBackup }) => isBackup || !database.isBackup))
    for (const { revision, place, own, other } of sharedPuts(database, rival)) {
      if (own === other || (logged.has(own) && !logged.has(other))) continue;
      const putOf = (each: Database): number | undefined => putAt(each, revision, place);
      if (rival.isBackup || !isConfirmed(database, all, putOf))
        return { other: rival.name, revision };
    }
  return undefined;
}

/** Whether a backup has the same put as this database, or the members decide for it as they do in `diagnose`. */
function isConfirmed(
  database: Database,
  all: readonly Database[],
  putOf: (database: Database) => number | undefined,
): boolean {
  const differ = (one: Database, other: Database): boolean => putOf(one) !== putOf(other);
  if (all.some((each) => each.isBackup && !differ(each, database))) return true;
  const copies = all.filter((each) => !each.isBackup && putOf(each) !== undefined);
  const voters = database.members.filter(({ isLearner }) => !isLearner).length;
  const { kind, majority } = agreementOf(copies, { voters, differ });
  return kind === 'odd' && majority.includes(database);
}

/** The hashes of the puts at the revisions that both databases have, newest first. */
export function* sharedPuts({ puts: own }: Database, { puts: other }: Pick<Database, 'puts'>) {
  let at = 0;
  for (const [index, revision] of own.revisions.entries()) {
    const place = own.places[index] ?? 0;
    while (comparePut(other, at, revision, place) > 0) at += 1;
    if (comparePut(other, at, revision, place) === 0)
      yield { revision, place, own: own.hashes[index] ?? 0, other: other.hashes[at] ?? 0 };
  }
}
