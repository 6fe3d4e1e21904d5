import type { Reading } from '../etcd/read-metrics.ts';
import { because, type Seen } from './seen.ts';
import type { Gauges } from './state.ts';

/** The metrics that a state keeps. */
export function gaugesOf(reading: Reading | undefined): Seen<Gauges> {
  if (reading === undefined) return { unseen: because.noMetrics };
  const { metrics, clockAheadMs } = reading;
  const inMs = (name: string): number | undefined => metrics[name] && 1000 * metrics[name];
  const value = {
    clockAheadMs,
    startedAtMs: inMs('process_start_time_seconds'),
    compactedAtMs: inMs('etcd_debugging_mvcc_db_compaction_last'),
    compactedRevision: metrics['etcd_debugging_mvcc_compact_revision'],
    quotaBytes: metrics['etcd_server_quota_backend_bytes'],
    leadersSeen: metrics['etcd_server_leader_changes_seen_total'],
  };
  return { value };
}
