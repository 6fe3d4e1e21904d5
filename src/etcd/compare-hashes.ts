/** What a member said about its data at one revision. */
export interface ComparedHash {
  readonly hash?: number | undefined;
  readonly compactRevision?: number | undefined;
  readonly version?: string | undefined;
}

/**
 * Whether members have the same data, by their hashes at one revision. Releases hash differently, and a hash covers only
 * what came after the last compaction, so a difference in either proves nothing.
 */
export function compareHashes(members: readonly ComparedHash[]): 'same' | 'different' | 'unknown' {
  const agreeOn = (field: keyof ComparedHash): boolean =>
    new Set(members.map((member) => member[field])).size === 1;
  if (members.some(({ hash }) => hash === undefined)) return 'unknown';
  if (!agreeOn('version') || !agreeOn('compactRevision')) return 'unknown';
  return agreeOn('hash') ? 'same' : 'different';
}
