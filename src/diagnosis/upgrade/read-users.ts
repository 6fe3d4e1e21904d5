import { openAdmin } from '../../etcd/admin.ts';
import { type EtcdTarget, openClient } from '../../etcd/client.ts';
import type { ClusterState } from '../state.ts';

/** Users stay when authentication is turned off. Only a downgrade from 3.5 depends on them. */
export async function readUsers(
  { clusterVersion, hasAuth }: Pick<ClusterState, 'clusterVersion' | 'hasAuth'>,
  voter: EtcdTarget | undefined,
): Promise<Pick<ClusterState, 'hasUsers'>> {
  if (hasAuth !== false || clusterVersion !== '3.5.0' || !voter) return {};
  await using client = openClient(voter);
  const users = await openAdmin(client)
    .users()
    .catch(() => undefined);
  return { hasUsers: users === undefined ? 'unknown' : users.length > 0 };
}
