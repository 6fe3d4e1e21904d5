import { z } from 'zod';
import type { EtcdTarget } from '../../etcd/client.ts';
import { getHttp } from '../../etcd/get-http.ts';
import type { ClusterState } from '../state.ts';

const answer = z.object({ node: z.object({ nodes: z.array(z.unknown()).optional() }) });

/**
 * Asks the v2 API for keys. Without any, files of the members may still have some, and users of the v2 API: only
 * `etcdutl check v2store` can tell.
 */
export async function readV2Keys(
  members: readonly EtcdTarget[],
): Promise<NonNullable<ClusterState['v2Keys']>> {
  // All members have the keys, but only those with `--enable-v2` show them.
  const shown = await Promise.all(members.map(askForKeys));
  if (shown.includes('keys')) return 'some';
  if (shown.includes('empty')) return 'served';
  if (shown.includes('locked')) return 'locked';
  return shown.includes('error') ? 'unread' : 'unknown';
}

/** etcd lists no name that begins with `_`. These are the folders of fleet and of the discovery service. */
const folders = ['', '_coreos.com', '_etcd'];

/** `locked`: the v2 API has authentication on, so somebody has used it. */
export async function askForKeys(
  target: EtcdTarget,
): Promise<'keys' | 'empty' | 'off' | 'locked' | 'error'> {
  try {
    for (const folder of folders) {
      const { status, body } = await getHttp(target, `/v2/keys/${folder}`, 2000);
      if (status === 401) return 'locked';
      if (status === 404 && folder === '') return 'off';
      if (status === 404) continue;
      if (status !== 200) return 'error';
      if (answer.parse(JSON.parse(body)).node.nodes?.length) return 'keys';
    }
    return 'empty';
  } catch {
    return 'error';
  }
}
