import type { StoredKeyValue } from '../../etcd/key-value.ts';
import { spanOf, startsWith } from '../../lib/span.ts';
import type { SnapshotSource } from '../packed/snapshot-source.ts';
import { storedPages } from '../snapshot/stored-keys.ts';

/** Reads the keys below `prefix` from a verified backup. */
export async function* keysIn(
  backup: SnapshotSource,
  prefix: Buffer,
): AsyncGenerator<StoredKeyValue, void> {
  for await (const page of storedPages(backup))
    yield* page.filter(({ key }) => startsWith(spanOf(key), prefix));
}
