import type { EtcdTarget } from '../../etcd/client.ts';
import { readV2Keys } from '../../etcd/upgrade/read-v2-keys.ts';

/** etcd leaves the keys of its old API out of snapshots without a word. */
export async function missingV2Keys(targets: readonly EtcdTarget[]): Promise<string | undefined> {
  return (await readV2Keys(targets)) === 'some'
    ? 'Warning: the backup lacks the keys of the v2 API, which no snapshot contains. To save them, stop one member, copy its data directory, and start it again.'
    : undefined;
}
