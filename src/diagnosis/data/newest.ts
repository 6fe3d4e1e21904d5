/** What a member, or its database, says about its data. */
export interface Progress {
  readonly revision: number;
  /** The id of its leader, if it has one. */
  readonly leader?: string | undefined;
}

/**
 * The members with the newest data, the newest first: those that share its leader, or it alone. Having a leader says
 * little, because members on empty disks elect one. Members without a status are left out.
 */
export function withNewestData<T extends { readonly status?: Progress | undefined }>(
  members: readonly T[],
): T[] {
  const sorted = members
    .filter(({ status }) => status)
    .toSorted((a, b) => (b.status?.revision ?? 0) - (a.status?.revision ?? 0));
  const leader = sorted[0]?.status?.leader;
  return leader === undefined
    ? sorted.slice(0, 1)
    : sorted.filter(({ status }) => status?.leader === leader);
}
