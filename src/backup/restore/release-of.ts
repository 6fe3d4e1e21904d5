import minorOf from 'semver/functions/minor.js';
import { releaseToChoose } from '../../etcd/releases/releases.ts';
import type { PeekedBackup } from '../take/verify-backup.ts';

/**
 * The release to restore a backup with, if it tells. The file has the minor version of the cluster. During an upgrade,
 * the member in the manifest may be one ahead.
 */
export function releaseOf(
  { summary: { clusterVersion, authEnabled }, manifest }: PeekedBackup,
  members: readonly unknown[],
): string | undefined {
  const own = manifest?.etcdVersion;
  if (clusterVersion === '' || (own && minorOf(own) !== minorOf(clusterVersion) + 1)) return own;
  return releaseToChoose(minorOf(clusterVersion), { members, hasAuth: authEnabled });
}
