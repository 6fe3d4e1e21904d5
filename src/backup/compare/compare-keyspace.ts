import type { EtcdClient } from '../../etcd/client.ts';
import { readPages } from '../../etcd/read-keys.ts';
import { allSettled } from '../../lib/all-settled.ts';
import { spanOf } from '../../lib/span.ts';
import type { Rehearsal } from '../../record/rehearsal.ts';
import { fingerprint, FingerprintSet, FingerprintSum } from '../snapshot/fingerprints.ts';
import type { StoredKeyValue } from '../../etcd/key-value.ts';
import {
  requireUnchanged,
  type SnapshotSummary,
  usualPrefixDepth,
} from '../snapshot/open-snapshot.ts';
import { prefixCounter, type PrefixCounts } from '../snapshot/prefixes.ts';
import { eachKey, storedPages } from '../snapshot/stored-keys.ts';
import { recordOf } from './key-record.ts';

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
  /** Now and then, gets the number of keys that the member has served. */
  readonly onRead?: ((keys: number) => void) | undefined;
}

/**
 * Compares every live key of a snapshot with what a member serves. It reads both at the same time, and sums up a
 * hash of each key. Only if the sums differ, both are read again to find out how. Throws `EtcdError`.
 */
export async function compareKeyspace(
  snapshot: SnapshotSummary,
  client: EtcdClient,
  { revision = snapshot.revision, prefixDepth = usualPrefixDepth, onRead }: CompareOptions = {},
): Promise<Comparison> {
  const listed = snapshot.prefixes.rows.map(({ prefix }) => prefix);
  const prefixes = prefixCounter(prefixDepth, listed);
  const [inFile, inCluster] = [new FingerprintSum(), new FingerprintSum()];
  const failed = new AbortController();
  const reading = eachKey(readPages(client, { revision }), (kv) => {
    inCluster.add(recordOf(kv));
    if (inCluster.count % 1000 === 0) onRead?.(inCluster.count);
    prefixes.add(spanOf(kv.key), kv.key.length + kv.value.length);
  });
  await allSettled([
    reading,
    reading.catch(() => failed.abort()),
    eachKey(storedPages(snapshot, failed.signal), (kv) => inFile.add(recordOf(kv))),
  ]);
  const served = inCluster.count;
  const counts = { served, prefixes: prefixes.counts() };
  if (served === snapshot.keys && inCluster.equals(inFile))
    return { ...counts, matched: served, lost: 0, changed: 0, extra: 0, differences: [] };
  await requireUnchanged(snapshot);
  const found = await differencesOf(snapshot, client, revision);
  return { ...counts, matched: served - found.changed - found.extra, ...found };
}

const mostDifferences = 20;

async function differencesOf(
  snapshot: SnapshotSummary,
  client: EtcdClient,
  revision: number,
): Promise<Pick<Comparison, 'lost' | 'changed' | 'extra' | 'differences'>> {
  const names = new FingerprintSet();
  const records = new FingerprintSet();
  await eachKey(storedPages(snapshot), (kv) => {
    names.add(fingerprint(kv.key));
    records.add(recordOf(kv));
  });
  const servedNames = new FingerprintSet();
  const counts = { lost: 0, changed: 0, extra: 0 };
  const changed = new Map<string, StoredKeyValue>();
  const differences: Difference[] = [];
  await eachKey(readPages(client, { revision }), (kv) => {
    servedNames.add(fingerprint(kv.key));
    if (records.has(recordOf(kv))) return;
    const isChanged = names.has(fingerprint(kv.key));
    counts[isChanged ? 'changed' : 'extra'] += 1;
    if (isChanged && changed.size < mostDifferences) changed.set(kv.key.toString('latin1'), kv);
    if (!isChanged && counts.extra <= mostDifferences)
      differences.push({ kind: 'extra', key: kv.key, served: kv });
  });
  await eachKey(storedPages(snapshot), (kv) => {
    const { key } = kv;
    const served = changed.get(key.toString('latin1'));
    if (served !== undefined) differences.push({ kind: 'changed', key, inFile: kv, served });
    else if (!servedNames.has(fingerprint(key))) {
      counts.lost += 1;
      if (counts.lost <= mostDifferences) differences.push({ kind: 'lost', key, inFile: kv });
    }
  });
  return { ...counts, differences: differences.toSorted(bySeverity).slice(0, mostDifferences) };
}

const severity = { lost: 0, changed: 1, extra: 2 };

const bySeverity = (a: Difference, b: Difference): number =>
  severity[a.kind] - severity[b.kind] || a.key.compare(b.key);
