import { lengthOf, type Span, spanOf, viewOf } from '../../lib/span.ts';
import { readBuckets } from './bolt/buckets.ts';
import { itemReader } from './bolt/walk.ts';
import { damaged } from './damaged.ts';
import { fingerprintOfName, FingerprintSet } from './fingerprints.ts';
import { decodeKeyValue, type StoredKeyValue, withViews } from '../../etcd/key-value.ts';
import type { SnapshotFile } from './snapshot-file.ts';

/** A stored write: the state of its key from `revision` on. */
export interface StoredRevision<Bytes = Buffer> {
  readonly revision: number;
  /** Among the writes of its transaction, from 0. */
  readonly place: number;
  /** The key was deleted; `kv` has only its name. */
  readonly isTombstone: boolean;
  readonly kv: StoredKeyValue<Bytes>;
  /** It is the last write to this key. */
  readonly isNewest: boolean;
}

/** Reads every revision up to `last`, newest first. */
export function* revisions(file: SnapshotFile, last?: number): Generator<StoredRevision, void> {
  const next = revisionReader(file, last);
  for (let stored = next(); stored !== undefined; stored = next()) yield revisionWithViews(stored);
}

/** Every key that a restored cluster serves. */
export function* liveKeys(file: SnapshotFile): Generator<StoredKeyValue, void> {
  const next = revisionReader(file);
  for (let stored = next(); stored !== undefined; stored = next())
    if (stored.isNewest && !stored.isTombstone) yield withViews(stored.kv);
}

/** Each call returns the next revision up to `last`: newest first, so that only a hash per key is needed to find the live ones. */
export function revisionReader(
  { database }: SnapshotFile,
  last?: number,
): () => StoredRevision<Span> | undefined {
  const { path } = database;
  const root = readBuckets(database).get('key');
  if (root === undefined) throw damaged(path, 'it has no bucket `key`, so no keyspace');
  const end = last === undefined ? undefined : spanOf(keyOf(last + 1));
  const nextItem = itemReader(database, root, 'descending', end);
  const met = new FingerprintSet();
  return () => {
    const item = nextItem();
    if (item === undefined) return undefined;
    const { key, value } = item;
    const isTombstone = lengthOf(key) === markedBytes && key.bytes[key.end - 1] === tombstoneMark;
    if ((!isTombstone && lengthOf(key) !== revisionBytes) || !hasRevisionFormat(key))
      throw damaged(
        path,
        `0x${viewOf(key).toString('hex')} in its bucket \`key\` is not a revision`,
      );
    const revision = wordAt(key, 0) * 2 ** 32 + wordAt(key, 4);
    const place = wordAt(key, revisionBytes - 4);
    const kv = decodeKeyValue(value);
    if (kv === undefined) throw damaged(path, `the record of revision ${revision} is unreadable`);
    // A restore with a bumped revision writes an empty record.
    if (lengthOf(kv.key) === 0) return { revision, place, isTombstone, kv, isNewest: false };
    if (!isTombstone && kv.modRevision !== revision)
      throw damaged(path, `the record of revision ${revision} contains revision ${kv.modRevision}`);
    return { revision, place, isTombstone, kv, isNewest: met.add(fingerprintOfName(kv.key)) };
  };
}

export const revisionWithViews = (stored: StoredRevision<Span>): StoredRevision => ({
  ...stored,
  kv: withViews(stored.kv),
});

/** etcd panics on another separator, and on a negative number. */
const hasRevisionFormat = ({ words, start }: Span): boolean =>
  words.getUint8(start + 8) === separator &&
  words.getInt8(start) >= 0 &&
  words.getInt8(start + 9) >= 0;

const wordAt = ({ words, start }: Span, at: number): number => words.getUint32(start + at);

function keyOf(revision: number): Buffer {
  const key = Buffer.alloc(8);
  key.writeBigUInt64BE(BigInt(revision));
  return key;
}

/** Main and sub revision, eight bytes each, with an underscore between them. */
const revisionBytes = 17;
const markedBytes = 18;
const separator = '_'.charCodeAt(0);
const tombstoneMark = 't'.charCodeAt(0);
