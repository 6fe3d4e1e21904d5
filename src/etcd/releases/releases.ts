import Range from 'semver/classes/range.js';
import lte from 'semver/functions/lte.js';
import minorOf from 'semver/functions/minor.js';
import patchOf from 'semver/functions/patch.js';
import { type Flaw, type FlawId, type FlawKind, knownFlaws } from './known-flaws.ts';
import { minorVersions } from './minor-versions.ts';

/** What decides whether a flaw concerns a cluster. */
export interface Concerned {
  readonly members: readonly unknown[];
  readonly hasAuth?: boolean | 'unknown' | undefined;
}

/** Whether the tables cover this release. Of any other one nothing is known, so it is not safe. */
export function isKnownRelease(version: string): boolean {
  const newest = minorVersions[minorOf(version)]?.newest;
  return newest !== undefined && /^3\.\d+\.\d+$/.test(version) && lte(version, newest);
}

/** The known flaws of a release that concern a cluster. */
export function flawsOf(version: string, { members, hasAuth }: Concerned): Flaw[] {
  const concerns = { single: members.length === 1, auth: hasAuth !== false };
  return flaws.filter(
    ({ id, only }) => hasFlaw(version, id) && (only === undefined || concerns[only]),
  );
}

/** Whether a version of etcd has a known flaw, such as `19557`. */
export function hasFlaw(version: string, id: FlawId): boolean {
  const range = ranges.get(id);
  if (range === undefined) throw new Error(`No known flaw has the id ${id}.`);
  return range.test(version);
}

/** Where a flaw ends: the first release without it of each minor version that does not get it back. */
export const fixesOf = (id: FlawId): string[] => [
  ...releases.filter((release, index) => {
    const before = releases[index - 1];
    const rest = releases.slice(index).filter((later) => minorOf(later) === minorOf(release));
    return before !== undefined && hasFlaw(before, id) && !rest.some((later) => hasFlaw(later, id));
  }),
  ...(flaws.find((flaw) => flaw.id === id)?.laterFixes ?? []),
];

/**
 * The release of a minor version with the fewest flaws that matter to a cluster, and what it can lose. All flaws count: an
 * old release that lacks a later bug also lacks the fixes since.
 */
export function bestRelease(
  minor: number,
  concerned: Concerned,
): { readonly release: string; readonly losses: readonly Flaw[] } | undefined {
  const [best] = releases
    .filter((release) => minorOf(release) === minor)
    .map((release) => {
      const found = flawsOf(release, concerned);
      return { release, losses: found.filter(({ kind }) => kind === 'data'), all: found.length };
    })
    .toReversed()
    .toSorted((a, b) => a.all - b.all || a.losses.length - b.losses.length);
  return best;
}

/** The release to name in advice, `3.5.36`; `3.9` if drill knows none. */
export const releaseToChoose = (minor: number, concerned: Concerned): string =>
  bestRelease(minor, concerned)?.release ?? `3.${minor}`;

const flaws: readonly Flaw[] = Object.entries(knownFlaws).flatMap(([kind, rows]) =>
  Object.entries(rows).map(([id, row]) => ({
    source: sourceOf(id),
    ...row,
    id: id as FlawId,
    kind: kind as FlawKind,
  })),
);

function sourceOf(id: string): string {
  const etcd = 'https://github.com/etcd-io/etcd';
  return id.startsWith('GHSA-') ? `${etcd}/security/advisories/${id}` : `${etcd}/issues/${id}`;
}

/** Parsed once, because advice compares all releases. */
const ranges = new Map(
  flaws.map(({ id, affects }) => [id, new Range(affects, { includePrerelease: true })]),
);

/** All known releases, the oldest first: etcd skips no patch release. */
const releases: readonly string[] = Object.values(minorVersions).flatMap(({ newest }) =>
  Array.from({ length: patchOf(newest) + 1 }, (_, patch) => `3.${minorOf(newest)}.${patch}`),
);

/** The version of a new cluster until its leader has heard the versions of all members. It asks every few seconds. */
export const provisionalVersion = '3.0.0';

/**
 * Before 3.5.20, the database keeps a member as it was added: without a name, and perhaps as a learner. One rolling upgrade
 * to a later 3.5 does not repair that on every member.
 */
export const mayHaveOldMembers = (version: string): boolean => version.startsWith('3.5.');
