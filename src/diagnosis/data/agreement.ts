/**
 * Whose data is right, by a vote. A value in a database has no checksum, so nothing else tells.
 *
 * - `same`: no two copies differ;
 * - `odd`: a majority of the voters agrees, and the `odd` copies differ from it;
 * - `tie`: copies differ, and no majority agrees;
 * - `unclear`: copies differ, but each also agrees with a majority, as when small differences show only between some.
 */
export interface Agreement<Copy> {
  readonly kind: 'same' | 'odd' | 'tie' | 'unclear';
  /** The copies that a majority of the voters agrees with. */
  readonly majority: readonly Copy[];
  /** The copies outside that majority that differ from another. Empty unless `kind` is `odd`. */
  readonly odd: readonly Copy[];
}

export interface Vote<Copy> {
  /** How many voters the cluster has, including those whose data is unknown. */
  readonly voters: number;
  /** Whether two copies are known to have different content after the same log. */
  readonly differ: (one: Copy, other: Copy) => boolean;
  /** False for a copy that is judged, but supports no other, such as a learner's. Default: all vote. */
  readonly votes?: (copy: Copy) => boolean;
}

/** Judges the copies of a cluster's data that could be compared. */
export function agreementOf<Copy>(
  copies: readonly Copy[],
  { voters, differ, votes = () => true }: Vote<Copy>,
): Agreement<Copy> {
  const voting = copies.filter(votes);
  const majority = voting.filter(
    (one) => voting.filter((other) => !differ(one, other)).length > voters / 2,
  );
  const differing = copies.filter((one) => copies.some((other) => differ(one, other)));
  if (differing.length === 0) return { kind: 'same', majority, odd: [] };
  if (majority.length === 0) return { kind: 'tie', majority, odd: [] };
  const odd = differing.filter((copy) => !majority.includes(copy));
  return { kind: odd.length > 0 ? 'odd' : 'unclear', majority, odd };
}
