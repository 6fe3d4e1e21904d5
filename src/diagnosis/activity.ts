import { type Bucket, bucketsBetween, quantile } from '../lib/histogram.ts';
import { type Reading, restartedBetween, sumOf } from '../etcd/read-metrics.ts';
import type { Activity } from './state.ts';
import type { TimedRead } from './probes.ts';

/** No network on earth takes longer, there and back. */
const longestWayMs = 400;
/** An answer from memory takes about 1 ms. */
export const leastLateMs = 20;
/** A bound of etcd's histogram, far above the 10 ms that etcd recommends. */
export const slowSyncMs = 64;
/** A bound of etcd's histogram. Requests time out after 5 to 7 s. */
export const hangsMs = 4096;
/** Two heartbeats. */
export const stallMs = 200;
/** Of a defragmentation: less than an election takes. Many teams defragment by a schedule. */
export const briefMs = 1000;
/** About 8 s. Earlier ones would hide a network that has just changed. */
const latestReads = 32;
/** etcd sends a snapshot in messages of this size. */
const chunkBytes = 32 * 1024;
/** By default. */
const largestValueBytes = 1.5 * 1024 ** 2;

/**
 * What a member did between two readings. Undefined if it restarted: then its counters began again. The round trips are
 * those since `recent`, because etcd smooths them: each contains some minutes of the past.
 */
export function activityBetween(
  first: Reading,
  last: Reading,
  answersMs: readonly number[],
  recent = first,
  ownReads: readonly TimedRead[] = [],
): Activity | undefined {
  const [earlier, later] = [first.metrics, last.metrics];
  const grown = (name: string, label?: string): number =>
    sumOf(later, name, label) - sumOf(earlier, name, label);
  if (restartedBetween(first, last)) return undefined;
  const seconds = (last.atMs - first.atMs) / 1000;
  // The quickest answer only had to travel.
  const wayMs = Math.min(longestWayMs, ...answersMs);
  const stallsMs = answersMs.map((ms) => ms - wayMs).filter((ms) => ms >= stallMs);
  // Longer ones may also have waited for a lost packet.
  const lateAnswers = answersMs.filter((ms) => ms - wayMs >= leastLateMs && ms - wayMs < stallMs);
  const readsMs = ownReads.map(({ ms }) => Math.max(0, ms - wayMs));
  // One cut delays one read, and a slow network many.
  const latestMs = readsMs
    .slice(-latestReads)
    .toSorted((a, b) => a - b)
    .slice(0, readsMs.length > 1 ? -1 : 1);
  const answered = ownReads.filter(({ isAnswered }) => isAnswered);
  const isReadable =
    ownReads.length > 0 && ownReads.slice(-latestReads).every(({ isAnswered }) => isAnswered);
  const shareOf = (times: readonly number[]): number =>
    Math.min(1, total(times) / (1000 * seconds));
  const slowShareOf = (name: string, leastMs: number): number =>
    shareOf([slowMsOf(bucketsBetween(name, earlier, later), 1000 * grown(`${name}_sum`), leastMs)]);
  const handled = (method: string): number => grown('grpc_server_handled_total', `="${method}"`);
  const ofClients = (reads: number): number => Math.max(0, reads - answered.length);
  // 3.3 has only the second name.
  const stored = (name: string): number =>
    grown(`etcd_mvcc_${name}`) || grown(`etcd_debugging_mvcc_${name}`);
  const puts = Math.max(1, stored('put_total'));
  const now = (name: string): number => sumOf(later, name);
  const versions =
    now('etcd_debugging_mvcc_keys_total') +
    now(currentRevision) -
    now('etcd_debugging_mvcc_compact_revision');
  // An event may also contain the previous value. Deletions, and watches that catch up, send stored ones.
  const eventBytes = Math.max(
    (2 * grown('etcd_debugging_mvcc_total_put_size_in_bytes')) / puts,
    now('etcd_mvcc_db_total_size_in_use_in_bytes') / Math.max(1, versions),
  );
  // A watch that is up to date gets one message for each revision. Any more events may be old ones, of unknown size.
  const events = grown('etcd_debugging_mvcc_events_total');
  const messages = grown('grpc_server_msg_sent_total', '="Watch"') || Infinity;
  // A new watch gets one message that confirms it, and may get one of old events.
  const opening = 2 * grown('grpc_server_msg_received_total', '="Watch"');
  const oldEvents = Math.max(0, events - Math.max(0, messages - opening));
  const syncs = bucketsBetween(syncTimes, earlier, later);
  const commits = bucketsBetween(commitTimes, earlier, later);
  const defragmenting = now('etcd_disk_defrag_inflight');
  return {
    seconds,
    cores: grown('process_cpu_seconds_total') / seconds,
    syncs: timingOf(syncs),
    applied: grown('etcd_server_proposals_applied_total'),
    slowSyncing: slowShareOf(syncTimes, slowSyncMs),
    slowCommitting: slowShareOf(commitTimes, 2 * slowSyncMs),
    longestSyncMs: longestOf(syncs),
    commits: timingOf(commits),
    longestCommitMs: longestOf(commits),
    answers: timingOf(answersMs.map((ms) => ({ fromMs: ms - wayMs, toMs: ms - wayMs, count: 1 }))),
    wayMs,
    late: lateAnswers.length / (answersMs.length || 1),
    stalled: shareOf(stallsMs),
    readsStalled: shareOf(readsMs.filter((ms) => ms >= 1000)),
    ...(isReadable && { quorumReadMs: total(latestMs) / latestMs.length }),
    roundTripsMs: roundTrips(recent, last),
    defragmentations: grown('etcd_disk_backend_defrag_duration_seconds_count') + defragmenting,
    ...(defragmenting === 0 && {
      defragmentedMs: 1000 * grown('etcd_disk_backend_defrag_duration_seconds_sum'),
    }),
    leaderChanges: grown('etcd_server_leader_changes_seen_total'),
    sentBytes: grown('etcd_network_client_grpc_sent_bytes_total'),
    streamedBytes:
      eventBytes * events +
      largestValueBytes * oldEvents +
      chunkBytes * grown('grpc_server_msg_sent_total', '="Snapshot"'),
    slowRequests: Math.max(
      0,
      grown('etcd_server_slow_apply_total') - readsMs.filter((ms) => ms > 100).length,
    ),
    // The store counts reads in transactions, too, but also their comparisons.
    reads: ofClients(handled('Range') + handled('RangeStream')) || ofClients(stored('range_total')),
    writes: handled('Put') + handled('Txn') + handled('DeleteRange'),
    ...(currentRevision in later && { revisions: grown(currentRevision) }),
    grownBytes: grown('etcd_mvcc_db_total_size_in_use_in_bytes'),
    hasCompacted: grown('etcd_debugging_mvcc_compact_revision') > 0,
    fileGrownBytes: grown('etcd_mvcc_db_total_size_in_bytes'),
    newKeys: grown('etcd_debugging_mvcc_keys_total') / puts,
    newLeases:
      grown('etcd_debugging_lease_granted_total') - grown('etcd_debugging_lease_revoked_total'),
  };
}

const syncTimes = 'etcd_disk_wal_fsync_duration_seconds';
const commitTimes = 'etcd_disk_backend_commit_duration_seconds';
const currentRevision = 'etcd_debugging_mvcc_current_revision';

const total = (values: readonly number[]): number => values.reduce((all, each) => all + each, 0);

/**
 * Estimates the time spent in syncs or commits of `leastMs` or more: the sum minus that of the quicker ones, kept within
 * the bounds of the buckets. One that hung is left out, because another finding reports it.
 */
function slowMsOf(buckets: readonly Bucket[], sumMs: number, leastMs: number): number {
  const slow = buckets.filter(({ fromMs }) => fromMs >= leastMs && fromMs < hangsMs);
  const others = buckets.filter((each) => each.count > 0 && !slow.includes(each));
  const leftMs =
    sumMs - total(others.map(({ fromMs, toMs, count }) => (count * (fromMs + toMs)) / 2));
  const boundMs = (end: 'fromMs' | 'toMs'): number =>
    total(slow.map((each) => each.count * each[end]));
  return Math.max(boundMs('fromMs'), Math.min(leftMs, boundMs('toMs')));
}

const longestOf = (buckets: readonly Bucket[]): number =>
  buckets.findLast(({ count }) => count > 0)?.fromMs ?? 0;

function timingOf(buckets: readonly Bucket[]): Activity['syncs'] {
  const sorted = buckets.toSorted((a, b) => a.toMs - b.toMs);
  return {
    count: buckets.reduce((sum, { count }) => sum + count, 0),
    p50Ms: quantile(sorted, 0.5),
    p99Ms: quantile(sorted, 0.99),
  };
}

function roundTrips({ metrics: earlier }: Reading, { metrics: later }: Reading) {
  const name = 'etcd_network_peer_round_trip_time_seconds';
  const trips = Object.keys(later).flatMap((key): [string, number][] => {
    const [, id] = key.startsWith(`${name}_count`) ? (/To="([^"]+)"/.exec(key) ?? []) : [];
    if (id === undefined) return [];
    const grown = (part: string): number => {
      const each = key.replace('_count', part);
      return (later[each] ?? 0) - (earlier[each] ?? 0);
    };
    // It is 0 until the member was reached once.
    return grown('_sum') > 0 ? [[id, (1000 * grown('_sum')) / grown('_count')]] : [];
  });
  return Object.fromEntries(trips);
}
