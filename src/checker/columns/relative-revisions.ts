import type { InitialState } from '../input.ts';

/** What is larger than any count or relative revision in a history stays so in 32 bits. */
export const clamped = (value: number): number => Math.max(-highest, Math.min(highest, value));

const highest = 2 ** 31 - 1;
/** Revisions further before the history than this are ranked. */
const nearby = 2 ** 30;

/**
 * Converts revisions to 32 bits, in which the history starts at 1. After `--bump-revision`, those of the initial keys
 * may be too far back for that: they keep only their order, with a number in between for all others.
 */
export function relativeRevisions({ revision: start, kvs }: InitialState) {
  const base = start - 1;
  const isFar = (revision: number): boolean => base - revision > nearby;
  const old = isFar(0) ? [...kvs] : undefined;
  // An absent key has the revision 0.
  const used = new Set([0, ...(old ?? []).flatMap((kv) => [kv.createRevision, kv.modRevision])]);
  const far = [...used].filter(isFar).toSorted((a, b) => a - b);
  const ranks = new Map(far.map((revision, rank) => [revision, rank]));
  const relative = (revision: number): number => {
    if (!isFar(revision)) return clamped(revision - base);
    const rank = ranks.get(revision);
    if (rank !== undefined) return 1 - highest + 2 * rank;
    return 2 * (far.findLastIndex((each) => each < revision) + 1) - highest;
  };
  // The iterable can be read only once.
  return { base, relative, kvs: old ?? kvs };
}
