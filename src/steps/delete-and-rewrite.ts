import type { RecordedClient } from '../load/recorded-client.ts';

/**
 * Deletes `key` and every later key, and writes `key` again, in one transaction. Resolves with its revision. etcd refuses
 * to write a key that the same transaction deletes, unless the deleted range has no end.
 */
export async function deleteAndRewrite(
  client: RecordedClient,
  { key, value }: { readonly key: string; readonly value: string },
): Promise<number> {
  const success = [
    { kind: 'delete', key, end: '\0' },
    { kind: 'put', key, value },
  ] as const;
  const { revision } = await client.must({ kind: 'txn', compare: [], success, failure: [] });
  return revision;
}
