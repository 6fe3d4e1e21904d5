import pTimeout from 'p-timeout';
import { type EtcdClient, type EtcdTarget, openClient } from '../etcd/client.ts';
import { watchEvents } from '../etcd/watch-events.ts';
import type { NewestWrites } from './state.ts';

export const looksBack = 20;
const answersWithinMs = 3000;

/**
 * The newest revision to which a compaction keeps every key: it loses those that the transaction of this very revision
 * deleted and wrote again (etcd issue 22376). `none` if all of the last ones do that. Undefined if the member does not tell.
 */
export async function revisionToCompact(
  target: EtcdTarget,
  { newest, compacted }: { readonly newest: number; readonly compacted: number },
): Promise<NewestWrites | undefined> {
  // The first revision has no event.
  const from = Math.max(2, compacted + 1, newest - looksBack + 1);
  if (from > newest) return { compactTo: newest };
  await using client = openClient(target);
  const events = await readEvents(client, from, newest);
  if (events === undefined) return undefined;
  if (typeof events === 'number') {
    // Without metrics, only this tells what was compacted.
    if (events < from) return undefined;
    const later = await revisionToCompact(target, { newest, compacted: events });
    return later && { ...later, compactedUpTo: events };
  }
  const lost = lostKeys(events, newest);
  const last = lost.find(({ keys }) => keys.length === 0);
  const rewrittenAt = lost.find(({ keys }) => keys.length > 0)?.revision;
  return { compactTo: last?.revision ?? 'none', ...(rewrittenAt && { rewrittenAt }) };
}

interface Change {
  /** As Latin-1, because different binary keys can be the same text in UTF-8. */
  readonly key: string;
  readonly revision: number;
  readonly isPut: boolean;
}

/** All events of these revisions, or the revision of a compaction that removed some. Each revision has one in the whole keyspace. */
async function readEvents(
  client: EtcdClient,
  from: number,
  to: number,
): Promise<Change[] | number | undefined> {
  const { promise, resolve } = Promise.withResolvers<Change[] | number | undefined>();
  const events: Change[] = [];
  const value = { key: Buffer.of(0), rangeEnd: Buffer.of(0), startRevision: BigInt(from) };
  const watch = watchEvents(
    client,
    { case: 'createRequest', value },
    {
      onEvent: ({ isPut, kv }) =>
        events.push({ key: kv.key.toString('latin1'), revision: kv.modRevision, isPut }),
      onAnswer({ canceled, compactRevision }) {
        if (canceled) resolve(Number(compactRevision));
        else if ((events.at(-1)?.revision ?? 0) >= to) resolve(events);
      },
      onEnd: () => resolve(undefined),
    },
  );
  return await pTimeout(promise, {
    milliseconds: answersWithinMs,
    fallback: () => undefined,
  }).finally(watch.close);
}

/** The keys that a compaction to each revision would lose, the newest revision first. */
function lostKeys(events: readonly Change[], newest: number) {
  const changedLater = new Set<string>();
  const byRevision = Map.groupBy(events, ({ revision }) => revision);
  const found: { revision: number; keys: string[] }[] = [];
  for (let revision = newest; byRevision.has(revision); revision--) {
    const byKey = Map.groupBy(byRevision.get(revision) ?? [], ({ key }) => key);
    const keys = [...byKey].flatMap(([key, changes]) =>
      changes.some(({ isPut }) => !isPut) && changes.at(-1)?.isPut && !changedLater.has(key)
        ? key
        : [],
    );
    found.push({ revision, keys });
    for (const key of byKey.keys()) changedLater.add(key);
  }
  return found;
}
