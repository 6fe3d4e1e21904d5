import minorOf from 'semver/functions/minor.js';
import { openAdmin, patientMs } from '../../etcd/admin.ts';
import type { EtcdClient } from '../../etcd/client.ts';
import { snapshot } from '../../etcd/snapshot.ts';
import { unnamedFile } from '../../lib/unnamed-file.ts';
import { readClusterState } from '../snapshot/cluster-state.ts';
import { openSnapshotFile } from '../snapshot/snapshot-file.ts';

const idleMs = 30_000;

/**
 * The ids that the database of a member has, but not its member list, as after a start on a restored database without
 * its log. After the next start, 3.6 lists them, and 3.7 also counts them as voters. Only a snapshot shows them.
 */
export async function staleMembers(client: EtcdClient, version: string): Promise<string[]> {
  if (minorOf(version) < 6) return [];
  const list = () => openAdmin(client).memberList({ linearizable: false }, patientMs);
  const before = await list();
  const stored = await storedIds(client);
  const listed = [...before, ...(await list())].map(({ id }) => id);
  return stored.filter((id) => !listed.includes(id));
}

async function storedIds(client: EtcdClient): Promise<string[]> {
  await using file = await unnamedFile();
  for await (const chunk of snapshot(client, { idleMs })) await file.writeFile(chunk);
  using database = openSnapshotFile(`/dev/fd/${file.fd}`);
  return readClusterState(database).members.map(({ id }) => id);
}
