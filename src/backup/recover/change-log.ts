import type { SentEvent } from '../../etcd/watch-events.ts';
import { isBeingDeleted, namespaceIn, namespaceOf } from './being-deleted.ts';

/** Keys that one revision deleted or overwrote. */
export interface Change {
  readonly revision: number;
  readonly kind: 'deleted' | 'changed';
  readonly keys: number;
  readonly first: string;
  readonly last: string;
}

export interface ChangeLog {
  /** Takes events by ascending revision. */
  add(event: SentEvent): void;
  /** The newest first, only some of each kind. The largest stays, however old. */
  newest(kind: Change['kind']): readonly Change[];
  /** Number of revisions with deletions or overwrites. */
  changes(): number;
  /** Deleted keys that had a lease: most often they expired. */
  expired(): number;
  /** The revision of the last one. */
  lastExpired(): number | undefined;
  /** The first revision of the newest deletions that belong together: of the largest part, if they are split. */
  beginOfLast(): number | undefined;
  /** The first revision of all parts. */
  beginOfAll(): number | undefined;
  /** The revision of the oldest deletion. */
  firstDeleted(): number | undefined;
  /** Whether some of these keys were written between the deletions, so that no revision has them all. */
  isSplit(): boolean;
}

/** What one request deleted: the keys of a revision, or a namespace of Kubernetes with its objects. */
interface Deletion {
  readonly begin: number;
  keys: number;
  /** The last write of one of them. */
  writtenAt: number;
}

const kept = { deleted: 20, changed: 5 } as const;
/** Deletions closer than this probably belong together. */
const oneGoRevisions = 1000;

/** Summarizes deletions and overwrites. It keeps three numbers for each of the newest deletions, and few keys. */
export function changeLog(): ChangeLog {
  const newest: Record<Change['kind'], Change[]> = { deleted: [], changed: [] };
  let changes = 0;
  let expired = 0;
  let end = -Infinity;
  let lastExpired: number | undefined;
  let firstDeleted: number | undefined;
  let deletions: Deletion[] = [];
  const namespaces = new Map<string | undefined, Deletion | undefined>();
  const follow = (key: string, revision: number, prev: SentEvent['prev']): void => {
    const isNew = revision - end > oneGoRevisions;
    // This deletion began with the mark.
    if (deletions.length > 0 && isBeingDeleted(prev?.value)) {
      if (!isNew) end = revision;
      return;
    }
    if (isNew) {
      deletions = [];
      namespaces.clear();
    }
    const latest = deletions.at(-1);
    const own =
      (namespaces.size > 0 && namespaces.get(namespaceOf(key))) ||
      (latest?.begin === revision ? latest : { begin: revision, keys: 0, writtenAt: -1 });
    if (own.keys === 0) deletions.push(own);
    own.keys += 1;
    // Kubernetes still writes the objects of a namespace that it is deleting.
    if (prev && prev.modRevision < own.begin)
      own.writtenAt = Math.max(own.writtenAt, prev.modRevision);
    end = revision;
  };
  const note = (revision: number, kind: Change['kind'], key: string): void => {
    const list = newest[kind];
    const [known] = list;
    if (known?.revision === revision) {
      list[0] = { ...known, keys: known.keys + 1, last: key };
      return;
    }
    list.unshift({ revision, kind, keys: 1, first: key, last: key });
    if (list.length > kept[kind]) {
      const isLargest = list.slice(0, -1).every(({ keys }) => keys < (list.at(-1)?.keys ?? 0));
      list.splice(isLargest ? -2 : -1, 1);
    }
    if (kind === 'deleted') firstDeleted ??= revision;
    changes += 1;
  };
  return {
    add({ isPut, kv, prev }) {
      const { value, version, modRevision } = kv;
      if (isPut) {
        if (version > 1) note(modRevision, 'changed', kv.key.toString());
        // Kubernetes first marks an object, and removes its key later.
        if (!isBeingDeleted(value)) return;
        const key = kv.key.toString();
        follow(key, modRevision, prev);
        const name = namespaceIn(key);
        if (name && !isBeingDeleted(prev?.value)) namespaces.set(name, deletions.at(-1));
      } else if (!prev?.lease) {
        const key = kv.key.toString();
        follow(key, modRevision, prev);
        namespaces.delete(namespaceIn(key));
        note(modRevision, 'deleted', key);
      } else {
        expired += 1;
        lastExpired = modRevision;
      }
    },
    newest: (kind) => newest[kind],
    changes: () => changes,
    expired: () => expired,
    lastExpired: () => lastExpired,
    beginOfLast: () => largestRun(deletions),
    beginOfAll: () => deletions[0]?.begin,
    firstDeleted: () => firstDeleted,
    isSplit: () => deletions.some(({ writtenAt }) => writtenAt >= (deletions[0]?.begin ?? 0)),
  };
}

/** Where the largest run of deletions begins whose keys all have their last values before it; the newest of equals. */
function largestRun(deletions: readonly Deletion[]): number | undefined {
  let [first, keys, most] = [0, 0, 0];
  let begin: number | undefined;
  for (const each of deletions) {
    keys += each.keys;
    // The run must begin after the last write of these keys.
    while ((deletions[first]?.begin ?? Infinity) <= each.writtenAt) {
      keys -= deletions[first]?.keys ?? 0;
      first += 1;
    }
    if (keys >= most) [begin, most] = [deletions[first]?.begin, keys];
  }
  return begin;
}
