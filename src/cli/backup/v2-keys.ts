import type { EtcdTarget } from '../../etcd/client.ts';
import { askForKeys } from '../../diagnosis/upgrade/read-v2-keys.ts';

/** etcd leaves the keys of its old API out of snapshots without a word. */
export async function missingV2Keys(
  targets: readonly EtcdTarget[],
  mayHaveSome = false,
): Promise<{ readonly message: string; readonly isCertain: boolean } | undefined> {
  const shown = await Promise.all(targets.map(askForKeys));
  if (mayHaveSome && shown.length > 0 && shown.every((each) => each === 'error')) {
    const message =
      'Warning: drill could not ask for keys of the v2 API, which no snapshot contains: the endpoints did not answer HTTP.';
    return { message, isCertain: false };
  }
  if (!shown.includes('keys') && !shown.includes('locked')) return undefined;
  const what = shown.includes('keys') ? 'keys' : 'users and any keys';
  const message = `The backup was saved, but it lacks the ${what} of the v2 API. To save them, stop one member, copy its data directory, and start it again. If you do not need them, or etcd runs with \`--experimental-enable-v2v3\`, add \`--without-v2\`.`;
  return { message, isCertain: true };
}
