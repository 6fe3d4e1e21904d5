import { addUser } from './add-user.ts';
import type { EtcdClient } from './client.ts';
import { Auth } from './proto/etcd_pb.js';
import { rpc } from './rpc.ts';

/** May only use the keys of the load. */
export const applicationUser = 'drill-application';

const deadlineMs = 10_000;

export interface Passwords {
  readonly root: () => string;
  readonly application: () => string;
}

/** Creates `root` and the application's user, who may use the keys with this prefix, and enables authentication. */
export async function enableAuth(
  root: EtcdClient,
  passwords: Passwords,
  prefix: string,
): Promise<void> {
  await addUser(root, { name: 'root', password: passwords.root, permissions: [] });
  // No key of drill contains `~`.
  const everyKey = { type: 'readwrite', key: prefix, end: `${prefix}~` } as const;
  const { application: password } = passwords;
  await addUser(root, { name: applicationUser, password, permissions: [everyKey] });
  await switchAuth(root, 'on');
  // Until now the client had no token, because none was needed.
  root.authorization?.forget();
}

/** Switches authentication on or off. Users and roles stay. */
export async function switchAuth(root: EtcdClient, state: 'on' | 'off'): Promise<void> {
  if (state === 'on') await rpc(root, Auth.method.authEnable, {}, deadlineMs);
  else await rpc(root, Auth.method.authDisable, {}, deadlineMs);
}
