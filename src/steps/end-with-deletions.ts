import type { RecordedClient } from '../load/recorded-client.ts';
import { writeKeys } from './write-keys.ts';

/**
 * Writes `count` keys under `prefix`, and deletes them one by one. Resolves with the revision of the last deletion. Inside
 * `load.whileIdle`, a compaction to that revision ends in deletions only.
 */
export async function endWithDeletions(
  client: RecordedClient,
  { prefix, count }: { readonly prefix: string; readonly count: number },
): Promise<number> {
  await writeKeys(client, { prefix, count });
  let revision = 0;
  for (let index = 0; index < count; index += 1)
    ({ revision } = await client.must({ kind: 'delete', key: `${prefix}${index}` }));
  return revision;
}
