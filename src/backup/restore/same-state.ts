import { openAdmin, patientMs } from '../../etcd/admin.ts';
import { type EtcdClient, openClient } from '../../etcd/client.ts';
import { Auth } from '../../etcd/proto/etcd_pb.js';
import { rpc } from '../../etcd/rpc.ts';
import { DrillError, exitCode, messageOf } from '../../lib/errors.ts';
import { notComparable } from './not-comparable.ts';

/**
 * Compares what makes no revision, and so is in no hash: authentication, users, alarms and leases. Throws a
 * `DrillError`: exit code 1 if the endpoints differ, 2 if one does not answer.
 */
export async function requireSameState(clients: readonly EtcdClient[]): Promise<void> {
  if (clients.length === 1) return;
  const read = () => Promise.all(clients.map(stateOf));
  // Clients may change it meanwhile. What one member has before and after, every other one must have in between.
  const [before, between, after] = [await read(), await read(), await read()];
  for (const [index, { member, entries }] of before.entries())
    for (const entry of entries) {
      const other = between.find((each) => !each.entries.has(entry));
      if (other && after[index]?.entries.has(entry))
        throw new DrillError(
          `${member} has ${entry}, but ${other.member} does not: they were not restored from the same backup. Stop them all and restore them from one.`,
          exitCode.violated,
        );
    }
}

async function stateOf(client: EtcdClient) {
  const admin = openAdmin(client);
  try {
    // This goes through the log, so the member has caught up when it lists its leases.
    const alarms = await admin.alarms(patientMs);
    const entries = new Set([
      ...((await hasAuth(client)) ? ['authentication on'] : []),
      ...alarms.map(({ alarm }) => `the alarm ${alarm}`),
      ...(await admin.users()).map((name) => `the user ${JSON.stringify(name)}`),
      // As etcdctl prints them.
      ...(await admin.leases()).map(
        (id) => `the lease ${BigInt(id).toString(16).padStart(16, '0')}`,
      ),
    ]);
    return { member: client.target.member, entries };
  } catch (error) {
    throw notComparable(client, error);
  }
}

/** etcd 3.4 has no AuthStatus call, so this tries to log in without a name. */
async function hasAuth({ target: { member, address, tls } }: EtcdClient): Promise<boolean> {
  await using client = openClient({ member, address, ...(tls && { tls }) });
  try {
    await rpc(client, Auth.method.authenticate, {}, patientMs);
  } catch (error) {
    if (messageOf(error).includes('authentication is not enabled')) return false;
    if (!messageOf(error).includes('authentication failed')) throw error;
  }
  return true;
}
