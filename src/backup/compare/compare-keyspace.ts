import type { EtcdClient } from '../../etcd/client.ts';
import { readKeys } from '../../etcd/read-keys.ts';
import type { Rehearsal } from '../../record/rehearsal.ts';
import { fingerprint, FingerprintSet } from '../snapshot/fingerprints.ts';
import type { StoredKeyValue } from '../snapshot/key-value.ts';
import {
  requireUnchanged,
  type SnapshotSummary,
  usualPrefixDepth,
} from '../snapshot/open-snapshot.ts';
import { prefixCounter, type PrefixCounts } from '../snapshot/prefixes.ts';
import { storedKeys } from '../snapshot/stored-keys.ts';
import { recordOf, storedOf } from './key-record.ts';

export interface Difference {
  /** `lost`: only in the file; `extra`: only in the cluster. */
  readonly kind: 'lost' | 'changed' | 'extra';
  readonly key: Buffer;
  readonly inFile?: StoredKeyValue;
  readonly served?: StoredKeyValue;
}

type Compared = Extract<NonNullable<Rehearsal['restored']>['comparison'], { kind: 'found' }>;

export interface Comparison extends Omit<Compared['value'], 'differences'> {
  /** The first 20, lost keys first. */
  readonly differences: readonly Difference[];
  /** Served keys by the prefixes of the file. */
  readonly prefixes: PrefixCounts;
}

export interface CompareOptions {
  /** At which the cluster is read; differs from the snapshot's after `--bump-revision`. */
  readonly revision?: number;
  readonly prefixDepth?: number;
}

/**
 * Compares every live key of a snapshot with what a member serves. Memory stays bounded: it holds
 * 128 bits of a hash per key of the file, and a page of served keys. Only if they differ, both are
 * read again to find out how. Throws `EtcdError`.
 */
export async function compareKeyspace(
  snapshot: SnapshotSummary,
  client: EtcdClient,
  { revision = snapshot.revision, prefixDepth = usualPrefixDepth }: CompareOptions = {},
): Promise<Comparison> {
  const expected = new FingerprintSet();
  for await (const kv of storedKeys(snapshot)) expected.add(recordOf(kv));
  const listed = snapshot.prefixes.rows.map(({ prefix }) => prefix);
  const prefixes = prefixCounter(prefixDepth, listed);
  let matched = 0;
  let served = 0;
  for await (const answer of readKeys(client, { revision })) {
    const kv = storedOf(answer);
    served += 1;
    if (expected.has(recordOf(kv))) matched += 1;
    prefixes.add(kv.key, kv.key.length + kv.value.length);
  }
  const counts = { served, matched, prefixes: prefixes.counts() };
  if (matched === snapshot.keys && matched === served)
    return { ...counts, lost: 0, changed: 0, extra: 0, differences: [] };
  await requireUnchanged(snapshot);
  return { ...counts, ...(await differencesOf(snapshot, client, revision)) };
}

const mostDifferences = 20;

async function differencesOf(
  snapshot: SnapshotSummary,
  client: EtcdClient,
  revision: number,
): Promise<Pick<Comparison, 'lost' | 'changed' | 'extra' | 'differences'>> {
  const names = new FingerprintSet();
  const records = new FingerprintSet();
  for await (const kv of storedKeys(snapshot)) {
    names.add(fingerprint(kv.key));
    records.add(recordOf(kv));
  }
  const servedNames = new FingerprintSet();
  const counts = { lost: 0, changed: 0, extra: 0 };
  const changed = new Map<string, StoredKeyValue>();
  const differences: Difference[] = [];
  for await (const answer of readKeys(client, { revision })) {
    const kv = storedOf(answer);
    servedNames.add(fingerprint(kv.key));
    if (records.has(recordOf(kv))) continue;
    const isChanged = names.has(fingerprint(kv.key));
    counts[isChanged ? 'changed' : 'extra'] += 1;
    if (isChanged && changed.size < mostDifferences) changed.set(kv.key.toString('latin1'), kv);
    if (!isChanged && counts.extra <= mostDifferences)
      differences.push({ kind: 'extra', key: kv.key, served: kv });
  }
  for await (const kv of storedKeys(snapshot)) {
    const { key } = kv;
    const served = changed.get(key.toString('latin1'));
    if (served !== undefined) differences.push({ kind: 'changed', key, inFile: kv, served });
    else if (!servedNames.has(fingerprint(key))) {
      counts.lost += 1;
      if (counts.lost <= mostDifferences) differences.push({ kind: 'lost', key, inFile: kv });
    }
  }
  return { ...counts, differences: differences.toSorted(bySeverity).slice(0, mostDifferences) };
}

const severity = { lost: 0, changed: 1, extra: 2 };

const bySeverity = (a: Difference, b: Difference): number =>
  severity[a.kind] - severity[b.kind] || a.key.compare(b.key);
