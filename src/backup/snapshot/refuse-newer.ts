import minorOf from 'semver/functions/minor.js';
import { DrillError } from '../../lib/errors.ts';
import type { SnapshotSummary } from './open-snapshot.ts';

/** The first version that looks at the storage version of its data, and refuses a newer one. */
const looksSince = 6;

/**
 * Refuses a snapshot that `etcd` restores but does not start from: `version "3.7.0" is not supported`. 3.5 and older
 * start from the data of every newer version, but 3.5 not while a downgrade from it is enabled.
 */
export function refuseNewer(
  { path, version, downgradeTo }: Pick<SnapshotSummary, 'path' | 'version' | 'downgradeTo'>,
  etcd: string,
): void {
  const written = version === '' ? 0 : minorOf(version);
  const reads = minorOf(etcd);
  if (reads === 5 && downgradeTo?.startsWith('3.4.'))
    throw new DrillError(
      `${path} was taken while a downgrade to 3.4 was enabled, and etcd ${etcd} does not start from it. Choose etcd 3.4 or 3.6 with \`--etcd\`. If the cluster still runs, \`etcdctl downgrade cancel\` and take a new backup.`,
    );
  // 3.6 wrote the first storage version, which 3.5 does not know.
  if (reads < looksSince || reads >= written) return;
  throw new DrillError(
    `${path} was written by etcd 3.${written}, and etcd ${etcd} does not start from it. Choose etcd 3.${written} or newer with \`--etcd\`.`,
  );
}
