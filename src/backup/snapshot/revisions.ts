import { readBuckets } from './bolt/buckets.ts';
import { walk } from './bolt/walk.ts';
import { damaged } from './damaged.ts';
import { fingerprint, FingerprintSet } from './fingerprints.ts';
import { decodeKeyValue, type StoredKeyValue } from '../../etcd/key-value.ts';
import type { SnapshotFile } from './snapshot-file.ts';

/** A stored write: the state of its key from `revision` on. */
export interface StoredRevision {
  readonly revision: number;
  /** Among the writes of its transaction, from 0. */
  readonly place: number;
  /** The key was deleted; `kv` has only its name. */
  readonly isTombstone: boolean;
  readonly kv: StoredKeyValue;
  /** It is the last write to this key. */
  readonly isNewest: boolean;
}

/** Reads every revision up to `last`, newest first, so that only a hash per key is needed to find the live ones. */
export function* revisions(file: SnapshotFile, last?: number): Generator<StoredRevision, void> {
  const { path } = file.database;
  const root = readBuckets(file.database).get('key');
  if (root === undefined) throw damaged(path, 'it has no bucket `key`, so no keyspace');
  const met = new FingerprintSet();
  for (const { key, value } of walk(
    file.database,
    root,
    'descending',
    last === undefined ? undefined : keyOf(last + 1),
  )) {
    const isTombstone = key.length === markedBytes && key[markedBytes - 1] === tombstoneMark;
    if ((!isTombstone && key.length !== revisionBytes) || !hasRevisionFormat(key))
      throw damaged(path, `0x${key.toString('hex')} in its bucket \`key\` is not a revision`);
    const revision = key.readUInt32BE(0) * 2 ** 32 + key.readUInt32BE(4);
    const place = key.readUInt32BE(revisionBytes - 4);
    const kv = decodeKeyValue(value);
    if (kv === undefined) throw damaged(path, `the record of revision ${revision} is unreadable`);
    // A restore with a bumped revision writes an empty record.
    if (kv.key.length === 0) {
      yield { revision, place, isTombstone, kv, isNewest: false };
      continue;
    }
    if (!isTombstone && kv.modRevision !== revision)
      throw damaged(path, `the record of revision ${revision} contains revision ${kv.modRevision}`);
    yield { revision, place, isTombstone, kv, isNewest: met.add(fingerprint(kv.key)) };
  }
}

/** Every key that a restored cluster serves. */
export function* liveKeys(file: SnapshotFile): Generator<StoredKeyValue, void> {
  for (const { kv, isNewest, isTombstone } of revisions(file))
    if (isNewest && !isTombstone) yield kv;
}

/** etcd panics on another separator, and on a negative number. */
const hasRevisionFormat = (key: Buffer): boolean =>
  key[8] === separator && key.readInt8(0) >= 0 && key.readInt8(9) >= 0;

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
