import type { KeyValue } from '../../etcd/proto/etcd_pb.js';
import { fingerprint, type Fingerprint } from '../snapshot/fingerprints.ts';
import type { StoredKeyValue } from '../../etcd/key-value.ts';

/** Hashes everything that a restore must keep: key, value, revisions, version and lease. */
export function recordOf(kv: StoredKeyValue): Fingerprint {
  const { key, value, createRevision, modRevision, version, lease } = kv;
  const numbers = [createRevision, modRevision, version];
  if (lease !== 0n)
    numbers.push(Number(BigInt.asIntN(32, lease)), Number(BigInt.asIntN(32, lease >> 32n)));
  return fingerprint(key, value, numbers);
}

/** Whether both exist, and a restore could have made one of the other. */
export const isSameRecord = (one: StoredKeyValue | undefined, other: StoredKeyValue): boolean =>
  one !== undefined && recordOf(one).join() === recordOf(other).join();

/** Converts a key from an answer of etcd into the type of those in a file. */
export const storedOf = ({ key, value, ...kv }: KeyValue): StoredKeyValue => ({
  key: viewOf(key),
  value: viewOf(value),
  createRevision: Number(kv.createRevision),
  modRevision: Number(kv.modRevision),
  version: Number(kv.version),
  lease: kv.lease,
});

const viewOf = ({ buffer, byteOffset, byteLength }: Uint8Array): Buffer =>
  Buffer.from(buffer, byteOffset, byteLength);
