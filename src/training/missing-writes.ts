import type { Written } from './traffic.ts';

/** Acknowledged writes that a member lacks or has changed. */
export interface MissingWrites {
  readonly checked: number;
  /** The keys of those that no member has that could be read. */
  readonly lost: readonly string[];
  /** The keys of those that other members still have. */
  readonly partial: readonly string[];
  /** The keys of those that were written back with a lease. */
  readonly leased: readonly string[];
  /** How many more are missing that the exercise excuses. */
  readonly allowed: number;
  /** Members that could not be read. */
  readonly unread: readonly string[];
}

/** What became of the `lost` writes. */
export const fateText = (hasUnread: boolean | undefined): string =>
  hasUnread ? 'missing or changed on the members that can be read' : 'lost or changed';

/** Values by key; undefined if the member could not be read. */
export interface ReadMember {
  readonly name: string;
  readonly values: ReadonlyMap<string, string> | undefined;
  /** Its keys that have a lease. */
  readonly leased?: readonly string[];
}

/** Undefined if no member could be read. */
export function missingWrites(
  written: ReadonlyMap<string, Written>,
  members: readonly ReadMember[],
  /** Writes from the first moment until the second one may be lost. */
  [lossAllowedSinceMs, calledMs]: readonly [number, number],
): MissingWrites | undefined {
  const found = members.flatMap(({ values }) => values ?? []);
  if (found.length === 0) return undefined;
  const missing = [...written].flatMap(([key, { value, isPart, atMs }]) => {
    const { length } = found.filter((values) =>
      isPart ? values.get(key)?.includes(value) : values.get(key) === value,
    );
    return length === found.length ? [] : { key, atMs, isKept: length > 0 };
  });
  const due = missing.filter(({ atMs }) => atMs < lossAllowedSinceMs || atMs > calledMs);
  return {
    checked: written.size,
    lost: due.flatMap(({ key, isKept }) => (isKept ? [] : key)),
    partial: due.flatMap(({ key, isKept }) => (isKept ? key : [])),
    leased: [...new Set(members.flatMap(({ leased = [] }) => leased))].filter((key) =>
      written.has(key),
    ),
    allowed: missing.length - due.length,
    unread: members.filter(({ values }) => values === undefined).map(({ name }) => name),
  };
}
