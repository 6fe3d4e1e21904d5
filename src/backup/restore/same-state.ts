import { openAdmin, patientMs } from '../../etcd/admin.ts';
import type { EtcdClient } from '../../etcd/client.ts';
import { findLacking, readUnhashed, userEntry } from '../../etcd/compare-unhashed.ts';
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
  const lacking = await findLacking(clients, stateOf);
  const lacks = lacking.findIndex((entries) => entries?.length);
  const [entry] = lacking[lacks] ?? [];
  if (entry === undefined) return;
  const has = lacking.findIndex((entries) => !entries?.includes(entry));
  throw new DrillError(
    `${clients[has]?.target.member} has ${entry}, but ${clients[lacks]?.target.member} does not: they were not restored from the same backup. Stop them all and restore them from one.`,
    exitCode.violated,
  );
}

/** The authentication and the users of the backup that the cluster lacks. Leases may expire, and alarms are disarmed. */
export async function missingAccess(
  client: EtcdClient,
  { path, authEnabled }: SnapshotSummary,
): Promise<string[]> {
  using file = openSnapshotFile(path);
  const expected = accessOf(authEnabled, readUserNames(file));
  if (expected.length === 0) return [];
  const entries = await stateOf(client);
  return expected.filter((entry) => !entries.includes(entry));
}

const accessOf = (hasAuth: boolean, users: readonly string[]): string[] => [
  ...(hasAuth ? ['authentication on'] : []),
  ...users.map(userEntry),
];

async function stateOf(client: EtcdClient) {
  const admin = openAdmin(client);
  try {
    const alarms = await admin.alarms(patientMs);
    const { hasAuth } = await askForAccess([client.target]);
    if (typeof hasAuth !== 'boolean')
      throw new Error('it did not say whether authentication is on');
    return [
      ...accessOf(hasAuth, []),
      ...alarms.map(({ alarm }) => `the alarm ${alarm}`),
      ...(await readUnhashed(admin)),
    ];
  } catch (error) {
    throw notComparable(client, error);
  }
}
