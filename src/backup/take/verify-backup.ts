import { DrillError, exitCode } from '../../lib/errors.ts';
import {
  type OpenOptions,
  openSnapshot,
  type PeekedSnapshot,
  type SnapshotSummary,
} from '../snapshot/open-snapshot.ts';
import type { Manifest } from './manifest.ts';
import { openBackup, type OpenedBackup } from './open-backup.ts';

/** What a restore plans by while the backup is being verified. */
export interface PeekedBackup {
  readonly summary: PeekedSnapshot;
  readonly manifest?: Manifest | undefined;
}

export interface VerifiedBackup {
  readonly summary: SnapshotSummary;
  /** Absent for snapshots that `etcdctl` saved. */
  readonly manifest?: Manifest;
}

/**
 * Reads a whole backup and compares it with its manifest. Throws a `DrillError`, with exit code 1 if
 * they differ.
 */
export async function verifyBackup(
  backup: OpenedBackup,
  options?: OpenOptions,
): Promise<VerifiedBackup> {
  const { path, manifest, manifestPath } = backup;
  const summary = await openSnapshot(backup, options);
  if (manifest === undefined) return { summary };
  const [wrong] = disagreements(summary, manifest);
  if (wrong === undefined) return { summary, manifest };
  const next = summary.isRaw
    ? 'The file has no checksum, so it may be truncated or damaged. Copy it again, or use another backup.'
    : 'The file itself is intact. Find its manifest, or remove this one to use the file alone.';
  throw new DrillError(
    `${path} does not match its manifest ${manifestPath}: ${wrong}. ${next}`,
    exitCode.violated,
  );
}

/** The same for a caller that reads nothing else of the backup. */
export async function requireIntact(path: string): Promise<void> {
  await using backup = await openBackup(path);
  await verifyBackup(backup);
}

/** Returns the differences between an intact file and its manifest. */
export function disagreements(summary: SnapshotSummary, manifest: Manifest): string[] {
  const fields = ['sizeBytes', 'sha256', 'revision', 'keys'] as const;
  const wrong = fields
    .filter((field) => summary[field] !== manifest[field])
    .map((field) => `${field} is ${summary[field]}, expected ${manifest[field]}`);
  if (summary.version !== manifest.storageVersion)
    wrong.push(
      `its storage version is "${summary.version}", expected "${manifest.storageVersion}"`,
    );
  if (manifest.revision < manifest.acknowledgedRevision)
    wrong.push(
      `it ends at revision ${manifest.revision}, but revision ${manifest.acknowledgedRevision} was acknowledged before the backup`,
    );
  // The file has no cluster id, but the ids of the members.
  if (!summary.members.some(({ id }) => id === manifest.member.id))
    wrong.push(`it is from another cluster, without member ${manifest.member.id}`);
  const [actual, expected] = [summary.members.map(memberText), manifest.members.map(memberText)];
  if (expected.some((each) => !actual.includes(each)))
    wrong.push(
      `its members are ${actual.toSorted().join(' ')}, expected ${expected.toSorted().join(' ')}`,
    );
  return wrong;
}

/** The members of the backed-up cluster. If etcd 3.4 or older restored it, the file also lists earlier ones. */
export function membersOf({ summary, manifest }: PeekedBackup): SnapshotSummary['members'] {
  const listed = manifest?.members.map(memberText);
  const byText = new Map(summary.members.map((member) => [memberText(member), member]));
  return [...byText].flatMap(([text, member]) => (listed?.includes(text) === false ? [] : member));
}

const memberText = (member: {
  readonly name: string;
  readonly peerUrls: readonly string[];
}): string => `${member.name}=${member.peerUrls.toSorted().join(',')}`;
