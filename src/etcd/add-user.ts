import type { Permission } from './permissions.ts';
import type { EtcdClient } from './client.ts';
import { Auth, Permission_Type } from './proto/etcd_pb.js';
import { rpc } from './rpc.ts';

const deadlineMs = 10_000;
const types = {
  read: Permission_Type.READ,
  write: Permission_Type.WRITE,
  readwrite: Permission_Type.READWRITE,
};

export interface NewUser {
  readonly name: string;
  /** A function, so that printing the object does not reveal it. */
  readonly password: () => string;
  readonly permissions: readonly Permission[];
}

/** Creates a user, and a role of the same name with these permissions. */
export async function addUser(
  root: EtcdClient,
  { name, password, permissions }: NewUser,
): Promise<void> {
  const { method } = Auth;
  await rpc(root, method.userAdd, { name, password: password() }, deadlineMs);
  await rpc(root, method.roleAdd, { name }, deadlineMs);
  await rpc(root, method.userGrantRole, { user: name, role: name }, deadlineMs);
  for (const permission of permissions) await grant(root, name, permission);
}

export async function grant(
  root: EtcdClient,
  role: string,
  { type, key, end = '' }: Permission,
): Promise<void> {
  const perm = { permType: types[type], key: Buffer.from(key), rangeEnd: Buffer.from(end) };
  await rpc(root, Auth.method.roleGrantPermission, { name: role, perm }, deadlineMs);
}

/** Sets the password of a user. */
export async function changePassword(
  root: EtcdClient,
  name: string,
  password: () => string,
): Promise<void> {
  const request = { name, password: password() };
  await rpc(root, Auth.method.userChangePassword, request, deadlineMs);
}
