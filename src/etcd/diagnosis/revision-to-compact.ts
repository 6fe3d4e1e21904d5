import pTimeout from 'p-timeout';
import { revisionOf, type WatchEvent } from '../../record/history/operation.ts';
import { type EtcdClient, type EtcdTarget, openClient } from '../client.ts';
import type { ClusterState } from './state.ts';

export const looksBack = 20;
const answersWithinMs = 3000;

/**
 * The newest revision to which a compaction keeps every key: it loses those that the transaction of this very revision
 * deleted and wrote again (etcd issue 22376). `none` if all of the last ones do that, absent if the member does not tell.
 */
export async function revisionToCompact(
  target: EtcdTarget,
  { newest, compacted }: { readonly newest: number; readonly compacted: number },
): Promise<Pick<ClusterState, 'compactTo' | 'rewrittenAt'>> {
  // The first revision has no event.
  const from = Math.max(2, compacted + 1, newest - looksBack + 1);
  if (from > newest) return { compactTo: newest };
  await using client = openClient(target);
  const events = await readEvents(client, from, newest);
  if (events === undefined) return {};
  const lost = lostKeys(events, newest);
  // With binary keys, drill cannot tell whether a revision is safe.
  if (lost.some(({ keys }) => keys.length > 0 && !keys.some(isText))) return {};
  const last = lost.find(({ keys }) => keys.length === 0);
  const rewrittenAt = lost.find(({ keys }) => keys.some(isText))?.revision;
  return { compactTo: last?.revision ?? 'none', ...(rewrittenAt && { rewrittenAt }) };
}

/** All events of these revisions. Each revision has one in the whole keyspace. */
async function readEvents(
  client: EtcdClient,
  from: number,
  to: number,
): Promise<WatchEvent[] | undefined> {
  const { promise, resolve } = Promise.withResolvers<WatchEvent[] | undefined>();
  const events: WatchEvent[] = [];
  using _ = client.watch(
    { key: '\0', end: '\0', startRevision: from },
    {
      stream: 'diagnose',
      nowMs: () => performance.now(),
      onRecord(record) {
        events.push(...record.events);
        const newest = record.events.at(-1);
        if (record.kind === 'canceled') resolve(undefined);
        else if (newest && revisionOf(newest) >= to) resolve(events);
      },
      onEnd: () => resolve(undefined),
    },
  );
  return await pTimeout(promise, { milliseconds: answersWithinMs, fallback: () => undefined });
}

/** The keys that a compaction to each revision would lose, the newest revision first. */
function lostKeys(events: readonly WatchEvent[], newest: number) {
  const changedLater = new Set<string>();
  const byRevision = Map.groupBy(events, revisionOf);
  const found: { revision: number; keys: string[] }[] = [];
  for (let revision = newest; byRevision.has(revision); revision--) {
    const byKey = Map.groupBy(byRevision.get(revision) ?? [], keyOf);
    const keys = [...byKey].flatMap(([key, changes]) =>
      changes.some(({ type }) => type === 'delete') &&
      changes.at(-1)?.type === 'put' &&
      !changedLater.has(key)
        ? key
        : [],
    );
    found.push({ revision, keys });
    for (const key of byKey.keys().filter(isText)) changedLater.add(key);
  }
  return found;
}

/** Different binary keys can decode to the same text. */
const isText = (key: string): boolean => !key.includes('\uFFFD');

const keyOf = (event: WatchEvent): string => (event.type === 'put' ? event.kv.key : event.key);
