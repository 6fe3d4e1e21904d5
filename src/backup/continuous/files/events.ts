import { createHash } from 'node:crypto';
import type { SentEvent } from '../../../etcd/watch-events.ts';

/** How many keys more the cluster has after these events. */
export function keysAdded(events: readonly SentEvent[]): number {
  const created = events.filter(({ isPut, kv }) => isPut && kv.version === 1).length;
  return created - events.filter(({ isPut }) => !isPut).length;
}

/** The leases that these events attach keys to. */
export const leasesIn = (events: readonly SentEvent[]): bigint[] =>
  events.flatMap(({ kv }) => (kv.lease === 0n ? [] : kv.lease));

/** The same for the events of one revision from a watch, a file of changes and a snapshot. */
export function digestOf(events: readonly SentEvent[]): string {
  const hash = createHash('sha256');
  for (const { isPut, kv } of events) {
    const { key, value, createRevision, version, lease } = kv;
    const numbers = isPut ? [value.length, createRevision, version, lease] : [];
    hash.update(`${[key.length, ...numbers].join()};`).update(key);
    if (isPut) hash.update(value);
  }
  return hash.digest('hex');
}
