import { DrillError } from '../../lib/errors.ts';
import { count } from '../../lib/format.ts';
import { revisions } from '../snapshot/revisions.ts';
import { openSnapshotFile } from '../snapshot/snapshot-file.ts';
import { between } from './judge/chain.ts';
import { headOf } from './read-database.ts';
import type { Replay } from './replay/log.ts';
import { forEachEntry } from './replay/entries.ts';
import { type Workplace, replay, ReplayFailed } from './replay/replay.ts';
import { hashOfPut, type Request, requestOf } from './wal/entry.ts';

/** One revision that deleted many keys. */
export interface Deletion {
  readonly revision: number;
  readonly keys: number;
  /** What their names begin with. */
  readonly prefix: string;
}

export interface Deletions {
  /** The largest, in the order of their revisions. */
  readonly deletions: readonly Deletion[];
  readonly firstRevision: number;
  readonly lastRevision: number;
}

/** What the entries of a log did, revision by revision. */
export interface Past {
  /** The database with all of them, until the next replay. */
  readonly path: string;
  readonly summary: Deletions;
  /** One write of each revision, newest first: the hash of a put, or a deleted key. */
  readonly writes: readonly (number | string)[];
}

export const largeDeletionKeys = 10;
const mostDeletions = 20;

/** Applies all entries but compactions, and reads the history that they leave. */
export async function readPast(what: Replay, place: Workplace): Promise<Past> {
  const path = await replay({ ...what, keepsHistory: true }, place);
  using file = openSnapshotFile(path);
  const lastRevision = headOf('', path).revision;
  const writes: (number | string)[] = [];
  const deletions: Deletion[] = [];
  for (const { revision, isTombstone, kv } of revisions(file)) {
    if (revision <= what.base.revision) break;
    if (!isTombstone) writes[lastRevision - revision] = hashOfPut(kv.key, kv.value);
    else {
      writes[lastRevision - revision] ??= kv.key.toString('latin1');
      addDeleted(deletions, revision, kv.key.toString());
    }
  }
  const summary = {
    deletions: largestOf(deletions),
    firstRevision: what.base.revision,
    lastRevision,
  };
  return { path, summary, writes };
}

/** In the order of their revisions. */
export const largestOf = <T extends Deletion>(deletions: readonly T[]): T[] =>
  deletions
    .filter(({ keys }) => keys >= largeDeletionKeys)
    .toSorted((a, b) => b.keys - a.keys)
    .slice(0, mostDeletions)
    .toSorted((a, b) => a.revision - b.revision);

/** Takes the deleted keys of one revision after the other. */
export function addDeleted(deletions: Deletion[], revision: number, key: string): void {
  const last = deletions.at(-1);
  if (last && (last.revision === revision || last.keys < largeDeletionKeys)) deletions.pop();
  if (last?.revision !== revision) return void deletions.push({ revision, keys: 1, prefix: key });
  let { prefix } = last;
  while (!key.startsWith(prefix)) prefix = prefix.slice(0, -1);
  deletions.push({ revision, keys: last.keys + 1, prefix });
}

/**
 * Applies the entries up to the one that made `revision`. Entries contain no revisions, and some change nothing. So this
 * stops at the first entry that may have made it, asks etcd, and goes further if that was too early.
 */
export async function replayUntil(
  revision: number,
  whole: Replay,
  past: Past,
  place: Workplace,
): Promise<{ readonly path: string; readonly applied: Replay }> {
  const { lastRevision } = past.summary;
  if (revision > lastRevision)
    throw new DrillError(
      `The log ends at revision ${count(lastRevision)}, before \`--until ${revision}\`. Name an earlier revision, or leave the flag out.`,
    );
  const { base, entries } = whole;
  let reached: Point = base;
  do {
    const index = await earliestEntry(revision, reached, whole, past);
    const applied = { base, entries: between(entries, base.index, index) };
    const path = await replay(applied, place);
    const isFurther = index > reached.index;
    reached = { index, revision: headOf('', path).revision };
    if (reached.revision === revision) return { path, applied };
    if (!isFurther) break;
  } while (reached.revision < revision);
  throw new ReplayFailed(`it reached revision ${reached.revision} instead of ${revision}`);
}

interface Point {
  readonly index: number;
  readonly revision: number;
}

async function earliestEntry(
  wanted: number,
  from: Point,
  { entries }: Replay,
  { writes, summary }: Past,
): Promise<number> {
  let { index, revision } = from;
  await forEachEntry(between(entries, index, Infinity), (entry) => {
    const next = writes[summary.lastRevision - (revision + 1)];
    if (revision >= wanted || !mayMake(requestOf(entry), next)) return;
    index = entry.index;
    revision += 1;
  });
  return index;
}

function mayMake({ puts, deletes, revokes }: Request, write: number | string | undefined): boolean {
  if (typeof write !== 'string')
    return puts.some(({ key, value }) => !value || hashOfPut(key, value) === write);
  const deleted = Buffer.from(write, 'latin1');
  const covers = ({ key, end }: Request['deletes'][number]): boolean =>
    end.length === 0 ? key.equals(deleted) : key.compare(deleted) <= 0;
  return revokes === true || deletes.some(covers);
}
