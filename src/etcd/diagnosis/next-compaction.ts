import { distributionOf } from './distribution.ts';
import {
  apiServersCompact,
  apiServersMissTurns,
  compactedTo,
  keptRevisions,
  kubernetesSeconds,
  lastCompaction,
  retentionOf,
  withInterval,
} from './retention.ts';
import type { ClusterState } from './state.ts';
import { revisionsPerSecond } from './usual-growth.ts';

/** The longest time between two compactions of etcd itself. */
const hourSeconds = 3600;
const daySeconds = 86_400;
/** A database that is full later is no concern yet. */
export const soonSeconds = 30 * daySeconds;
/** Between two compactions in the mode `revision`. */
const revisionSeconds = 300;
/** Clients that compact usually do so every 5 minutes; this allows for one missed turn. */
const recentMs = 600_000;

/** In how many seconds a cluster that is compacted regularly will be compacted again. */
export function nextCompaction(state: ClusterState): {
  readonly atLeast: number;
  readonly atMost: number;
} {
  const { compactedAtMs, quietMs = 0 } = lastCompaction(state) ?? {};
  const quiet = quietMs / 1000;
  const interval = intervalOf(state);
  // Without a known setting, the last one may have been by hand, and the only one.
  const unknown =
    keptRevisions(state) === undefined && !apiServersCompact(state) ? soonSeconds : daySeconds;
  // Only the leader compacts, and after its start it waits for a whole retention.
  const first =
    retentionOf(state) - (leaderUpSeconds(state) ?? (compactedAtMs === 0 ? quiet : Infinity));
  if (first > 0) return { atLeast: first, atMost: first };
  // etcd does not compact without new writes, and 3.4 does not report when it last compacted.
  if (!compactedAtMs || quiet >= hourSeconds) return { atLeast: 0, atMost: interval ?? unknown };
  if (interval !== undefined && quiet < 2 * interval) {
    const due = Math.max(0, interval - quiet);
    return { atLeast: due, atMost: due };
  }
  // It may be due now. With the flags that drill advises, there is room for half of the interval then.
  const atMost = interval === undefined ? unknown : Math.max(quiet / 4, hourSeconds - quiet);
  return { atLeast: quiet / 4, atMost };
}

/**
 * In how many seconds etcd first makes room, if it has just started. Its first compaction comes after a whole retention, and
 * keeps all that was written since the start. Infinite if it is unknown or overdue.
 */
export function firstRoom(state: ClusterState): number {
  const { compactedAtMs, quietMs = 0 } = lastCompaction(state) ?? {};
  const early = tooFewRevisionsFor(state);
  if (early !== undefined && compactedAtMs === 0) return early + revisionSeconds;
  // API servers first compact what was written before their previous turn.
  const retention = apiServersCompact(state) ? 2 * kubernetesSeconds : retentionOf(state);
  const due = withInterval(retention) - quietMs / 1000;
  return compactedAtMs === 0 && retention > 0 && due > 0 ? due : Infinity;
}

/** Whether the first compaction comes in time, and may remove revisions from before etcd's start, which exceed what it has gained since. */
export function mayFreeOlderHistory(state: ClusterState, withinSeconds: number): boolean {
  const sinceStart = revisionsPerSecond(state) * (leaderUpSeconds(state) ?? Infinity);
  return (
    retentionOf(state) > 0 &&
    nextCompaction(state).atMost < withinSeconds &&
    state.revision > 2 * sinceStart
  );
}

/** Whether the last compaction may be that of a job that runs daily or more often, and so again within this time. */
export function jobMayCompact(state: ClusterState, withinSeconds = Infinity): boolean {
  const { compactedAtMs = 0, quietMs = Infinity } = lastCompaction(state) ?? {};
  return (
    withinSeconds > hourSeconds &&
    compactedAtMs > 0 &&
    !apiServersCompact(state) &&
    quietMs < 1000 * (daySeconds + hourSeconds)
  );
}

/** In the mode `revision`: for how many seconds etcd has no more revisions than it keeps, if clients go on as while drill watched. */
export function tooFewRevisionsFor(state: ClusterState): number | undefined {
  const { revision } = state;
  const kept = keptRevisions(state);
  if (kept === undefined) return undefined;
  const wanted = kept + compactedTo(state);
  return revision >= wanted ? 0 : (wanted - revision) / revisionsPerSecond(state);
}

/** For how many seconds etcd may keep what is written now: its retention, and the time to the next compaction. 0 if unknown. */
export function keptSeconds(state: ClusterState): number {
  // API servers compact what was written before their previous turn.
  if (apiServersCompact(state)) return 2 * kubernetesSeconds;
  const [kept, perSecond] = [keptRevisions(state), revisionsPerSecond(state)];
  return kept === undefined || perSecond <= 0
    ? withInterval(retentionOf(state))
    : kept / perSecond + revisionSeconds;
}

/** Whether a recent compaction kept far less than etcd itself does. It looks the same if clients have only just begun to write. */
export function clientsMayCompact(state: ClusterState): boolean {
  const { compactedAtMs, quietMs = Infinity } = lastCompaction(state) ?? {};
  if (!compactedAtMs || quietMs > recentMs) return false;
  const compacted = compactedTo(state);
  const byItself = keptRevisions(state) ?? retentionOf(state) * revisionsPerSecond(state);
  return compacted > 0 && state.revision - compacted < byItself / 2;
}

/** API servers leave no trace until their first turn, and make room at their second. etcd does not know when they started. */
export const apiServersMayBegin = (state: ClusterState, withinSeconds: number): boolean =>
  distributionOf(state) !== undefined &&
  !apiServersCompact(state) &&
  withinSeconds > kubernetesSeconds;

function leaderUpSeconds({ takenAt = '', members }: ClusterState): number | undefined {
  const { startedAtMs, clockAheadMs = 0 } = members.find(({ isLeader }) => isLeader) ?? {};
  return startedAtMs && (Date.parse(takenAt) + clockAheadMs - startedAtMs) / 1000;
}

/** Undefined if it is unknown. */
function intervalOf(state: ClusterState): number | undefined {
  if (apiServersCompact(state)) return apiServersMissTurns(state) ? undefined : kubernetesSeconds;
  const retention = retentionOf(state);
  return retention === 0 ? undefined : Math.min(hourSeconds, retention);
}
