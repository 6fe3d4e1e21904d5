import valid from 'semver/functions/valid.js';
import type { EtcdTarget } from '../../etcd/client.ts';
import { readMetrics, sumOf } from '../../etcd/diagnosis/read-metrics.ts';
import { supports } from '../../etcd/releases/features.ts';

/**
 * Why a member cannot start again, by what `printFileFaults` printed and its metrics. Without a snapshot file it needs
 * its whole log, which lacks entries after a purge, or after a snapshot from the leader.
 */
export async function whyLacksSnapshot(
  printed: string,
  target: EtcdTarget,
): Promise<string | undefined> {
  if (!printed.includes('no snapshot')) return undefined;
  const { metrics = {} } = (await readMetrics(target)) ?? {};
  const version = valid(/server_version="([^"]*)/.exec(Object.keys(metrics).join())?.[1]);
  if (version === null || supports(version, 'start without a snapshot file')) return undefined;
  return printed.includes('purged') || sumOf(metrics, 'etcd_network_snapshot_receive_success') > 0
    ? `its \`*.snap\` files were deleted, and etcd ${version} cannot start without one. Wait until it writes the next, or replace the member`
    : undefined;
}
