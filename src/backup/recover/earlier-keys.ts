import type { StoredKeyValue } from '../../etcd/key-value.ts';
import { startsWith } from '../../lib/starts-with.ts';
import { storedPages } from '../snapshot/stored-keys.ts';

/** Reads the keys below `prefix` from a verified backup. */
export async function* keysIn(path: string, prefix: Buffer): AsyncGenerator<StoredKeyValue, void> {
  for await (const page of storedPages({ path }))
    yield* page.filter(({ key }) => startsWith(key, prefix));
}
