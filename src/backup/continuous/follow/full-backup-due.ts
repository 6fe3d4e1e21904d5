import minorOf from 'semver/functions/minor.js';
import type { Manifest } from '../../take/manifest.ts';

export interface Growth {
  /** Of the newest full backup. */
  readonly base: Pick<Manifest, 'takenAt' | 'sizeBytes' | 'storageVersion'>;
  /** The size of the changes since. */
  readonly changedBytes: number;
  /** As the followed member tells it. It follows the minor version of the cluster. */
  readonly storageVersion: string | undefined;
}

const hourMs = 3_600_000;
const leastChangedBytes = 64 << 20;
/** Members record a new version within seconds of each other, and a new cluster its first one. */
const versionSettlesMs = 60_000;

/** Whether a chain that goes on without a gap needs another full backup. */
export function isFullBackupDue(
  { base, changedBytes, storageVersion = base.storageVersion }: Growth,
  nowMs: number,
): boolean {
  // A backup from the future was taken with a wrong clock.
  const ageMs = Math.abs(nowMs - Date.parse(base.takenAt));
  if (ageMs >= 24 * hourMs) return true;
  if (ageMs >= hourMs && changedBytes > Math.max(base.sizeBytes, leastChangedBytes)) return true;
  return ageMs >= versionSettlesMs && minorIn(storageVersion) !== minorIn(base.storageVersion);
}

const minorIn = (storageVersion: string): number => minorOf(storageVersion || '3.5.0');
