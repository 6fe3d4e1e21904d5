import { faultsOf } from '../../facts/faults.ts';
import { firstChangeMs } from '../../facts/first-change.ts';
import type { Span } from '../../facts/span.ts';
import { longestWriteGap, stallBefore } from '../../facts/write-gaps.ts';
import { acknowledgedWrite, type Operation } from '../../record/history/operation.ts';
import type { RecordedRun } from '../../record/journal/recorded-run.ts';
import { byName } from './leadership.ts';

/** Operations by outcome; `failed` includes those never sent: neither changed anything. */
export type Tally = Record<'ok' | 'unknown' | 'failed', number>;

export type Activity = ReturnType<typeof activityOf>;

/** What the clients saw, from one pass over the history. Operations count at their end. */
export function activityOf(run: RecordedRun, journalEndMs: number) {
  const bucketMs = bucketMsFor(journalEndMs);
  const all = tallies();
  const members = new Map<string, ReturnType<typeof tallies>>();
  const latency = latencies();
  const errors = errorGroups();
  let endMs = 0;
  let acknowledgedWrites = 0;
  for (const operation of run.history.operations()) {
    endMs = Math.max(endMs, operation.returnedMs);
    const bucket = Math.max(0, Math.floor(operation.returnedMs / bucketMs));
    const kind = kindOf(operation);
    all.add(bucket, kind);
    const own = members.get(operation.member) ?? tallies();
    members.set(operation.member, own);
    own.add(bucket, kind);
    if (kind === 'ok') latency.add(bucket, operation.returnedMs - operation.invokedMs);
    else errors.add(bucket, operation);
    if (acknowledgedWrite(operation)) acknowledgedWrites += 1;
  }
  const count = Math.max(1, Math.ceil(Math.max(journalEndMs, endMs) / bucketMs));
  const isIncomplete = run.history.cut !== undefined;
  return {
    /** The history lacks its end, so all counts are too low. */
    isIncomplete,
    bucketMs,
    /** End of the last operation. */
    endMs,
    total: all.total,
    /** Acknowledged operations that changed the keyspace. */
    acknowledgedWrites,
    buckets: all.buckets(count),
    members: [...members]
      .toSorted(([a], [b]) => byName(a, b))
      .map(([member, own]) => ({ member, total: own.total, buckets: own.buckets(count) })),
    /** Of operations that ended ok, all and per bucket; null where there were none. */
    latency: latency.total(),
    latencyBuckets: latency.buckets(count),
    errors: errors.groups(count),
    /** The longest pause in acknowledged writes under load; null without load, or if the history is incomplete. */
    longestWriteGap: isIncomplete ? null : longestWriteGap(run),
  };
}

export interface ActivitySinceFault extends Pick<
  Activity,
  'longestWriteGap' | 'acknowledgedWrites'
> {
  readonly earlierStall?: Span;
}

/** Only pauses from the first fault on are its effect. A run without faults has all of its pauses. */
export function activitySinceFault(run: RecordedRun, whole: Activity): ActivitySinceFault {
  if (faultsOf(run).length === 0 || whole.longestWriteGap === null) return whole;
  const causeMs = firstChangeMs(run);
  const earlierStall = stallBefore(whole.longestWriteGap, causeMs);
  return {
    acknowledgedWrites: whole.acknowledgedWrites,
    longestWriteGap: longestWriteGap(run, causeMs),
    ...(earlierStall && { earlierStall }),
  };
}

const kindOf = ({ outcome }: Operation): keyof Tally =>
  outcome.status === 'never-sent' ? 'failed' : outcome.status;

function tallies() {
  const none = (): Tally => ({ ok: 0, unknown: 0, failed: 0 });
  const buckets: Tally[] = [];
  const total = none();
  return {
    total,
    add(bucket: number, kind: keyof Tally) {
      (buckets[bucket] ??= none())[kind] += 1;
      total[kind] += 1;
    },
    buckets: (count: number) => perBucket(count, (index) => buckets[index] ?? none()),
  };
}

/** Quantiles in milliseconds, accurate to 1%. */
export interface LatencyPoint {
  readonly count: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly maxMs: number;
}

/** Collects latencies in classes of 2% width, so that hours of load cost as little as seconds. */
function latencies() {
  const all = sketch();
  const sketches: ReturnType<typeof sketch>[] = [];
  return {
    add(bucket: number, latencyMs: number) {
      all.add(latencyMs);
      (sketches[bucket] ??= sketch()).add(latencyMs);
    },
    total: () => all.point(),
    buckets: (count: number) => perBucket(count, (index) => sketches[index]?.point() ?? null),
  };
}

const classWidth = Math.log(1.02);
/** Lower latencies share one class, because clients do not measure them exactly. */
const smallestMs = 0.01;

function sketch() {
  const counts = new Map<number, number>();
  let count = 0;
  let maxMs = 0;
  return {
    add(latencyMs: number) {
      const index = Math.round(Math.log(Math.max(latencyMs, smallestMs)) / classWidth);
      counts.set(index, (counts.get(index) ?? 0) + 1);
      count += 1;
      maxMs = Math.max(maxMs, latencyMs);
    },
    point(): LatencyPoint | null {
      if (count === 0) return null;
      const classes = [...counts].toSorted(([a], [b]) => a - b);
      const at = (quantile: number) => Math.min(maxMs, nearestRank(classes, count * quantile));
      return { count, p50Ms: at(0.5), p99Ms: at(0.99), maxMs };
    },
  };
}

function nearestRank(classes: readonly [number, number][], rank: number): number {
  let seen = 0;
  for (const [index, count] of classes) {
    seen += count;
    if (seen >= rank) return Math.exp(index * classWidth);
  }
  return 0;
}

const sizesMs = [50, 100, 200, 500, 1000, 2000, 5000, 10_000, 15_000, 30_000, 60_000];
const mostBuckets = 120;

/** The smallest round bucket that cuts the run into at most 120; whole minutes beyond two hours. */
export function bucketMsFor(durationMs: number): number {
  const fits = sizesMs.find((size) => durationMs / size <= mostBuckets);
  return fits ?? Math.ceil(durationMs / mostBuckets / 60_000) * 60_000;
}

/** A value for each bucket. */
const perBucket = <T>(count: number, valueOf: (index: number) => T): T[] =>
  Array.from({ length: count }, (_, index) => valueOf(index));

/** Maximum number of groups, because messages may contain ids. */
const mostGroups = 40;

/** Operations that did not end ok, grouped by outcome and message. */
function errorGroups() {
  const groups = new Map<string, ReturnType<typeof opened>>();
  return {
    add(bucket: number, { outcome, member, returnedMs }: Operation) {
      if (outcome.status === 'ok') return;
      const { status, error } = outcome;
      const own = `${status} ${error.message}`;
      const isFull = !groups.has(own) && groups.size >= mostGroups;
      const key = isFull ? status : own;
      const message = isFull ? 'other messages' : error.message;
      const group = groups.get(key) ?? opened(status, error.code, message, returnedMs);
      groups.set(key, group);
      group.count += 1;
      group.members.add(member);
      group.lastMs = returnedMs;
      group.buckets[bucket] = (group.buckets[bucket] ?? 0) + 1;
    },
    /** Most frequent first. */
    groups: (bucketCount: number) =>
      [...groups.values()]
        .toSorted((a, b) => b.count - a.count)
        .map((group) => ({
          ...group,
          members: [...group.members].toSorted(byName),
          buckets: perBucket(bucketCount, (index) => group.buckets[index] ?? 0),
        })),
  };
}

export type ErrorGroup = ReturnType<ReturnType<typeof errorGroups>['groups']>[number];

/** `code` is the gRPC code of the first error; -1 if no status arrived. */
function opened(
  status: 'failed' | 'never-sent' | 'unknown',
  code: number,
  message: string,
  firstMs: number,
) {
  const counted = { count: 0, members: new Set<string>(), buckets: [] as number[] };
  return { status, code, message, firstMs, lastMs: firstMs, ...counted };
}
