import { setTimeout as pause } from 'node:timers/promises';
import type { EtcdTarget } from '../client.ts';
import { activityBetween, briefMs } from './activity.ts';
import {
  connectedTo,
  linksAtEnd,
  linksBetween,
  periodMs,
  readLinks,
  unreachedSince,
} from './heard-by.ts';
import type { CpuPeriods, Machine } from './machine.ts';
import { knownRestart, type Reading, readMetrics, startedBefore } from './read-metrics.ts';
import type { MemberState } from './state.ts';
import {
  awakeClock,
  outagesIn,
  timeAnswers,
  timeQuorumReads,
  withEarlierWait,
} from './time-answers.ts';

/** etcd measures them every 30 s. */
const roundTripsEveryMs = 31_000;
/** A wrapper script may wait this long before it runs `exec etcd`, which keeps the script's start time. */
const scriptMs = 120_000;
const lateMs = 15_000;
const reconnectsWithinMs = 2000;

/** What only a member's metrics tell, and what it does for `watchMs`, if that is not 0. */
export async function watchMember(
  target: EtcdTarget,
  watchMs: number,
  machine?: Machine,
  awaited?: Set<EtcdTarget>,
  hungSinceMs?: number,
): Promise<Partial<MemberState>> {
  const told = machine && {
    settings: machine.settings,
    flags: machine.flags,
    ...(machine.emptyKeys && { emptyKeys: machine.emptyKeys, keyTypes: machine.keyTypes }),
    ...(machine.fileChangedAtMs && { fileChangedAtMs: machine.fileChangedAtMs }),
    ...(machine.unitChangedAtMs && { unitChangedAtMs: machine.unitChangedAtMs }),
    ...(machine.nextStart && { nextStart: machine.nextStart }),
    ...(machine.isForcedNext && { isForcedNext: true }),
    ...(machine.startedAtMs && { startedAtMs: machine.startedAtMs }),
    ...(machine.host && { host: machine.host }),
    ...(machine.hasOwnNetwork && { hasOwnNetwork: true }),
    ...(machine.lost && { lost: machine.lost }),
    ...(machine.hidesFiles && { hidesFiles: true }),
    ...(machine.doubt && { doubt: machine.doubt }),
    ...(machine.lacksSpareLog && { lacksSpareLog: true }),
    ...(machine.joins && { joins: machine.joins }),
    ...(machine.hasNoVolume && { hasNoVolume: true }),
  };
  const startMs = performance.now();
  const endMs = startMs + watchMs;
  using awake = awakeClock();
  // A member that hangs has no metrics either, so nothing waits for them.
  const readBeforeEnd = (ms: number) =>
    watchMs > roundTripsEveryMs ? pause(watchMs - ms).then(() => readMetrics(target)) : undefined;
  const [first, cpuBefore, probed, reads, recent, late, latest] = await Promise.all([
    readMetrics(target),
    machine?.readCpu(),
    watchMs > 0 && timeAnswers(target, endMs, awaited),
    watchMs > 0 ? timeQuorumReads(target, endMs) : [],
    readBeforeEnd(roundTripsEveryMs),
    readBeforeEnd(lateMs),
    readBeforeEnd(periodMs),
  ]);
  if (!probed) return { ...told, ...(first && toldBy(first)) };
  // Without an answer it has taken that long, too.
  const answersMs = probed.map(({ awakeMs: [asked, ended] }) => ended - asked);
  const [last, cpuAfter] = await Promise.all([readMetrics(target), machine?.readCpu()]);
  const either = first ?? last;
  const outages = outagesIn(withEarlierWait(probed, hungSinceMs));
  const known = { ...told, ...(either && toldBy(either)), ...outages };
  if (!first || !last)
    return {
      ...known,
      ...(known.starts > 0 && { hasRestarted: !last || !startedBefore(last, startMs - scriptMs) }),
    };
  const activity = activityBetween(first, last, answersMs, recent, reads);
  const defragmentedMs = activity && (activity.defragmentedMs ?? (await ifBrief(target, first)));
  const slowest = (of: 'grownBytes' | 'newWatches') =>
    recent &&
    late &&
    Math.min(rate(of, first, recent), rate(of, recent, late), rate(of, late, last));
  const [slowestGrowth, slowestWatches] = [slowest('grownBytes'), slowest('newWatches')];
  const throttled = cpuBefore && cpuAfter && shareThrottled(cpuBefore, cpuAfter);
  const blindMs = Math.round(performance.now() - startMs - awake.read());
  const unreached = unreachedSince(first, last);
  const open = known.reaches && (await stillConnected(target, known.reaches, last));
  const reaches = open?.filter((id) => !unreached.includes(id));
  const links =
    open && reaches && activity && recent
      ? await linksAtEnd(
          linksBetween(recent, last, reaches),
          linksBetween(latest ?? recent, last, open),
          () => readLinks(target),
        )
      : reaches && { reaches };
  const { compactedAtMs, compactedRevision, quotaBytes } = toldBy(last);
  const hasRestarted = knownRestart(first, last, known.starts);
  return {
    ...known,
    blindMs,
    // It may have restarted with another one.
    ...(quotaBytes !== undefined && { quotaBytes }),
    // A member forgets the time of its last compaction when it restarts.
    ...(compactedAtMs && { compactedAtMs }),
    ...(compactedRevision !== undefined && { compactedRevision }),
    ...(hasRestarted !== undefined && { hasRestarted }),
    ...links,
    ...(activity && {
      activity: {
        ...activity,
        ...(defragmentedMs !== undefined && { defragmentedMs }),
        ...(slowestGrowth !== undefined && { slowestGrowth, slowestWatches }),
        ...(throttled !== undefined && { throttled }),
      },
    }),
  };
}

/** The time spent in defragmentations since `first`, if the one that is under way ends soon. */
async function ifBrief(target: EtcdTarget, first: Reading): Promise<number | undefined> {
  const later = await pause(briefMs).then(() => readMetrics(target));
  return later && activityBetween(first, later, [])?.defragmentedMs;
}

/** Per second. */
function rate(of: 'grownBytes' | 'newWatches', from: Reading, to: Reading): number {
  const activity = activityBetween(from, to, []);
  return (activity?.[of] ?? 0) / (activity?.seconds ?? 1);
}

/** A member that restarts is not connected for a moment, so a connection that is lost gets time to return. */
async function stillConnected(
  target: EtcdTarget,
  before: readonly string[],
  last: Reading,
): Promise<string[] | undefined> {
  const now = connectedTo(last.metrics);
  if (now === undefined || before.every((id) => now.includes(id))) return now;
  const later = await pause(reconnectsWithinMs).then(() => readMetrics(target));
  return [...new Set([...now, ...((later && connectedTo(later.metrics)) ?? before)])];
}

/**
 * A refused connection counts as a restart. If the leader refused one and kept its term, the way to the members was down
 * instead, for example a tunnel. Removes these times from all members.
 */
export function withoutFalseRestarts(
  seen: readonly Partial<MemberState>[],
  before: readonly Pick<MemberState, 'leadsTerm'>[],
  after: readonly Pick<MemberState, 'leadsTerm'>[],
): readonly Partial<MemberState>[] {
  const steady = seen.filter(
    (_, index) => before[index]?.leadsTerm && before[index].leadsTerm === after[index]?.leadsTerm,
  );
  const drops = steady.flatMap(({ refusedMs = [] }) => refusedMs);
  return seen.map((member) => {
    const { hasRestarted, refusedMs = [], downMs = [], ...rest } = member;
    const shared = refusedMs.filter(([fromMs, toMs]) =>
      drops.some(([sinceMs, untilMs]) => sinceMs <= toMs && fromMs <= untilMs),
    );
    if (shared.length === 0) return member;
    const starts = refusedMs.length - shared.length;
    // Only a member with metrics at both ends has `blindMs`, and these tell for certain.
    const isCertain = member.blindMs !== undefined;
    const isOwn = ([atMs]: readonly number[]): boolean => shared.every(([at]) => at !== atMs);
    return {
      ...rest,
      ...(steady.includes(member) && { hasRestarted: false }),
      ...((isCertain || starts > 0) && hasRestarted !== undefined && { hasRestarted }),
      starts,
      refusedMs: refusedMs.filter(isOwn),
      downMs: downMs.filter(isOwn),
    };
  });
}

/**
 * A follower also counts it as a change if it finds the same leader again, and its metrics miss one at the very end of
 * the watch. The terms tell.
 */
export function withoutFalseElections(
  seen: readonly Partial<MemberState>[],
  before: readonly Pick<MemberState, 'leadsTerm'>[],
  after: readonly Pick<MemberState, 'leadsTerm'>[],
): readonly Partial<MemberState>[] {
  const termsIn = (members: typeof before) => members.flatMap(({ leadsTerm }) => leadsTerm ?? []);
  // Negative if a look found no leader.
  const most = Math.max(...termsIn(after)) - Math.min(...termsIn(before));
  if (most < 0) return seen;
  const least = Number(Math.max(...termsIn(after)) > Math.max(...termsIn(before)));
  return seen.map(({ activity, ...member }) => {
    if (activity?.leaderChanges === undefined) return { ...member, ...(activity && { activity }) };
    const leaderChanges = Math.max(least, Math.min(most, activity.leaderChanges));
    return { ...member, activity: { ...activity, leaderChanges } };
  });
}

function toldBy({ metrics, clockAheadMs }: Reading): Partial<MemberState> {
  const compactedAt = metrics['etcd_debugging_mvcc_db_compaction_last'];
  const compactedRevision = metrics['etcd_debugging_mvcc_compact_revision'];
  const startedAt = metrics['process_start_time_seconds'];
  const quotaBytes = metrics['etcd_server_quota_backend_bytes'];
  const inUseBytes = metrics['etcd_mvcc_db_total_size_in_use_in_bytes'];
  const reaches = connectedTo(metrics);
  return {
    ...(reaches && { reaches }),
    ...(clockAheadMs !== undefined && { clockAheadMs }),
    ...(compactedAt !== undefined && { compactedAtMs: 1000 * compactedAt }),
    ...(compactedRevision !== undefined && { compactedRevision }),
    ...(startedAt !== undefined && { startedAtMs: 1000 * startedAt }),
    ...(quotaBytes !== undefined && { quotaBytes }),
    ...(inUseBytes !== undefined && { inUseBytes }),
  };
}

function shareThrottled(before: CpuPeriods, after: CpuPeriods): number {
  const periods = after.periods - before.periods;
  return periods === 0 ? 0 : (after.throttled - before.throttled) / periods;
}
