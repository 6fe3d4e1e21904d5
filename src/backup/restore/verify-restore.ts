import { openAdmin } from '../../etcd/admin.ts';
import type { Alarm, MemberInfo } from '../../etcd/admin-answers.ts';
import { EtcdError } from '../../etcd/error.ts';
import type { EtcdClient } from '../../etcd/client.ts';
import { readPages } from '../../etcd/read-keys.ts';
import { restoreAgain } from '../../etcd/stale-entries.ts';
import { DrillError, exitCode, messageOf } from '../../lib/errors.ts';
import { amount } from '../../lib/format.ts';
import {
  type CompareOptions,
  type Comparison,
  compareKeyspace,
} from '../compare/compare-keyspace.ts';
import { fingerprint, FingerprintSet } from '../snapshot/fingerprints.ts';
import type { SnapshotSummary } from '../snapshot/open-snapshot.ts';
import { eachKey, storedPages } from '../snapshot/stored-keys.ts';
import { openBackup } from '../take/open-backup.ts';
import { membersOf, type VerifiedBackup, verifyBackup } from '../take/verify-backup.ts';
import { isChosenStart } from './choose-bump.ts';
import { notComparable } from './not-comparable.ts';
import { requireOneNewCluster } from './one-new-cluster.ts';
import { withoutLearners } from './refuse-unfit.ts';
import { restoredRevision } from './restored-revision.ts';
import { restoredIds } from './running-members.ts';
import { staleMembers } from './stale-members.ts';
import { hashedWithinMs, newestOf, sameHash } from './same-hash.ts';
import { compareAccess, requireSameState } from './same-state.ts';

export interface VerifiedRestore {
  /** At which cluster and backup were compared. */
  readonly revision: number;
  readonly keys: number;
  /** How many of them may expire. */
  readonly leasedKeys: number;
  /** Of the cluster, when it was compared. */
  readonly newest: number;
  /** How many keys of the backup that have no lease it lacked then. */
  readonly goneKeys: number;
  /** And how many had another value. */
  readonly changedKeys: number;
  /** HashKV of every endpoint at `revision`; undefined where etcd does not hash a compacted one. */
  readonly hash: number | undefined;
  /** The voters of the restored cluster. */
  readonly members: number;
  /** Of the backed-up cluster. */
  readonly formerMembers: number;
  /** In the backup. Their passwords and roles are not compared. */
  readonly users: number;
  /** What only the backup has, such as `the user "app"`. It may have been removed since the restore. */
  readonly missingAccess: readonly string[];
  /** What only the cluster has. It may have been added since the restore. */
  readonly extraAccess: readonly string[];
  /** Members that no endpoint leads to, so it is unknown what they serve. */
  readonly notAsked: readonly MemberInfo[];
  /** They answer no linearizable read, and a restore makes none: their data is from the leader. */
  readonly learners: readonly MemberInfo[];
  /** Whether it was restored, or started, with the token and the peer addresses of the old cluster. */
  readonly hasOldIds?: true;
  /** Of the restored cluster: etcd refuses writes while one is active. */
  readonly alarms: readonly Alarm[];
}

interface HowRestored {
  readonly bump?: number;
  /** The cluster token of the restore, if it is known. */
  readonly token?: string | undefined;
  readonly skipHashCheck?: boolean;
}

/**
 * Compares every key of a restored cluster with the backup, and its members with each other. Writes
 * since the restore do not matter, but a compaction does. Throws a `DrillError`: exit code 1 if they
 * differ, 2 if they cannot be compared.
 */
export async function verifyRestore(
  path: string,
  endpoints: readonly [EtcdClient, ...EtcdClient[]],
  { bump = 0, token, ...options }: HowRestored = {},
): Promise<VerifiedRestore> {
  await using backup = await openBackup(path);
  return await compareRestored(await verifyBackup(backup, options), endpoints, { bump, token });
}

interface Comparing extends Pick<CompareOptions, 'onRead'> {
  readonly bump: number;
  readonly token: string | undefined;
  /** Read all keys once more, to count what clients have changed since the restore. */
  readonly countsChanges?: boolean;
}

/** The same for a backup that was verified before. */
export async function compareRestored(
  backup: VerifiedBackup,
  endpoints: readonly [EtcdClient, ...EtcdClient[]],
  { bump, token, countsChanges = true, onRead }: Comparing,
): Promise<VerifiedRestore> {
  const { voters: clients, ...cluster } = await requireOneNewCluster(endpoints, backup);
  const { summary } = backup;
  const { path } = summary;
  const [client] = clients;
  const expected = restoredRevision(summary, bump);
  const { revision, served, lost, changed, extra, differences } =
    (await compared(summary, client, expected, onRead)) ??
    (await comparedRaised(summary, client, expected));
  if (lost + changed + extra > 0) {
    const example = JSON.stringify(differences[0]?.key.toString());
    throw new DrillError(
      `${client.target.member} does not have the data of ${path} at revision ${revision}: ${amount(lost, 'key')} lost, ${changed} changed, ${extra} not in the backup, for example ${example}. Did you restore another backup?`,
      exitCode.violated,
    );
  }
  // Members restored from different backups agree up to the older one.
  const newest = await newestOf(clients);
  const latest = await sameHash(clients, newest);
  const admin = openAdmin(client);
  // After a compaction, the newest hash leaves out values that were overwritten.
  const hash = newest > revision ? await sameHash(clients, revision).catch(unhashed) : latest;
  const { raftIndex, version: running } = await answerOf(client, admin.status(answeredWithinMs));
  // A later backup contains this one as its history. A restore starts a new log, and each revision takes an entry.
  if (newest - revision > raftIndex)
    throw new DrillError(
      `${client.target.member} was restored from a later backup than ${path}: it is at revision ${newest}, and the backup ends at ${revision}, but it has written at most ${amount(raftIndex, 'revision')} since its restore. Verify it with that backup, or restore this one.`,
      exitCode.violated,
    );
  // These requests add entries, so a restore that fails above must not get them: it would pass after some tries.
  await requireSameState(clients);
  const ids =
    token === undefined ? [] : restoredIds(await answerOf(client, admin.memberList()), token);
  for (const each of clients) await refuseStaleMembers(each, running, ids);
  const alarms = await answerOf(client, admin.alarms(answeredWithinMs));
  const version = backup.manifest?.etcdVersion ?? summary.clusterVersion;
  const formerMembers = withoutLearners(membersOf(backup), version).length;
  const { users } = summary;
  return {
    ...cluster,
    formerMembers,
    users,
    revision,
    newest,
    keys: served,
    leasedKeys: summary.leasedKeys,
    ...(countsChanges && newest > revision
      ? await answerOf(client, countSince(client, summary))
      : { goneKeys: 0, changedKeys: 0 }),
    hash,
    alarms,
    ...(await compareAccess(client, summary)),
  };
}

async function refuseStaleMembers(
  client: EtcdClient,
  version: string,
  restored: readonly { readonly id: string }[],
): Promise<void> {
  const { member } = client.target;
  // Only the restored log has such an id, so the member has started with it, and no snapshot is needed.
  const { memberId } = await answerOf(client, openAdmin(client).status(answeredWithinMs));
  if (restored.some(({ id }) => id === memberId)) return;
  const stale = await staleMembers(client, version).catch((error: unknown) => {
    if (error instanceof EtcdError) throw notComparable(client, error);
    throw new DrillError(
      `${member} has the keys of the backup, but the members in its database could not be read: ${messageOf(error)}. Set TMPDIR to a folder with room for a snapshot.`,
      exitCode.inconclusive,
      error,
    );
  });
  if (stale.length > 0)
    throw new DrillError(
      `${member} has the keys of the backup, but its database has ${amount(stale.length, 'member')} that the cluster does not list. They return at the next restart, and since etcd 3.7 they count for the quorum. It was started without the restored write-ahead log. ${restoreAgain}.`,
      exitCode.violated,
    );
}

async function countSince(client: EtcdClient, summary: SnapshotSummary) {
  const [names, pairs] = [new FingerprintSet(), new FingerprintSet()];
  await eachKey(readPages(client, { revision: 0 }), ({ key, value }) => {
    names.add(fingerprint(key));
    pairs.add(fingerprint(key, value));
  });
  const counts = { goneKeys: 0, changedKeys: 0 };
  await eachKey(storedPages(summary), ({ key, value, lease }) => {
    if (lease !== 0n) return;
    if (!names.has(fingerprint(key))) counts.goneKeys += 1;
    else if (!pairs.has(fingerprint(key, value))) counts.changedKeys += 1;
  });
  return counts;
}

function unhashed(error: unknown): undefined {
  if (error instanceof DrillError && error.code === exitCode.inconclusive) return undefined;
  throw error;
}

const answeredWithinMs = 10_000;

const answerOf = <T>(client: EtcdClient, asking: Promise<T>): Promise<T> =>
  asking.catch((error: unknown) => {
    throw notComparable(client, error);
  });

const outOfRange = 11;

type ComparedAt = Comparison & { readonly revision: number };

/** Returns undefined if the revision is compacted. */
async function compared(
  summary: SnapshotSummary,
  client: EtcdClient,
  revision: number,
  onRead?: CompareOptions['onRead'],
): Promise<ComparedAt | undefined> {
  try {
    return { revision, ...(await compareKeyspace(summary, client, { revision, onRead })) };
  } catch (error) {
    if (!(error instanceof EtcdError)) throw error;
    if (error.code !== outOfRange) throw notComparable(client, error);
    if (error.details.includes('compacted')) return undefined;
    const why =
      revision > summary.revision
        ? 'at which this backup restores: it was restored from another backup, or without this `--bump-revision`'
        : 'at which the backup ends: it was not restored from this backup';
    throw new DrillError(
      `${client.target.member} has not reached revision ${revision}, ${why}.`,
      exitCode.violated,
      error,
    );
  }
}

/**
 * Compares the oldest revision that is left. After a restore with a raised revision, that is the restored one, unless the
 * cluster has compacted since.
 */
async function comparedRaised(
  summary: SnapshotSummary,
  client: EtcdClient,
  expected: number,
): Promise<ComparedAt> {
  const { compactRevision } = await answerOf(client, openAdmin(client).hashKv(0, hashedWithinMs));
  const found = await compared(summary, client, compactRevision);
  if (found && (found.lost + found.changed + found.extra === 0 || isChosenStart(compactRevision)))
    return found;
  throw new DrillError(
    `${client.target.member} has compacted revision ${expected}, and its oldest revision, ${compactRevision}, differs from the backup. It was restored from another backup, or has compacted later writes: verify a restore right after the start.`,
    exitCode.inconclusive,
  );
}
