import { amount, bytes } from '../../lib/format.ts';
import { estimatedBytes, growthOf } from '../database-size.ts';
import { howToRaiseQuota } from '../distribution.ts';
import { freeSpace } from '../free-space.ts';
import { howToCompact } from '../how-to-compact.ts';
import { quotaOf } from '../member-quota.ts';
import { answering, isLeader, startOf } from '../members.ts';
import {
  compactedTo,
  compactorOf,
  isScheduled,
  lastCompaction,
  scheduleOf,
  turnSeconds,
} from '../retention.ts';
import { cannotTell, defineRule, type Judgement, type Problem } from '../rule.ts';
import type { ClusterState } from '../state.ts';

const hourSeconds = 3600;
const daySeconds = 86_400;
/** A database that is full later is no concern yet. */
const soonSeconds = 30 * daySeconds;
/** Less than this may be noise: the database grows by whole pages. */
const noiseBytes = 64 * 1024;
/** Less than this may be a few large writes. */
const leastBytes = 256 * 1024;
/** Measured, with the unused parts of pages. */
const leaseBytes = 75;

/** A straight line from the growth during the watch to the quota of the member with the least room. */
interface Forecast extends ReturnType<typeof growthOf> {
  readonly name: string;
  readonly quotaBytes: number;
  readonly leftSeconds: number;
}

/** When the database will be full, if it goes on growing as while drill watched. */
export const growth = defineRule({
  name: 'growth',
  summary: 'The database will not be full soon at its current growth',
  needs: ['watch', 'activity', 'status'],
  judge(state, members) {
    const grown = growthOf(state);
    const { grownBytes, perSecond } = grown;
    const rate = `it grows by ${bytes(Math.max(0, Math.round(perSecond)))} per second`;
    const forecasts = members.flatMap((member): Forecast | [] => {
      const quotaBytes = quotaOf(member);
      if (quotaBytes === undefined) return [];
      const { dbSizeBytes, inUseBytes = dbSizeBytes } = member.status.value;
      // A large value needs free pages in a row. If the file grows instead, the scattered ones are no room.
      const isAppending =
        member.activity.value.fileGrownBytes >= Math.max(noiseBytes, grownBytes / 2);
      const roomBytes = quotaBytes - (isAppending ? dbSizeBytes : inUseBytes);
      const leftSeconds = perSecond > 0 ? roomBytes / perSecond : Infinity;
      return { ...grown, name: member.name, quotaBytes, leftSeconds };
    });
    const [first] = forecasts.toSorted((a, b) => a.leftSeconds - b.leftSeconds);
    if (first === undefined) return cannotTell('quota', 'the growth, because the quota is unknown');
    const hasFreed =
      grownBytes <= -leastBytes || members.some((each) => each.activity.value.hasCompacted);
    const isSoon = first.leftSeconds <= (grownBytes < noiseBytes ? daySeconds : soonSeconds);
    const { problems = [], gaps = [] } = isSoon ? judgeForecast(state, first, rate) : {};
    if (problems.length + gaps.length > 0) return { problems, gaps };
    if (hasFreed) return { passed: rate, ...judgeAcrossCompaction(state, first) };
    return { passed: isSoon ? `${rate} between compactions` : rate };
  },
});

/** What a compaction has freed is missing from the growth, and what is left may be growth that none removes. */
function judgeAcrossCompaction(state: ClusterState, { leftSeconds }: Forecast): Judgement {
  if (leftSeconds <= daySeconds)
    return cannotTell(
      'lasting-growth',
      `whether the database goes on growing in spite of compactions, and is full in ${about(leftSeconds)}`,
    );
  // With a short retention, every watch has a compaction.
  if ((scheduleOf(state)?.everySeconds ?? Infinity) <= 60) return {};
  return cannotTell(
    'freed-pages',
    'the growth of the database, because a compaction freed pages meanwhile',
  );
}

/** For a database that is full soon, unless something makes room. */
function judgeForecast(state: ClusterState, forecast: Forecast, rate: string): Judgement {
  const { name, leftSeconds, grownBytes, isBurst } = forecast;
  const lasting = lastingGrowth(state, forecast);
  const compacts = compactsInTime(state, forecast);
  if (compacts === true && lasting === undefined) return judgeRest(forecast);
  const isSteady = grownBytes >= leastBytes && !isBurst;
  if (leftSeconds > hourSeconds && !isSteady)
    return cannotTell(
      'uneven-growth',
      `whether the database grows this fast for ${about(leftSeconds)}, until it is full`,
    );
  const mayReach = `the database of ${name} may reach its quota in about ${about(leftSeconds)}: ${rate}`;
  if (lasting !== undefined && compacts !== false) {
    const why = `${mayReach}, and ${lasting.why}`;
    return { problems: [{ ...lasting, severity: 'warning', member: name, why }] };
  }
  if (compacts === undefined && leftSeconds > hourSeconds)
    return cannotTell(
      'next-compaction',
      `whether etcd is compacted within ${about(leftSeconds)}, before its database is full`,
    );
  const { assumption, isRead } = assumptionOf(state, leftSeconds);
  const { room, how, commands } = freeSpace(state);
  const problem: Problem = {
    code: 'fills-up',
    severity:
      leftSeconds < daySeconds && isSteady && isRead && compacts === false ? 'failure' : 'warning',
    member: name,
    why: `${mayReach}. This assumes that clients go on like this, and ${assumption}`,
    remedy: `${lasting ? `${lasting.remedy}. ` : ''}${howToCompact(state)}. ${room}. Then ${how}`,
    commands,
  };
  return { problems: [problem] };
}

/** Compactions come in time, and remove most of the growth. etcd does not report the bytes of the rest. */
function judgeRest({ newKeys, leasesPerSecond, perSecond, leftSeconds }: Forecast): Judgement {
  const share = Math.max(newKeys, (leaseBytes * leasesPerSecond) / perSecond);
  if (leftSeconds > share * soonSeconds) return {};
  return cannotTell(
    'lasting-growth',
    'whether clients go on adding keys or leases, which no compaction removes',
  );
}

/** Undefined if something has compacted, and drill cannot tell when it will again. */
function compactsInTime(state: ClusterState, forecast: Forecast): boolean | undefined {
  const schedule = scheduleOf(state);
  const last = lastCompaction(state);
  const { hasRun = false, quietSeconds = 0 } = last ?? {};
  const hasEverRun = hasRun || compactedTo(state) > 0;
  if (schedule === undefined)
    return hasEverRun && quietSeconds < daySeconds + hourSeconds ? undefined : false;
  const { keptSeconds, everySeconds } = schedule;
  const keptBytes = forecast.perSecond * keptSeconds;
  if (keptBytes > forecast.quotaBytes) return false;
  // No compaction frees the newest values, of whose size drill has only an estimate.
  if (keptBytes + newestBytes(state) > forecast.quotaBytes) return undefined;
  const dueSeconds = (hasRun ? everySeconds : keptSeconds) - quietSeconds;
  const isOverdue = dueSeconds < -everySeconds;
  if (!isOverdue && forecast.leftSeconds > Math.max(dueSeconds, firstTurn(state))) return true;
  // By their number, etcd compacts only once it has enough revisions.
  if (compactorOf(state).by === 'count') return undefined;
  return hasEverRun && (isOverdue || !hasRun) ? undefined : false;
}

/** Without a usable sample of keys, they may be all that the database has in use. */
function newestBytes(state: ClusterState): number {
  const inUse = answering(state).map(({ inUseBytes, dbSizeBytes }) => inUseBytes ?? dbSizeBytes);
  return (state.prefixes.value && estimatedBytes(state)) ?? Math.max(...inUse);
}

/** In how many seconds a compactor that has just started first compacts. */
function firstTurn(state: ClusterState): number {
  const compactor = compactorOf(state);
  // etcd does not know when API servers started. They make room at their second turn.
  if (compactor.by === 'api-servers') return 2 * turnSeconds;
  const leader = state.members.find(isLeader);
  const upSeconds = (Date.parse(state.takenAt) - ((leader && startOf(leader)) ?? 0)) / 1000;
  return compactor.by === 'time' ? compactor.seconds - upSeconds : 0;
}

/** Growth that no compaction removes, if it is most of it. Clients may yet delete the keys, and leases may expire. */
function lastingGrowth(state: ClusterState, { newKeys, leasesPerSecond, perSecond }: Forecast) {
  if (leaseBytes * leasesPerSecond >= perSecond / 2)
    return {
      code: 'gains-leases',
      why: `it gains ${amount(Math.round(leasesPerSecond), 'lease')} per second, which no compaction removes`,
      remedy:
        'Find the client that grants the leases. It should revoke them, reuse them, or ask for a shorter TTL',
    };
  if (newKeys <= 0.5) return undefined;
  return {
    code: 'gains-keys',
    why: 'most writes add keys, which no compaction removes',
    remedy: `Find the client that adds keys, and delete those you no longer need, or ${howToRaiseQuota(state)}`,
  };
}

/** `isRead`: drill has read every setting that decides it, and has no reason to expect less growth or another compaction. */
function assumptionOf(state: ClusterState, leftSeconds: number) {
  const compactor = compactorOf(state);
  const keptSeconds = scheduleOf(state)?.keptSeconds ?? Infinity;
  if (compactor.by === 'unknown')
    return {
      assumption: 'that no variable or file turns on a compaction that comes in time',
      isRead: false,
    };
  const { hasRun = true, quietSeconds = 0 } = lastCompaction(state) ?? {};
  const isNear = leftSeconds <= hourSeconds;
  if (isScheduled(compactor) && keptSeconds < Infinity)
    return {
      assumption: `that compactions keep everything for ${about(keptSeconds)}`,
      isRead: isNear || !hasRun,
    };
  // A job may not have had its first turn yet.
  const isRead = compactor.by !== 'api-servers' && (isNear || quietSeconds >= hourSeconds);
  return { assumption: 'that no client compacts it before', isRead };
}

function about(seconds: number): string {
  const rounded = (size: number): number => Math.max(1, Math.round(seconds / size));
  if (seconds < 2 * hourSeconds) return amount(rounded(60), 'minute');
  return seconds < 2 * daySeconds
    ? amount(rounded(hourSeconds), 'hour')
    : amount(rounded(daySeconds), 'day');
}
