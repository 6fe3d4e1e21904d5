import { openAdmin, patientMs } from '../../etcd/admin.ts';
import type { EtcdClient } from '../../etcd/client.ts';
import { findLacking, unhashedReader, userEntry } from '../../etcd/compare-unhashed.ts';
import { askForAccess } from '../../etcd/read-access.ts';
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
  const read = unhashedReader();
  const lacking = await findLacking(clients, (client) => stateOf(client, read));
  const lacks = lacking.findIndex((entries) => entries?.length);
  const [entry] = lacking[lacks] ?? [];
  if (entry === undefined) return;
  const has = lacking.findIndex((entries) => !entries?.includes(entry));
  throw new DrillError(
    `${clients[has]?.target.member} has ${entry}, but ${clients[lacks]?.target.member} does not: they were not restored from the same backup. Stop them all and restore them from one.`,
    exitCode.violated,
  );
}

/** The authentication and the users that only the backup or only the cluster has. Leases may expire, and alarms are disarmed. */
export async function compareAccess(client: EtcdClient, summary: SnapshotSummary) {
  using file = openSnapshotFile(summary);
  const expected = accessOf(summary.authEnabled, readUserNames(file));
  const found = await answerOf(client, async () =>
    accessOf(await hasAuthOn(client), await openAdmin(client).users()),
  );
  return {
    missingAccess: expected.filter((entry) => !found.includes(entry)),
    extraAccess: found.filter((entry) => !expected.includes(entry)),
  };
}

const accessOf = (hasAuth: boolean, users: readonly string[]): string[] => [
  ...(hasAuth ? ['authentication on'] : []),
  ...users.map(userEntry),
];

const stateOf = (
  client: EtcdClient,
  readUnhashed: ReturnType<typeof unhashedReader>,
): Promise<string[]> =>
  answerOf(client, async () => {
    const admin = openAdmin(client);
    const alarms = await admin.alarms(patientMs);
    return [
      ...accessOf(await hasAuthOn(client), []),
      ...alarms.map(({ alarm }) => `the alarm ${alarm}`),
      ...(await readUnhashed(admin)),
    ];
  });

async function hasAuthOn({ target }: EtcdClient): Promise<boolean> {
  const { hasAuth } = await askForAccess([target]);
  if (typeof hasAuth !== 'boolean') throw new Error('it did not say whether authentication is on');
  return hasAuth;
}

const answerOf = <T>(client: EtcdClient, ask: () => Promise<T>): Promise<T> =>
  ask().catch((error: unknown) => {
    throw notComparable(client, error);
  });
