import type { WatchEvent } from '../../record/history/operation.ts';
import { isBeingDeleted } from './being-deleted.ts';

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
  add(event: WatchEvent): void;
  /** The newest first, only some of each kind. */
  newest(kind: Change['kind']): readonly Change[];
  /** Number of revisions with deletions or overwrites. */
  changes(): number;
  /** Deleted keys that had a lease: most often they expired. */
  expired(): number;
  /** The first revision of the newest deletions that belong together: of the largest part, if they are split. */
  beginOfLast(): number | undefined;
  /** Whether some of these keys were written between the deletions, so that no revision has them all. */
  isSplit(): boolean;
}

const kept = { deleted: 20, changed: 5 } as const;
/** Deletions closer than this probably belong together. */
const oneGoRevisions = 1000;

/** Summarizes deletions and overwrites; its memory does not grow with their number. */
export function changeLog(): ChangeLog {
  const newest: Record<Change['kind'], Change[]> = { deleted: [], changed: [] };
  let changes = 0;
  let expired = 0;
  let end = -Infinity;
  let part = { begin: 0, keys: 0, isMarked: false };
  let largest: typeof part | undefined;
  let isSplit = false;
  const follow = (revision: number, writtenAt = -1): void => {
    const isNew = revision - end > oneGoRevisions;
    // Kubernetes still writes the objects that it is deleting.
    const isLater = !isNew && !part.isMarked && writtenAt >= part.begin;
    if (isNew || isLater) {
      // Earlier keys of the same revision belong to the new part.
      const keys = end === revision ? (newest.deleted[0]?.keys ?? 0) : 0;
      part.keys -= keys;
      part = { begin: revision, keys, isMarked: false };
      isSplit = isLater;
    }
    part.keys += 1;
    if (isNew || part.keys >= (largest?.keys ?? 0)) largest = part;
    end = revision;
  };
  const note = (revision: number, kind: Change['kind'], key: string): void => {
    const list = newest[kind];
    const [latest] = list;
    if (latest?.revision === revision) {
      list[0] = { ...latest, keys: latest.keys + 1, last: key };
      return;
    }
    list.unshift({ revision, kind, keys: 1, first: key, last: key });
    if (list.length > kept[kind]) list.pop();
    changes += 1;
  };
  return {
    add(event) {
      if (event.type === 'put') {
        const { key, value, version, modRevision } = event.kv;
        if (version > 1) note(modRevision, 'changed', key);
        // Kubernetes first marks an object, and removes its key later.
        if (!isBeingDeleted(value)) return;
        follow(modRevision);
        part.isMarked = true;
      } else if (event.prev?.lease === undefined) {
        follow(event.modRevision, event.prev?.modRevision);
        note(event.modRevision, 'deleted', event.key);
      } else expired += 1;
    },
    newest: (kind) => newest[kind],
    changes: () => changes,
    expired: () => expired,
    beginOfLast: () => largest?.begin,
    isSplit: () => isSplit,
  };
}
