import {
  addDeleted,
  type Deletion,
  largeDeletionKeys,
  largestOf,
} from '../../rescue/point-in-time.ts';
import type { Step } from '../files/read-changes.ts';

export interface DatedDeletion extends Deletion {
  /** When drill learned of it. */
  readonly seenMs: number;
}

/** Collects the revisions that deleted many keys. */
export function deletionFinder() {
  const large: DatedDeletion[] = [];
  return {
    visit({ revision, seenMs, events }: Step): void {
      if (events.length < largeDeletionKeys) return;
      const found: Deletion[] = [];
      for (const { isPut, kv } of events)
        if (!isPut) addDeleted(found, revision, kv.key.toString());
      large.push(...largestOf(found).map((deletion) => ({ ...deletion, seenMs })));
    },
    largest: (): DatedDeletion[] => largestOf(large),
  };
}
