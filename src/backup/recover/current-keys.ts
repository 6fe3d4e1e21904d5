import type { EtcdClient } from '../../etcd/client.ts';
import { countKeys, readKeys } from '../../etcd/read-keys.ts';
import { fingerprint, FingerprintSet } from '../snapshot/fingerprints.ts';
import type { StoredKeyValue } from '../../etcd/key-value.ts';

/** The keys below a prefix now, as hashes: up to 92 bytes of memory for each. */
export interface CurrentKeys {
  readonly clusterId: string;
  readonly revision: number;
  readonly keys: number;
  /** The one that was created first. */
  readonly oldest: StoredKeyValue | undefined;
  /** What has happened to a key since it was `stored`. */
  fateOf(stored: StoredKeyValue): 'kept' | 'changed' | 'deleted';
}

/** Reads them from a member. Throws `EtcdError`. */
export async function readCurrent(client: EtcdClient, prefix: Buffer): Promise<CurrentKeys> {
  const { clusterId, revision, keys } = await countKeys(client, 0, prefix);
  const names = new FingerprintSet();
  const values = new FingerprintSet();
  let oldest: CurrentKeys['oldest'];
  for await (const kv of readKeys(client, { revision, prefix })) {
    if (kv.createRevision < (oldest?.createRevision ?? Infinity)) oldest = kv;
    names.add(fingerprint(kv.key));
    values.add(valuePrint(kv, kv.lease !== 0n));
  }
  return {
    clusterId,
    revision,
    keys,
    oldest,
    fateOf(stored) {
      if (values.has(valuePrint(stored, false))) return 'kept';
      // A key that has got a lease since will expire.
      if (stored.lease !== 0n && values.has(valuePrint(stored, true))) return 'kept';
      return names.has(fingerprint(stored.key)) ? 'changed' : 'deleted';
    },
  };
}

const valuePrint = ({ key, value }: StoredKeyValue, hasLease: boolean) =>
  fingerprint(key, value, [Number(hasLease)]);
