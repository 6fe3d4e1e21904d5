import type { EtcdTarget } from '../../etcd/client.ts';
import { askForKeys } from '../../etcd/upgrade/read-v2-keys.ts';

/** etcd leaves the keys of its old API out of snapshots without a word. */
export async function missingV2Keys(
  targets: readonly EtcdTarget[],
  mayHaveSome = false,
): Promise<string | undefined> {
  const shown = await Promise.all(targets.map(askForKeys));
  if (mayHaveSome && shown.every((each) => each === 'error'))
    return 'Warning: drill could not ask for keys of the v2 API, which no snapshot contains: the endpoints did not answer HTTP.';
  if (!shown.includes('keys') && !shown.includes('locked')) return undefined;
  return `Warning: the backup lacks the ${shown.includes('keys') ? 'keys' : 'users and any keys'} of the v2 API, unless etcd runs with \`--experimental-enable-v2v3\`. To save them, stop one member, copy its data directory, and start it again.`;
}
