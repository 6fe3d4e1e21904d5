import { EtcdError, isCompacted, isFutureRevision } from '../../etcd/error.ts';
import { openAdmin } from '../../etcd/admin.ts';
import { type EtcdClient, openClient } from '../../etcd/client.ts';
import { InAnotherCluster } from '../../etcd/by-cluster.ts';
import { compareHashes } from '../../etcd/compare-hashes.ts';
import { findLacking, mostUsers, unhashedReader, userEntry } from '../../etcd/compare-unhashed.ts';
import { askForAccess } from '../../etcd/read-access.ts';
import type { Silence } from '../../etcd/explain-silence.ts';
import type { FoundCluster, FoundMember } from '../../etcd/find-members.ts';
import { hashInTurn, mostHashedBytes } from '../../etcd/hash-in-turn.ts';
import { isProxy } from '../../etcd/is-proxy.ts';
import { DrillError, exitCode, messageOf } from '../../lib/errors.ts';
import { listed } from '../../lib/listed.ts';
import { amount, visible } from '../../lib/format.ts';
import type { SnapshotSummary } from '../snapshot/open-snapshot.ts';
import { readRevisions } from './acknowledged.ts';
import { comparePages } from './compare-pages.ts';

/** The other members at the revision of a backup, by name. */
export interface DataComparison {
  readonly same: readonly string[];
  /** Fewer than those that have the data of the backup. */
  readonly different: readonly string[];
  /** Each with the reason: `m3 (permission denied)`. */
  readonly notCompared: readonly string[];
  /** What the backup has, but is compared with no member. */
  readonly neverCompared?: string;
  /** How many keys a member counts, but no longer has in its database. */
  readonly lostKeys?: number;
}

export interface CompareOptions {
  /** A larger database is compared by pages, because writes wait while a member hashes it. */
  readonly mostHashedBytes?: number;
  /** `countKeys` of the source at the revision of the backup, if it was asked already. */
  readonly sourceCount?: Promise<number | string> | undefined;
  readonly signal?: AbortSignal;
}

/**
 * Compares the data of the member that served a backup with that of the others, because etcd itself rarely notices a
 * difference. `cluster` is the reason if the members are unknown. Throws a `DrillError` with exit code 1 unless most
 * members have the data of the backup.
 */
export async function compareData(
  source: EtcdClient,
  backup: Backup,
  cluster: FoundCluster | string,
  options: CompareOptions = {},
): Promise<DataComparison> {
  await requireSameAccess(source, backup);
  const comparison = await compareMembers(source, backup, cluster, options);
  const members = typeof cluster === 'string' ? [] : cluster.members;
  const alike = members.filter(
    ({ name, target }) =>
      target.address !== source.target.address && !comparison.different.includes(name),
  );
  await using clients = new AsyncDisposableStack();
  // A member that was restarted no longer counts lost keys, so all are asked.
  const counts = await Promise.all([
    options.sourceCount ?? countKeys(source, backup.revision),
    ...alike.map(({ target }) => countKeys(clients.use(openClient(target)), backup.revision)),
  ]);
  // A proxy with a namespace counts only its own.
  const hasMore = members.length > 0 && typeof counts[0] === 'number' && counts[0] < backup.keys;
  if (hasMore && !(await isProxy(source)))
    throw new DrillError(
      `The snapshot of ${source.target.member} has ${amount(backup.keys, 'key')}, but that member counts only ${counts[0]}: its database is damaged. Take the backup from another member, and replace this one.`,
      exitCode.violated,
    );
  const lostKeys = Math.max(...counts.filter((count) => typeof count === 'number')) - backup.keys;
  const uncounted = typeof counts[0] === 'string' ? [`the number of keys (${counts[0]})`] : [];
  return {
    ...comparison,
    notCompared: [...uncounted, ...comparison.notCompared],
    ...(lostKeys > 0 && { lostKeys }),
  };
}

/** A member reads this from its database only when it starts. A restore would serve all keys without a login. */
async function requireSameAccess(
  source: EtcdClient,
  { authEnabled, users }: Backup,
): Promise<void> {
  if (authEnabled || users === 0 || (await askForAccess([source.target])).hasAuth !== true) return;
  const { member } = source.target;
  throw new DrillError(
    `${member} has authentication on, but its snapshot has it off. Unless it was just switched on, the database of ${member} is damaged: take the backup from another member, and replace ${member}.`,
    exitCode.violated,
  );
}

type Backup = Pick<
  SnapshotSummary,
  'path' | 'revision' | 'keys' | 'authEnabled' | 'users' | 'roles'
>;

async function compareMembers(
  source: EtcdClient,
  backup: Backup,
  cluster: FoundCluster | string,
  options: CompareOptions,
): Promise<DataComparison> {
  const { revision, authEnabled } = backup;
  const cannot = (reason: string) => ({ same: [], different: [], notCompared: [reason] });
  if (typeof cluster === 'string') return cannot(cluster);
  const { members, missing, behind } = cluster;
  const [id, ...sharing] = behind.get(source.target.address) ?? [];
  const own = members.find(({ info }) => info.id === id);
  if (own === undefined || sharing.length > 0)
    return cannot(`${source.target.member} leads to several members`);
  const others = members.filter((each) => each !== own && !each.info.isLearner);
  const byKeys = await compareKeys(source, backup, own, others, options);
  const drifts = await driftsOf(own, others);
  const lacking = await lackedBy(own, others, authEnabled);
  const [ownLacks, ...theyLack] = lacking.map((entries) => entries?.join());
  const results = others.map(({ name }, index): Result & { name: string } => {
    const [drift, lacks] = [drifts[index], theyLack[index]];
    const { data = 'same' } = byKeys[index] ?? {};
    if (data === 'same' && ownLacks !== undefined && lacks !== undefined && lacks !== ownLacks)
      return { name, data: `lacks ${lacks}` };
    return drift === 'ahead' || drift === 'behind'
      ? { name, data: drift }
      : { name, ...byKeys[index] };
  });
  const same = results.filter(({ data }) => data === 'same').map(({ name }) => name);
  const differing = results.filter(({ data }) => data !== undefined && data !== 'same');
  const different = differing.map(({ name }) => name);
  // Where only revisions differ, a member with the revision of the backup supports it, too.
  const supporters = differing.some(({ data }) => typeof data === 'number')
    ? same.length
    : results.filter(({ data }, index) => (data ? data === 'same' : drifts[index] === 'none'))
        .length;
  // A backup with a user or lease too many has lost nothing, and is better than none.
  const hasAll = ownLacks === '' && differing.every(({ data }) => `${data}`.startsWith('lacks'));
  if (different.length > supporters && !hasAll) {
    const groups = [...Map.groupBy(differing, ({ data }) => data).values()];
    const isOutvoted = groups.some(({ length }) => length > supporters + 1);
    const [example] = lacking[0] ?? [];
    const where = `at revision ${revision}${example ? `: it lacks ${visible(example)}` : ''}`;
    throw differs(own.name, different, isOutvoted, where);
  }
  const unlisted = others
    .filter((_, index) => ownLacks === undefined || theyLack[index] === undefined)
    .flatMap(({ name }) => (same.includes(name) ? name : []));
  return {
    same,
    different,
    notCompared: [
      ...(unlisted.length > 0 ? [`the users and leases of ${listed(unlisted)}`] : []),
      ...results.flatMap(({ name, reason }) => (reason === undefined ? [] : `${name} (${reason})`)),
      ...missing.map(({ info, silence }) => `${info.name || info.id} (${whyMissing(silence)})`),
    ],
    ...(others.length > 0 && neverCompared(backup)),
  };
}

async function compareKeys(
  source: EtcdClient,
  backup: Backup,
  own: FoundMember,
  others: readonly FoundMember[],
  options: CompareOptions,
): Promise<Result[]> {
  const { dbSizeInUseBytes: size = own.status.dbSizeBytes } = own.status;
  if (size > (options.mostHashedBytes ?? mostHashedBytes))
    return comparePages(source, backup, others, options.signal);
  const hashed: Result[] = [];
  for (const at of await revisionsToHash(source, backup.revision))
    for (const [index, result] of (await byHash(source, own, others, at)).entries())
      hashed[index] = worse(hashed[index] ?? result, result);
  return hashed;
}

function neverCompared({
  authEnabled,
  users,
  roles,
}: Backup): Pick<DataComparison, 'neverCompared'> {
  if (users + roles === 0) return {};
  const parts = [
    'passwords',
    users > mostUsers ? 'roles' : 'unused roles',
    ...(authEnabled ? ['whether the other members have authentication on'] : []),
  ];
  return { neverCompared: listed(parts) };
}

/** A string is why it did not count. */
export const countKeys = (client: EtcdClient, revision: number): Promise<number | string> =>
  openAdmin(client)
    .countKeys(revision)
    .catch((error: unknown) => (error instanceof EtcdError ? error.details : messageOf(error)));

/** A member next to the one that served the backup. */
interface Result {
  /** A number is its hash, which differs. */
  readonly data?: 'same' | 'ahead' | 'behind' | `lacks ${string}` | number;
  /** Why it was not compared. */
  readonly reason?: string;
}

/** A member forgets the hash of a compaction when it restarts. The next one covers the rest. */
function worse(ofCompaction: Result, next: Result): Result {
  if (typeof ofCompaction.data === 'number' && typeof next.data !== 'number') return ofCompaction;
  const isInPart = ofCompaction.data === undefined && next.data === 'same';
  return isInPart ? { ...next, reason: 'the values that the next write replaced' } : next;
}

/** For the revision of a compaction, etcd repeats the hash of that time. That of the next one lacks the values that it replaced. */
async function revisionsToHash(source: EtcdClient, revision: number): Promise<number[]> {
  const before = await countKeys(source, revision - 1);
  if (!isCompacted(before) || typeof (await countKeys(source, revision)) === 'string')
    return [revision];
  // Without an answer, the hash fails too, and says so.
  const status = await openAdmin(source)
    .status()
    .catch(() => undefined);
  return (status?.revision ?? 0) > revision ? [revision, revision + 1] : [revision];
}

async function byHash(
  source: EtcdClient,
  own: FoundMember,
  others: readonly FoundMember[],
  revision: number,
): Promise<Result[]> {
  // Releases hash differently.
  const alike = others.filter(({ status }) => status.version === own.status.version);
  const [ownHash, ...hashes] = alike.length > 0 ? await hashesOf(source, alike, revision) : [];
  return others.map((member) => {
    if (!alike.includes(member)) return { reason: `it runs etcd ${member.status.version}` };
    const { hash, compactRevision, notHashed } = hashes[alike.indexOf(member)] ?? {};
    const reason = ownHash?.notHashed ?? notHashed;
    if (hash === undefined || ownHash?.hash === undefined)
      return { reason: isFutureRevision(reason) ? behindAt(revision) : (reason ?? 'no answer') };
    const data = compareHashes([ownHash, { hash, compactRevision }]);
    if (data === 'unknown') return { reason: 'it has compacted another revision' };
    return { data: data === 'same' ? data : hash };
  });
}

/** The users and leases that each lacks. A member without a leader cannot list them. */
async function lackedBy(own: FoundMember, others: readonly FoundMember[], authEnabled: boolean) {
  const asked = [own, ...others].filter(({ status }) => status.leader !== undefined);
  if (asked.length < 2 || !asked.includes(own)) return [];
  await using clients = new AsyncDisposableStack();
  const readUnhashed = unhashedReader();
  const lacking = await findLacking(
    asked.map(({ target }) => clients.use(openClient(target))),
    async (client) => {
      const entries = await readUnhashed(openAdmin(client)).catch(() => undefined);
      // With authentication on, the question is logged as a failed login. It cannot be on without root.
      if (authEnabled || !entries?.includes(userEntry('root'))) return entries;
      const { hasAuth } = await askForAccess([client.target]);
      return hasAuth === 'unknown'
        ? undefined
        : [...entries, ...(hasAuth ? ['authentication'] : [])];
    },
  );
  return [own, ...others].map((member) => lacking[asked.indexOf(member)]);
}

/** A later linearizable read never has a lower revision, unless the data differs. Undefined without an answer. */
async function driftsOf(own: FoundMember, others: readonly FoundMember[]) {
  if (others.length === 0) return [];
  const [before] = await readRevisions([own]);
  const theirs = await readRevisions(others);
  const [after] = await readRevisions([own]);
  return theirs.map((revision) => {
    if (before === undefined || revision === undefined || after === undefined) return undefined;
    if (revision < before) return 'behind';
    return revision > after ? 'ahead' : 'none';
  });
}

/** A member that runs alone is worth a look, one that is down is told by its name. */
const whyMissing = (silence: Silence | undefined): string =>
  silence?.error instanceof InAnotherCluster ? silence.error.message : 'no answer';

const behindAt = (revision: number): string =>
  `it has not reached revision ${revision}: it lags, or its data differs`;

/** The source is asked over the connection that served the backup: a balancer may lead a new one elsewhere. */
async function hashesOf(source: EtcdClient, members: readonly FoundMember[], revision: number) {
  const clients = members.map(({ target }) => openClient(target));
  try {
    return await hashInTurn(
      [source, ...clients].map((client) => ({ admin: openAdmin(client) })),
      revision,
    );
  } finally {
    for (const client of clients) await client[Symbol.asyncDispose]();
  }
}

function differs(
  name: string,
  different: readonly string[],
  isOutvoted: boolean,
  where: string,
): DrillError {
  const remedy = isOutvoted
    ? `Take the backup from another member, and replace ${name}.`
    : 'Nothing tells which is right: keep a snapshot of each and the backups that you have, and start the members that are missing.';
  return new DrillError(
    `The data of ${name} differs from that of ${listed(different)} ${where}. ${remedy}`,
    exitCode.violated,
  );
}
