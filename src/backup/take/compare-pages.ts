import { openAdmin } from '../../etcd/admin.ts';
import { type EtcdClient, openClient } from '../../etcd/client.ts';
import { EtcdError, isCompacted } from '../../etcd/error.ts';
import type { FoundMember } from '../../etcd/find-members.ts';
import { readPages } from '../../etcd/read-keys.ts';
import { quorum } from '../../facts/quorum.ts';
import { amount, count } from '../../lib/format.ts';
import { recordOf } from '../compare/key-record.ts';
import { FingerprintSet } from '../snapshot/fingerprints.ts';
import type { SnapshotSummary } from '../snapshot/open-snapshot.ts';
import { eachKey, storedPages } from '../snapshot/stored-keys.ts';

/** What a member serves at the revision of a backup. */
export interface PagesResult {
  /** A number stands for the differences: members with the same data have the same one. */
  readonly data?: 'same' | number;
  /** Why not everything was compared. */
  readonly reason?: string;
  /** How many keys it counts, if the backup has fewer. Its keys are then not read. */
  readonly counted?: number;
}

type Backup = Pick<SnapshotSummary, 'path' | 'revision' | 'keys'>;

/**
 * Compares the keys of a backup with pages that other members serve. Unlike a hash, that delays no write, but it takes
 * about as long as the backup. So it ends with the first member that has the same keys.
 */
export async function comparePages(
  source: EtcdClient,
  backup: Backup,
  members: readonly FoundMember[],
  signal?: AbortSignal,
): Promise<PagesResult[]> {
  if (members.length === 0) return [];
  const records = new FingerprintSet();
  await eachKey(storedPages(backup, signal), (kv) => void records.add(recordOf(kv)));
  const results = new Map<FoundMember, PagesResult>();
  const leads = ({ status }: FoundMember): number => Number(status.leader === status.memberId);
  for (const member of members.toSorted((a, b) => leads(a) - leads(b))) {
    await using client = openClient(member.target);
    const result = await compareMember(client, backup, records, signal);
    results.set(member, result);
    if (result.data === 'same') break;
  }
  const unread = { reason: 'for a database of this size, one member that agrees is enough' };
  const all = members.map((member): PagesResult => results.get(member) ?? unread);
  const outvoting = await outvotingCount(source, backup, all);
  if (outvoting === undefined) return all;
  return all.map((result) => (result.counted === outvoting ? { data: outvoting } : result));
}

/** The higher number of keys that a majority counts, unless the source counts it too: then all of them have lost those keys. */
async function outvotingCount(
  source: EtcdClient,
  { revision }: Backup,
  others: readonly PagesResult[],
): Promise<number | undefined> {
  const counts = others.flatMap(({ counted }) => counted ?? []);
  const ofMajority = counts.find(
    (each) => counts.filter((other) => other === each).length >= quorum(others.length + 1),
  );
  if (ofMajority === undefined) return undefined;
  try {
    return (await openAdmin(source).countKeys(revision)) === ofMajority ? undefined : ofMajority;
  } catch (error) {
    if (error instanceof EtcdError) return undefined; // The members stay "not compared".
    throw error;
  }
}

async function compareMember(
  client: EtcdClient,
  { revision, keys }: Backup,
  records: FingerprintSet,
  signal: AbortSignal | undefined,
): Promise<PagesResult> {
  let [matched, different, digest] = [0, 0, 0];
  try {
    // A member counts keys that it has lost, and a read of one ends it.
    const counted = await openAdmin(client).countKeys(revision);
    if (counted > keys) return { counted, reason: `it counts ${amount(counted, 'key')}` };
    for await (const page of readPages(client, { revision })) {
      signal?.throwIfAborted();
      const unknown = page.map(recordOf).filter((record) => !records.has(record));
      matched += page.length - unknown.length;
      different += unknown.length;
      for (const [word] of unknown) digest ^= word;
    }
  } catch (error) {
    if (!(error instanceof EtcdError)) throw error;
    const why = isCompacted(error) ? 'a compaction came between' : error.details;
    const reason = `${why}; ${count(matched + different)} of ${amount(keys, 'key')} were compared`;
    return different > 0 ? { data: digest, reason } : { reason };
  }
  return { data: matched === keys && different === 0 ? 'same' : digest ^ matched };
}
