import { median } from './compare-members.ts';
import type { ClusterState } from './state.ts';

/** How the data grew while drill watched. All members have the same: one that grows alone receives a snapshot. */
export function usualGrowth({ members }: Pick<ClusterState, 'members'>): {
  readonly grownBytes: number;
  readonly perSecond: number;
  readonly newKeys: number;
  readonly leasesPerSecond: number;
  /** It grew much more slowly in a part of the watch, as before or after an import. */
  readonly isBurst: boolean;
} {
  const watched = members.flatMap(({ activity }) => activity ?? []);
  const perSecond = median(watched.map((each) => each.grownBytes / each.seconds));
  const slowest = watched.flatMap(({ slowestGrowth }) => slowestGrowth ?? []);
  return {
    isBurst: slowest.length > 0 && median(slowest) < perSecond / 3,
    grownBytes: median(watched.map((each) => each.grownBytes)),
    perSecond,
    newKeys: median(watched.map(({ newKeys = 0 }) => newKeys)),
    leasesPerSecond: median(watched.map(({ newLeases = 0, seconds }) => newLeases / seconds)),
  };
}

export function revisionsPerSecond({ members }: ClusterState): number {
  const watched = members.flatMap(({ activity }) => activity ?? []);
  const told = watched.flatMap(({ revisions, seconds }) =>
    revisions === undefined ? [] : revisions / seconds,
  );
  return told.length > 0
    ? median(told)
    : watched.reduce((sum, { writes, seconds }) => sum + writes / seconds, 0);
}
