import minorOf from 'semver/functions/minor.js';
import { openAdmin } from '../../../etcd/admin.ts';
import { toHex } from '../../../etcd/admin-answers.ts';
import type { EtcdClient } from '../../../etcd/client.ts';
import { Auth, KV, Lease } from '../../../etcd/proto/etcd_pb.js';
import { readVersion } from '../../../etcd/read-version.ts';
import { provisionalVersion } from '../../../etcd/releases/releases.ts';
import { rpc } from '../../../etcd/rpc.ts';
import { DrillError } from '../../../lib/errors.ts';
import type { Header } from '../files/header.ts';
import type { Reading } from './chain-writer.ts';

// What a follower asks its member besides the watch. Each function throws `EtcdError`.

/** A linearizable read, which a member that is cut off or far behind does not answer. */
export async function readNewest(
  client: EtcdClient,
  deadlineMs: number,
): Promise<Reading & { readonly clusterId: string }> {
  const askedMs = Date.now();
  const request = { key: Buffer.of(0), countOnly: true };
  const { header } = await rpc(client, KV.method.range, request, deadlineMs);
  return { askedMs, revision: Number(header?.revision ?? 0n), clusterId: toHex(header?.clusterId) };
}

/** What changes without an event. */
export interface Settings {
  readonly auth: Header['auth'];
  /** Empty below etcd 3.6. */
  readonly storageVersion: string;
}

export async function readSettings(client: EtcdClient, deadlineMs: number): Promise<Settings> {
  const { version, storageVersion = '' } = await openAdmin(client).status(deadlineMs);
  requireFollowable(version);
  // The next request would end members of 3.4 in the same cluster. k3s serves no HTTP, and never goes back to 3.4.
  const told = minorOf(version) === 5 && (await readVersion(client.target).catch(() => undefined));
  if (told && /^\d/.test(told.cluster) && told.cluster !== provisionalVersion)
    requireFollowable(told.cluster);
  const { enabled, authRevision } = await rpc(client, Auth.method.authStatus, {}, deadlineMs);
  return { auth: { enabled, revision: Number(authRevision) }, storageVersion };
}

export function requireFollowable(version: string): void {
  if (minorOf(version) >= 5) return;
  throw new DrillError(
    `The cluster runs etcd 3.${minorOf(version)}, which does not tell when users or roles change. Upgrade it to 3.5, or take full backups without \`--follow\` and \`--incremental\`.`,
  );
}

/** In seconds, as it was granted; 0 if the lease is gone. */
export async function readTimeToLive(
  client: EtcdClient,
  id: bigint,
  deadlineMs: number,
): Promise<number> {
  const request = { ID: BigInt.asIntN(64, id) };
  return Number((await rpc(client, Lease.method.leaseTimeToLive, request, deadlineMs)).grantedTTL);
}
