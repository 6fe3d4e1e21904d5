import gte from 'semver/functions/gte.js';
import { DrillError } from '../lib/errors.ts';
import { features, supports } from './releases/features.ts';

/** The program of an etcd image that restores snapshots, and the environment it needs. */
export interface RestoreTool {
  readonly program: 'etcdctl' | 'etcdutl';
  readonly environment: readonly string[];
}

/** More revisions than any cluster writes between a backup and its restore. */
export const usualBump = 1_000_000_000;

/** Whether its snapshots can continue the revision of the old cluster. */
export const canBump = (version: string): boolean => supports(version, 'raised revisions');

/** `etcdctl` before 3.5, `etcdutl` from 3.5 on. Throws when the version cannot bump revisions. */
export function restoreTool(
  version: string,
  { bump }: { readonly bump?: number | undefined },
): RestoreTool {
  if (bump && !canBump(version))
    throw new DrillError(
      `etcd ${version} cannot bump revisions: \`--bump-revision\` and \`--mark-compacted\` require ${features['raised revisions'].join(' or ')}. Restore without a bump (\`--bump-revision 0\`; in a drill, \`--set bump=off\`), or choose another version with \`--etcd\`.`,
    );
  return gte(version, '3.5.0')
    ? { program: 'etcdutl', environment: [] }
    : { program: 'etcdctl', environment: ['ETCDCTL_API=3'] };
}

/** The arguments of the program for one member. */
export function restoreArguments(restore: {
  readonly snapshot: string;
  readonly name: string;
  readonly peerUrls: readonly string[];
  /** `m1=http://10.0.0.1:2380,…` */
  readonly cluster: string;
  /** Unique per restore, because the ids of cluster and members depend on it. */
  readonly token: string;
  readonly dataDir: string;
  readonly walDir: string | undefined;
  readonly bump: number | undefined;
  /** The file has no checksum. */
  readonly isRaw?: boolean | undefined;
}): string[] {
  const { snapshot, name, peerUrls, cluster, token, dataDir, walDir, bump, isRaw } = restore;
  return [
    'snapshot',
    'restore',
    snapshot,
    `--name=${name}`,
    `--initial-cluster=${cluster}`,
    `--initial-cluster-token=${token}`,
    `--initial-advertise-peer-urls=${peerUrls.join(',')}`,
    `--data-dir=${dataDir}`,
    ...(walDir === undefined ? [] : [`--wal-dir=${walDir}`]),
    ...(isRaw === true ? ['--skip-hash-check'] : []),
    ...(bump === undefined ? [] : [`--bump-revision=${bump}`, '--mark-compacted']),
  ];
}
