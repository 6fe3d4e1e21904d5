import type { Span } from '../../facts/span.ts';
import { stalledMs } from '../../facts/stalled.ts';
import { type Bucket, bucketsBetween, quantileRange } from '../../lib/histogram.ts';
import type { JournalEventOf } from '../../record/journal/events.ts';
import { eventsOf, type RecordedRun } from '../../record/journal/recorded-run.ts';

type Sample = JournalEventOf<'metrics'>;

const between = (earlier: Sample, later: Sample): Bucket[] =>
  bucketsBetween('etcd_disk_wal_fsync_duration_seconds', earlier.values, later.values);

/** WAL syncs of a member in a part of a run, from its metrics. */
export interface FsyncTimes {
  readonly syncs: number;
  /** Interpolated within its bucket as in Prometheus; the last bound if it is above that. */
  readonly p99Ms: number;
  /** The real value is between these. There is no bound above 8.19 s. */
  readonly overMs: number;
  readonly atMostMs: number;
  /** At least this much time went to syncs above the p99 that etcd recommends. */
  readonly slowMs: number;
}

const recommendedMs = 10;

/** A sync that a stall delays ends soon after it. */
const soonMs = 100;

/**
 * Syncs that ended between the first and the last sample, and those in progress at the last sample: etcd
 * counts them only when they end. Undefined if there are none, for example after a kill during a sync. `calm` leaves out
 * the samples before which the machine was stalled.
 */
export function fsyncTimes(
  run: RecordedRun,
  member: string,
  { startMs, endMs }: Span,
  { calm = false } = {},
): FsyncTimes | undefined {
  const samples = eventsOf(run, 'metrics').filter((sample) => sample.member === member);
  const first = samples.findIndex(({ t }) => t >= startMs && t <= endMs);
  if (first < 0) return undefined;
  const buckets = merge(
    samples.slice(first + 1).flatMap((sample, index) => {
      const earlier = samples[first + index] ?? sample;
      if (calm && stalledMs(run, { startMs: earlier.t - soonMs, endMs: sample.t }) > 0) return [];
      return between(earlier, sample).filter(
        ({ fromMs: least }) => least > sample.t - endMs || sample.t <= endMs,
      );
    }),
  );
  const syncs = buckets.reduce((sum, { count }) => sum + count, 0);
  const { estimateMs: p99Ms, fromMs: overMs, toMs: atMostMs } = quantileRange(buckets, 0.99);
  const slowMs = buckets
    .filter(({ fromMs: least }) => least >= recommendedMs)
    .reduce((sum, { count, fromMs: least }) => sum + count * least, 0);
  return syncs === 0 ? undefined : { syncs, p99Ms, overMs, atMostMs, slowMs };
}

/** Buckets with the same bounds as one, the quickest first. */
function merge(buckets: readonly Bucket[]): Bucket[] {
  const same = Map.groupBy(buckets, ({ toMs }) => toMs);
  return [...same.values()]
    .map((each) => each.reduce((one, other) => ({ ...one, count: one.count + other.count })))
    .toSorted((one, other) => one.toMs - other.toMs);
}
