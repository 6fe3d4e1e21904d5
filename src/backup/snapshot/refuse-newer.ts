import minorOf from 'semver/functions/minor.js';
import { DrillError } from '../../lib/errors.ts';
import type { SnapshotSummary } from './open-snapshot.ts';

/** The first version that looks at the storage version of its data, and refuses a newer one. */
const looksSince = 6;

/** `etcdctl` 3.5 lacks the command. */
export const cancelDowngrade =
  'If the cluster still runs, run `etcdctl downgrade cancel` with `etcdctl` 3.6 or later, and take a new backup.';

/**
 * Refuses a snapshot that `etcd` restores but does not start from: `version "3.7.0" is not supported`. 3.5 and older
 * start from the data of every newer version, but 3.5 not while a downgrade to another version is enabled.
 */
export function refuseNewer(
  {
    path,
    version,
    clusterVersion,
    downgradeTo,
  }: Pick<SnapshotSummary, 'path' | 'version' | 'clusterVersion' | 'downgradeTo'>,
  etcd: string,
  howToGet = (wanted: string): string => `Choose ${wanted} with \`--etcd\`.`,
): void {
  // The storage version follows that of the cluster after some seconds.
  const versions = downgradeTo === undefined ? [version, clusterVersion] : [version];
  const written = Math.max(...versions.map((each) => (each === '' ? 0 : minorOf(each))));
  const reads = minorOf(etcd);
  const target = downgradeTo === undefined ? reads : minorOf(downgradeTo);
  if (reads === 5 && target !== 5)
    throw new DrillError(
      `${path} was taken while a downgrade to 3.${target} was enabled, and etcd ${etcd} does not start from it. ${howToGet(`etcd 3.${target}${target < 5 ? ' or 3.6' : ''}`)} ${cancelDowngrade}`,
    );
  // 3.6 wrote the first storage version, which 3.5 does not know.
  if (reads < looksSince || reads >= written) return;
  throw new DrillError(
    `${path} was written by etcd 3.${written}, and etcd ${etcd} does not start from it. ${howToGet(`etcd 3.${written} or newer`)}`,
  );
}
