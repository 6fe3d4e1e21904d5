import { setTimeout as pause } from 'node:timers/promises';
import type { EtcdTarget } from '../etcd/client.ts';
import { activityBetween, briefMs } from './activity.ts';
import type { CpuPeriods, Machine } from './machine.ts';
import { type AwakeClock, probeUntil, type TimedRead, timeQuorumReads } from './probes.ts';
import { countHeartbeats, openLinks, periodMs, unreachedSince } from './read-links.ts';
import {
  type Reading,
  readMetrics,
  restartedBetween,
  startedBefore,
  sumOf,
  tellsStart,
} from '../etcd/read-metrics.ts';
import { gaugesOf } from './gauges.ts';
import { because, type Seen, seenOr } from './seen.ts';
import type { Links, MemberState, Probe } from './state.ts';

/** etcd measures them every 30 s. */
const roundTripsEveryMs = 31_000;
const lastPartMs = 15_000;
const watchers = 'etcd_debugging_mvcc_watcher_total';

type Observed = Pick<
  MemberState,
  'metrics' | 'links' | 'probes' | 'restarted' | 'activity' | 'watchGrowth'
>;

/** What drill records of one member. */
export interface Recording {
  /** By `performance.now()`. */
  readonly startMs: number;
  readonly probes: readonly Probe[];
  readonly reads: readonly TimedRead[];
  readonly counted: Seen<Links> | undefined;
  readonly first: Reading | undefined;
  /** 31 s and 15 s before the end. */
  readonly between: readonly (Reading | undefined)[];
  readonly last: Reading | undefined;
  readonly throttled: number | undefined;
}

/**
 * Watches a member for `watchMs`. The returned function takes the last reading: the caller first waits for members that
 * are just restarting.
 */
export async function watchMember(
  target: EtcdTarget,
  watchMs: number,
  clock: AwakeClock,
  machine?: Pick<Machine, 'readCpu'>,
): Promise<() => Promise<Observed>> {
  const startMs = performance.now();
  const beforeEnd = async <T>(ms: number, read: (from: EtcdTarget) => Promise<T>) =>
    watchMs > ms ? pause(watchMs - ms).then(() => read(target)) : undefined;
  // A member that hangs has no metrics either, so nothing waits for them.
  const [first, cpu, probes, reads, counted, ...between] = await Promise.all([
    readMetrics(target),
    machine?.readCpu(),
    probeUntil(target, startMs + watchMs, clock),
    timeQuorumReads(target, startMs + watchMs, clock),
    beforeEnd(periodMs, countHeartbeats),
    beforeEnd(roundTripsEveryMs, readMetrics),
    beforeEnd(lastPartMs, readMetrics),
  ]);
  const throttled = shareThrottled(cpu, await machine?.readCpu());
  return async () => {
    const last = await readAfterDefragmentation(target);
    return observedIn({ startMs, probes, reads, counted, first, between, last, throttled });
  };
}

/** The same without a watch. `listens`: followers count their heartbeats, which takes 5 to 15 s. */
export async function glanceAt(
  target: EtcdTarget,
  listens: boolean,
  unseen: string,
): Promise<Observed> {
  const [reading, counted] = await Promise.all([
    readMetrics(target),
    listens ? countHeartbeats(target) : undefined,
  ]);
  return {
    metrics: gaugesOf(reading),
    links: counted ?? openLinks(reading),
    probes: { unseen },
    restarted: { unseen },
    activity: { unseen },
    watchGrowth: { unseen },
  };
}

/** One that is under way may be brief. */
async function readAfterDefragmentation(target: EtcdTarget): Promise<Reading | undefined> {
  const now = await readMetrics(target);
  if (!now?.metrics['etcd_disk_defrag_inflight']) return now;
  return (await pause(briefMs).then(() => readMetrics(target))) ?? now;
}

export function observedIn(recording: Recording): Observed {
  const { first, last, between, probes, reads, throttled } = recording;
  const restarted = restartIn(recording);
  const unseen = restarted.value ? because.restarted : because.noMetrics;
  const answersMs = probes.map(({ ms }) => ms);
  const activity = first && last && activityBetween(first, last, answersMs, between[0], reads);
  const slowestGrowth = slowestRate(recording, 'etcd_mvcc_db_total_size_in_use_in_bytes');
  return {
    metrics: gaugesOf(last ?? first),
    links: linksIn(recording),
    probes: { value: probes },
    restarted,
    activity: seenOr(activity && { ...activity, slowestGrowth, throttled }, unseen),
    watchGrowth: seenOr(activity && watchGrowthIn(recording), unseen),
  };
}

function restartIn({ startMs, first, last, probes }: Recording): Seen<boolean> {
  const unseen = { unseen: because.noMetrics };
  if (!last) return unseen;
  const tellsAge = tellsStart(last) && last.clockAheadMs !== undefined;
  if (!first) return tellsAge ? { value: !startedBefore(last, startMs) } : unseen;
  if (restartedBetween(first, last)) return { value: true };
  // Without a start time, a new process may have overtaken the counters of a young one.
  const wasRefused = probes.some(({ outcome }) => outcome === 'refused');
  return tellsStart(last) || !wasRefused ? { value: false } : unseen;
}

/** A link counts only if every sign of it is there. */
function linksIn({ first, last, counted }: Recording): Seen<Links> {
  const open = openLinks(last);
  const heard = counted ?? open;
  if (!open.value) return open;
  if (!heard.value) return heard;
  const unreached = first && last ? unreachedSince(first, last) : [];
  const reaches = heard.value.reaches.filter(
    (id) => open.value.reaches.includes(id) && !unreached.includes(id),
  );
  return { value: { ...heard.value, reaches } };
}

function watchGrowthIn(recording: Recording): MemberState['watchGrowth']['value'] {
  const { first, last } = recording;
  const leastPerSecond = slowestRate(recording, watchers);
  if (!first || !last || leastPerSecond === undefined) return undefined;
  return {
    seconds: (last.atMs - first.atMs) / 1000,
    gained: grown(first, last, watchers),
    leastPerSecond,
    memoryGrownBytes: grown(first, last, 'process_resident_memory_bytes'),
  };
}

/** By how much a metric grew per second in the slowest of the three parts of the watch. */
function slowestRate({ first, between, last }: Recording, name: string): number | undefined {
  const [second, third] = between;
  if (!first || !second || !third || !last || !(name in last.metrics)) return undefined;
  const rate = (from: Reading, to: Reading): number =>
    (1000 * grown(from, to, name)) / (to.atMs - from.atMs);
  return Math.min(rate(first, second), rate(second, third), rate(third, last));
}

const grown = (from: Reading, to: Reading, name: string): number =>
  sumOf(to.metrics, name) - sumOf(from.metrics, name);

function shareThrottled(before?: CpuPeriods, after?: CpuPeriods): number | undefined {
  if (!before || !after) return undefined;
  const periods = after.periods - before.periods;
  return periods === 0 ? 0 : (after.throttled - before.throttled) / periods;
}
