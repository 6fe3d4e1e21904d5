import { z } from 'zod';
import type { EtcdTarget } from '../client.ts';
import { getHttp } from '../get-http.ts';
import type { ClusterState } from '../diagnosis/state.ts';

const answer = z.object({ node: z.object({ nodes: z.array(z.unknown()).optional() }) });

/**
 * Asks the v2 API for keys. Without any, files of the members may still have some, and users of the v2 API: only
 * `etcdutl check v2store` can tell.
 */
export async function readV2Keys(
  members: readonly EtcdTarget[],
): Promise<NonNullable<ClusterState['v2Keys']>> {
  // All members have the keys, but only those with `--enable-v2` show them.
  const shown = await Promise.all(members.map(showsKeys));
  return shown.includes(true) ? 'some' : 'unknown';
}

async function showsKeys(target: EtcdTarget): Promise<boolean> {
  try {
    const { status, body } = await getHttp(target, '/v2/keys/', 2000);
    if (status !== 200) return false;
    const { nodes = [] } = answer.parse(JSON.parse(body)).node;
    return nodes.length > 0;
  } catch {
    return false; // the API is off, as it is by default, or the port serves only gRPC
  }
}
