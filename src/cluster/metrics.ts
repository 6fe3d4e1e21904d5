import type { EtcdTarget } from '../etcd/client.ts';
import { getHttp } from '../etcd/get-http.ts';

/** The metrics that a run records, by their names without labels. */
const kept: ReadonlySet<string> = new Set([
  'etcd_server_has_leader',
  'etcd_server_is_leader',
  'etcd_server_leader_changes_seen_total',
  'etcd_server_proposals_committed_total',
  'etcd_server_proposals_applied_total',
  'etcd_server_proposals_pending',
  'etcd_server_proposals_failed_total',
  'etcd_server_slow_apply_total',
  'etcd_server_heartbeat_send_failures_total',
  'etcd_disk_wal_fsync_duration_seconds_sum',
  'etcd_disk_wal_fsync_duration_seconds_count',
  'etcd_disk_backend_commit_duration_seconds_sum',
  'etcd_disk_backend_commit_duration_seconds_count',
  'etcd_mvcc_db_total_size_in_bytes',
  'etcd_mvcc_db_total_size_in_use_in_bytes',
  'process_resident_memory_bytes',
  'process_cpu_seconds_total',
]);

/** The histogram whose buckets are recorded too, to compute quantiles for a part of the run. */
const keptBuckets = 'etcd_disk_wal_fsync_duration_seconds_bucket{';

/** A member's current metrics; undefined if it does not answer in time. */
export async function readMetrics(
  target: Pick<EtcdTarget, 'address' | 'tls'>,
  withinMs: number,
): Promise<Record<string, number> | undefined> {
  const text = await scrape(target, withinMs);
  return text === undefined ? undefined : parseMetrics(text);
}

/** One counter, summed over its labels; undefined if the member does not answer in time. */
export async function readCounter(
  target: Pick<EtcdTarget, 'address' | 'tls'>,
  name: string,
  withinMs: number,
): Promise<number | undefined> {
  const text = await scrape(target, withinMs);
  return text === undefined ? undefined : parseCounter(text, name);
}

/** Before 3.6 only metrics tell the quota. Infinity if there is none, undefined if it is not known. */
export async function readQuota(
  target: Pick<EtcdTarget, 'address' | 'tls'>,
): Promise<number | undefined> {
  const told = await readCounter(target, 'etcd_server_quota_backend_bytes', 5000);
  return told !== undefined && told < 0 ? Infinity : told || undefined;
}

async function scrape(
  target: Pick<EtcdTarget, 'address' | 'tls'>,
  withinMs: number,
): Promise<string | undefined> {
  try {
    const { status, body } = await getHttp(target, '/metrics', withinMs);
    return status === 200 ? body : undefined;
  } catch {
    return undefined; // the member is down, which the observer records
  }
}

export function parseMetrics(text: string): Record<string, number> {
  const values: Record<string, number> = {};
  for (const line of text.split('\n')) {
    const space = line.lastIndexOf(' ');
    const name = line.slice(0, space);
    if (kept.has(name) || name.startsWith(keptBuckets))
      values[name] = Number(line.slice(space + 1));
  }
  return values;
}

export function parseCounter(text: string, name: string): number {
  let sum = 0;
  for (const line of text.split('\n')) {
    if (!line.startsWith(`${name} `) && !line.startsWith(`${name}{`)) continue;
    sum += Number(line.slice(line.lastIndexOf(' ') + 1));
  }
  return sum;
}
