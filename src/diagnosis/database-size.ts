import { bytes, count } from '../lib/format.ts';
import { nameList } from '../lib/listed.ts';
import { howToRaiseQuota } from './distribution.ts';
import { median } from './median.ts';
import { quotaOf } from './member-quota.ts';
import { answering } from './members.ts';
import { sampled } from './read-prefixes.ts';
import type { Activity, ClusterState } from './state.ts';

/** Shares of the quota. A full database stops all writes. */
export const warnFrom = 0.8;
export const fullFrom = 0.9;

/** How the data grew while drill watched. All members have the same: one that grows alone receives a snapshot. */
export function growthOf({ members }: ClusterState) {
  const watched = members.flatMap(({ activity }) => activity.value ?? []);
  const usual = (of: (activity: Activity) => number): number => median(watched.map(of));
  const perSecond = usual(({ grownBytes, seconds }) => grownBytes / seconds);
  return {
    grownBytes: usual(({ grownBytes }) => grownBytes),
    perSecond,
    /** It grew much more slowly in a part of the watch, as before or after an import. */
    isBurst: usual(({ slowestGrowth = perSecond }) => slowestGrowth) < perSecond / 3,
    newKeys: usual(({ newKeys }) => newKeys),
    leasesPerSecond: usual(({ newLeases, seconds }) => newLeases / seconds),
  };
}

/** Of the newest values. Undefined if it exceeds what the database has in use: the sampled keys are not typical. */
export function estimatedBytes(state: ClusterState): number | undefined {
  const all = (state.prefixes.value ?? []).reduce((sum, each) => sum + each.bytes, 0);
  const inUse = answering(state).map(({ inUseBytes, dbSizeBytes }) => inUseBytes ?? dbSizeBytes);
  return all <= Math.max(...inUse) ? all : undefined;
}

/** A remark that names the prefix which takes most of the database, if one does. */
export function mostBelow(state: ClusterState): string {
  const [largest] = state.prefixes.value ?? [];
  // Old revisions and free pages take the rest, and they may be those of any prefix.
  const all = Math.max(...answering(state).map(({ dbSizeBytes }) => dbSizeBytes));
  if (!largest?.prefix || largest.bytes <= all / 2 || !estimatedBytes(state)) return '';
  const { prefix, keys } = largest;
  const assumed =
    keys > sampled ? ` if all ${count(keys)} keys there are as large as the first ${sampled}` : '';
  return ` (most of it is below ${prefix}${assumed})`;
}

/**
 * The remedy if the newest values alone fill most of the quota. That is an estimate, so it begins with a compaction, and
 * only then deletes keys.
 */
export function ifLittleToFree(state: ClusterState, quotaBytes: number, how: string) {
  const current = estimatedBytes(state) ?? 0;
  if (current <= warnFrom * quotaBytes) return undefined;
  return `A sample of keys suggests that the newest values alone take about ${bytes(current)}, which no compaction frees. If so, delete keys you no longer need and run this again, or ${howToRaiseQuota(state)}. To find out, ${how}`;
}

/** The smallest quota stops the whole cluster. Undefined unless all databases have room in the largest one. */
export function howToAlignQuotas(state: ClusterState): string | undefined {
  const members = answering(state);
  const largest = Math.max(...members.map((member) => quotaOf(member) ?? 0));
  const smaller = members.filter((member) => (quotaOf(member) ?? largest) < largest);
  const hasRoom = members.every(({ dbSizeBytes }) => dbSizeBytes < warnFrom * largest);
  if (smaller.length === 0 || !hasRoom) return undefined;
  return `Other members have a larger quota, with enough room: restart ${nameList(smaller)} with \`--quota-backend-bytes=${largest === Infinity ? -1 : largest}\`, too`;
}
