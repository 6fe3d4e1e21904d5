import { openAdmin, patientMs } from '../../etcd/admin.ts';
import type { EtcdClient } from '../../etcd/client.ts';
import { askForAccess } from '../../etcd/diagnosis/read-access.ts';
import { DrillError, exitCode } from '../../lib/errors.ts';
import { readUserNames } from '../snapshot/cluster-state.ts';
import type { SnapshotSummary } from '../snapshot/open-snapshot.ts';
import { openSnapshotFile } from '../snapshot/snapshot-file.ts';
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

/** The authentication and the users of the backup that the cluster lacks. Leases may expire, and alarms are disarmed. */
export async function missingAccess(
  client: EtcdClient,
  { path, authEnabled }: SnapshotSummary,
): Promise<string[]> {
  using file = openSnapshotFile(path);
  const expected = accessOf(authEnabled, readUserNames(file));
  if (expected.length === 0) return [];
  const { entries } = await stateOf(client);
  return expected.filter((entry) => !entries.has(entry));
}

const accessOf = (hasAuth: boolean, users: readonly string[]): string[] => [
  ...(hasAuth ? ['authentication on'] : []),
  ...users.map((name) => `the user ${JSON.stringify(name)}`),
];

async function stateOf(client: EtcdClient) {
  const admin = openAdmin(client);
  try {
    // This goes through the log, so the member has caught up when it lists its leases.
    const alarms = await admin.alarms(patientMs);
    const { hasAuth } = await askForAccess([client.target]);
    if (typeof hasAuth !== 'boolean')
      throw new Error('it did not say whether authentication is on');
    const entries = new Set([
      ...accessOf(hasAuth, await admin.users()),
      ...alarms.map(({ alarm }) => `the alarm ${alarm}`),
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
