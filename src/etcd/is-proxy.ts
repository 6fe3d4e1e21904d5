import { openAdmin } from './admin.ts';
import type { EtcdClient } from './client.ts';

/** An `etcd grpc-proxy` lists itself as a member without an id. False if the members cannot be listed. */
export async function isProxy(client: EtcdClient): Promise<boolean> {
  const listed = await openAdmin(client)
    .memberList({ linearizable: false })
    .catch(() => []);
  return listed.some(({ id }) => id === '0');
}
