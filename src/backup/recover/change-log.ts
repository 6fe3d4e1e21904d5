import type { WatchEvent } from '../../record/history/operation.ts';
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
  add(event: WatchEvent): void;
  /** The newest first, only some of each kind. */
  newest(kind: Change['kind']): readonly Change[];
  /** Number of revisions with deletions or overwrites. */
  changes(): number;
  /** Deleted keys that had a lease: most often they expired. */
  expired(): number;
  /** The revision of the last one. */
  lastExpired(): number | undefined;
  /** The first revision of the newest deletions that belong together: of the largest part, if they are split. */
  beginOfLast(): number | undefined;
  /** Whether some of these keys were written between the deletions, so that no revision has them all. */
  isSplit(): boolean;
}

/** Deletions whose keys all have their last values in the revision before `begin`. */
interface Part {
  readonly begin: number;
  keys: number;
}

/** What was deleted without a write in between, or a namespace of Kubernetes with its objects. */
interface Deletion extends Part {
  part: Part;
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
  let part: Part = { begin: 0, keys: 0 };
  let latest: Deletion = { begin: 0, keys: 0, part };
  let largest: Part | undefined;
  let isSplit = false;
  let lastWrite = 0;
  let lastExpired: number | undefined;
  const namespaces = new Map<string | undefined, Deletion>();
  const follow = (key: string, revision: number, prev: WatchEvent['prev']): void => {
    const isNew = revision - end > oneGoRevisions;
    // This deletion began with the mark.
    if (largest && isBeingDeleted(prev?.value ?? '')) {
      if (!isNew) end = revision;
      return;
    }
    if (isNew) namespaces.clear();
    if (latest.begin !== revision && (isNew || lastWrite >= latest.begin))
      latest = { begin: revision, keys: 0, part };
    const own = (namespaces.size > 0 && namespaces.get(namespaceOf(key))) || latest;
    // Kubernetes still writes the objects of a namespace that it is deleting.
    const writtenAt = prev?.modRevision ?? -1;
    if (isNew || (writtenAt >= own.part.begin && writtenAt < own.begin)) {
      own.part.keys -= own.keys;
      own.part = { begin: own.begin, keys: own.keys };
      if (own.begin > part.begin) part = own.part;
      isSplit = !isNew;
    }
    own.keys += 1;
    own.part.keys += 1;
    if (isNew || own.part.keys >= (largest?.keys ?? 0)) largest = own.part;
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
    if (list.length > kept[kind]) list.pop();
    changes += 1;
  };
  return {
    add(event) {
      if (event.type === 'put') {
        const { key, value, version, modRevision } = event.kv;
        lastWrite = modRevision;
        if (version > 1) note(modRevision, 'changed', key);
        // Kubernetes first marks an object, and removes its key later.
        if (!isBeingDeleted(value)) return;
        follow(key, modRevision, event.prev);
        const name = namespaceIn(key);
        if (name && !isBeingDeleted(event.prev?.value ?? '')) namespaces.set(name, latest);
      } else if (event.prev?.lease === undefined) {
        follow(event.key, event.modRevision, event.prev);
        namespaces.delete(namespaceIn(event.key));
        note(event.modRevision, 'deleted', event.key);
      } else [expired, lastExpired] = [expired + 1, event.modRevision];
    },
    newest: (kind) => newest[kind],
    changes: () => changes,
    expired: () => expired,
    lastExpired: () => lastExpired,
    beginOfLast: () => largest?.begin,
    isSplit: () => isSplit,
  };
}
