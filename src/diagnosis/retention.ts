import { retentionSeconds } from '../etcd/go-duration.ts';
import { distributionOf } from './distribution.ts';
import { median } from './median.ts';
import { hasAlarm, isLeader, startOf } from './members.ts';
import { runningSetting, showsSettings } from './settings.ts';
import type { ClusterState, MemberState } from './state.ts';

const hourSeconds = 3600;
/** Between two compactions by API servers, and of etcd in the mode `revision`. */
export const turnSeconds = 300;

/** Who removes old revisions. */
export type Compactor =
  | { readonly by: 'api-servers' }
  | { readonly by: 'time'; readonly seconds: number }
  | { readonly by: 'count'; readonly revisions: number }
  /** No setting makes etcd compact. A client or a job still may. */
  | { readonly by: 'nobody' }
  /** A variable or a file may set a retention, or the mode that gives its number a unit. */
  | { readonly by: 'unknown' };

export function compactorOf(state: ClusterState): Compactor {
  const own = ownCompactor(state);
  if (distributionOf(state) === undefined) return own;
  // API servers write a key before they compact, which a full etcd refuses.
  const missTurns =
    !hasAlarm(state, 'NOSPACE') && (lastCompaction(state)?.quietSeconds ?? 0) > 3 * turnSeconds;
  return missTurns && isScheduled(own) ? own : { by: 'api-servers' };
}

/** Whether etcd compacts by itself. */
export const isScheduled = ({ by }: Compactor): boolean => by === 'time' || by === 'count';

/** Only the leader compacts. If nothing is known about its settings, those of another member stand in. */
function ownCompactor({ members }: ClusterState): Compactor {
  const known = members.filter(({ machine, commandLine }) => machine.value ?? commandLine.value);
  const member = known.find(isLeader) ?? known[0];
  if (member === undefined) return { by: 'unknown' };
  const retention = runningSetting(member, 'auto-compaction-retention');
  const mode = runningSetting(member, 'auto-compaction-mode');
  const mayBeHidden = retention === undefined || (isNumber(retention) && !mode);
  if (mayBeHidden && !showsSettings(member)) return { by: 'unknown' };
  if (!retention || !/[1-9]/.test(retention) || ignoresRetention(member)) return { by: 'nobody' };
  if (mode !== 'revision') return { by: 'time', seconds: retentionSeconds(retention) };
  // In this mode, etcd reads a time as a huge number of revisions.
  return isNumber(retention) ? { by: 'count', revisions: Number(retention) } : { by: 'nobody' };
}

const isNumber = (retention: string): boolean => /^[1-9]\d*$/.test(retention);

/** Before 3.6, the mode has a default only as a flag or variable. Without one, a number means nothing. */
export function ignoresRetention(member: MemberState): boolean {
  const isFile = member.machine.value?.keyTypes !== undefined;
  const mode = runningSetting(member, 'auto-compaction-mode') ?? (isFile ? '' : 'periodic');
  const retention = runningSetting(member, 'auto-compaction-retention') ?? '';
  const isOld = /^3\.[3-5]\./.test(member.status.value?.version ?? '');
  return isOld && mode === '' && isNumber(retention);
}

/** For how many seconds a revision may stay, and how many lie between two compactions. Undefined without a schedule. */
export function scheduleOf(state: ClusterState) {
  const compactor = compactorOf(state);
  switch (compactor.by) {
    case 'api-servers':
      // They compact what was written before their previous turn.
      return { keptSeconds: 2 * turnSeconds, everySeconds: turnSeconds };
    case 'time': {
      const { seconds } = compactor;
      return { keptSeconds: withInterval(seconds), everySeconds: Math.min(hourSeconds, seconds) };
    }
    case 'count': {
      const keptSeconds = compactor.revisions / revisionsPerSecond(state) + turnSeconds;
      return { keptSeconds, everySeconds: turnSeconds };
    }
    default:
      return undefined;
  }
}

function revisionsPerSecond({ members }: ClusterState): number {
  const watched = members.flatMap(({ activity }) => activity.value ?? []);
  return median(watched.map(({ revisions, writes, seconds }) => (revisions ?? writes) / seconds));
}

/** 0 for never. */
export const compactedTo = ({ members }: Pick<ClusterState, 'members'>): number =>
  Math.max(0, ...members.map(({ metrics }) => metrics.value?.compactedRevision ?? 0));

/** For how long nothing was compacted. Without `hasRun`, that is the time since the members started. */
export function lastCompaction({
  takenAt,
  members,
}: ClusterState): { readonly hasRun: boolean; readonly quietSeconds: number } | undefined {
  const told = members
    .flatMap((member) => {
      const { clockAheadMs = 0, compactedRevision = 1, ...gauges } = member.metrics.value ?? {};
      // Before 3.5, etcd tells only whether it has ever compacted.
      const atMs = gauges.compactedAtMs ?? (compactedRevision > 0 ? undefined : 0);
      const startMs = startOf(member);
      if (atMs === undefined || startMs === undefined) return [];
      const quietMs = Date.parse(takenAt) + clockAheadMs - (atMs || startMs);
      return { hasRun: atMs > 0, quietSeconds: quietMs / 1000 };
    })
    .toSorted((a, b) => a.quietSeconds - b.quietSeconds);
  // A member forgets compactions when it restarts, so without any, the oldest one knows most.
  return told.find(({ hasRun }) => hasRun) ?? told.at(-1);
}

/** For how long a periodic compaction may keep a revision: etcd compacts once in each retention, but at least every hour. */
export const withInterval = (seconds: number): number => seconds + Math.min(hourSeconds, seconds);
