import type { EtcdClient } from '../../etcd/client.ts';
import { readKeys } from '../../etcd/read-keys.ts';
import { storedKeys } from '../snapshot/stored-keys.ts';
import { storedOf } from '../compare/key-record.ts';
import type { StoredKeyValue } from '../snapshot/key-value.ts';

/** Reads the keys below `prefix` as they were at a revision that is not compacted. Throws `EtcdError`. */
export async function* keysAt(
  client: EtcdClient,
  prefix: Buffer,
  revision: number,
): AsyncGenerator<StoredKeyValue, void> {
  for await (const answer of readKeys(client, { revision, prefix })) yield storedOf(answer);
}

/** Reads them from a verified backup. */
export async function* keysIn(path: string, prefix: Buffer): AsyncGenerator<StoredKeyValue, void> {
  for await (const kv of storedKeys({ path }))
    if (kv.key.subarray(0, prefix.length).equals(prefix)) yield kv;
}
