import minorOf from 'semver/functions/minor.js';
import { type Etcd, type EtcdChoice, findEtcd } from '../../rescue/replay/find-etcd.ts';
import type { VerifiedBackup } from '../../take/verify-backup.ts';

/** Finds the etcd that replays changes onto a full backup. */
export type EtcdFor = (base: VerifiedBackup) => Promise<Etcd>;

export const etcdChooser =
  (choice: Omit<EtcdChoice, 'releases'>): EtcdFor =>
  ({ summary: { version, clusterVersion }, manifest }) => {
    // A cluster records its version some seconds after its first start.
    const own = manifest?.etcdVersion;
    const minors = [version, clusterVersion || own].flatMap((each) => (each ? minorOf(each) : []));
    return findEtcd(Math.max(0, ...minors), { ...choice, releases: own ? [{ version: own }] : [] });
  };
