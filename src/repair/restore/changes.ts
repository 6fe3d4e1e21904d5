import { openClient } from '../../etcd/client.ts';
import { EtcdError } from '../../etcd/error.ts';
import { readKeys } from '../../etcd/read-keys.ts';
import type { Plan } from './state.ts';
import type { Site } from './survey.ts';

/** What clients have written since a restore. */
export interface Changes {
  /** Each is a write, a deletion or a transaction. */
  readonly revisions: number;
  /** The number of existing keys that were written, and the first of them. Absent if they cannot be read. */
  readonly keys?: { readonly count: number; readonly first: readonly string[] };
}

const mostKeys = 5;

/** Undefined if no restored member answers. */
export async function changesSince(
  plan: Plan,
  restored: readonly Site[],
): Promise<Changes | undefined> {
  const [{ place, status } = {}] = restored
    .filter((site) => site.status)
    .toSorted((a, b) => (b.status?.revision ?? 0) - (a.status?.revision ?? 0));
  if (!place || !status) return undefined;
  const revisions = Math.max(0, status.revision - plan.revision);
  if (revisions === 0 || status.leader === undefined) return { revisions };
  await using client = openClient(place.target);
  const keys = { count: 0, first: [] as string[] };
  try {
    for await (const { key, modRevision } of readKeys(client, { revision: 0 })) {
      if (modRevision <= plan.revision) continue;
      if (++keys.count <= mostKeys) keys.first.push(Buffer.from(key).toString());
    }
    return { revisions, keys };
  } catch (error) {
    if (error instanceof EtcdError) return { revisions };
    throw error;
  }
}
