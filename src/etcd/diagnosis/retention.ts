import { distributionOf } from './distribution.ts';
import type { ClusterState, MemberState } from './state.ts';
import { revisionsPerSecond } from './usual-growth.ts';

const hourSeconds = 3600;
/** Between two compactions by API servers. */
export const kubernetesSeconds = 300;
const mostTurnsLate = 3;

/**
 * API servers of Kubernetes do, unless they leave it to etcd. Then they do not write `compact_rev_key`, of which a state has
 * the first letters.
 */
export function apiServersCompact(state: ClusterState): boolean {
  const hasRetention = compactors(state).some((each) =>
    /[1-9]/.test(settingOf(each, 'auto-compaction-retention') ?? ''),
  );
  const lacksKey = state.prefixes?.every(({ prefix }) => !'compact_rev_key'.startsWith(prefix));
  const isLeftToEtcd = hasRetention && (lacksKey || apiServersMissTurns(state) || keepsMore(state));
  return distributionOf(state) !== undefined && !isLeftToEtcd;
}

/** Their key stays when they stop compacting. A full etcd refuses it. */
export const apiServersMissTurns = (state: ClusterState): boolean =>
  state.alarms.every(({ alarm }) => alarm !== 'NOSPACE') &&
  (lastCompaction(state)?.quietMs ?? 0) > 1000 * mostTurnsLate * kubernetesSeconds;

export const compactedTo = ({ members }: ClusterState): number =>
  Math.max(0, ...members.map(({ compactedRevision = 0 }) => compactedRevision));

/** Whether etcd has far more revisions than those of two turns, at the current rate. */
function keepsMore(state: ClusterState): boolean {
  const compacted = compactedTo(state);
  const ofTurn = kubernetesSeconds * revisionsPerSecond(state);
  return compacted > 0 && ofTurn > 0 && state.revision - compacted > 6 * ofTurn;
}

/** For how many seconds etcd keeps old revisions, by its flags; 0 if that is unknown, or if API servers compact. */
export function retentionOf(state: ClusterState): number {
  if (apiServersCompact(state)) return 0;
  const member = compactors(state).find((each) => settingOf(each, 'auto-compaction-retention'));
  if (member === undefined || ignoresRetention(member)) return 0;
  const { flags = [] } = member;
  const retention = settingOf(member, 'auto-compaction-retention') ?? '';
  const mode = settingOf(member, 'auto-compaction-mode');
  if (mode === 'revision') return 0;
  // A number means hours, but revisions in the other mode.
  const isPeriodic =
    mode !== undefined || !flags.some((flag) => /auto.compaction.mode/i.test(flag));
  return isPeriodic || !/^\d+$/.test(retention) ? retentionSeconds(retention) : 0;
}

/** Before 3.6, the mode has a default only as a flag or variable. Without one, a number means nothing. */
export function ignoresRetention(member: MemberState): boolean {
  const isFile = member.keyTypes !== undefined;
  const mode = settingOf(member, 'auto-compaction-mode') ?? (isFile ? '' : 'periodic');
  const isNumber = /^[1-9]\d*$/.test(settingOf(member, 'auto-compaction-retention') ?? '');
  return isNumber && mode === '' && /^3\.[3-5]\./.test(member.version);
}

/** Of the periodic mode: hours, or a duration of Go. */
export const retentionSeconds = (retention: string): number =>
  /^\d+$/.test(retention) ? Number(retention) * hourSeconds : goSeconds(retention);

export const goSeconds = (duration: string): number =>
  [...duration.matchAll(/([\d.]+)([^\d.]+)/g)].reduce(
    (sum, [, count, unit = '']) => sum + Number(count) * (unitSeconds[unit] ?? 0),
    0,
  );

/** For how long a periodic compaction may keep a revision: etcd compacts once in each retention, but at least every hour. */
export const withInterval = (seconds: number): number => seconds + Math.min(hourSeconds, seconds);

/** How many revisions etcd keeps, if it compacts by their number. Only the leader compacts. */
export function keptRevisions({ members }: ClusterState): number | undefined {
  const leader = members.find(({ isLeader }) => isLeader);
  if (!leader || settingOf(leader, 'auto-compaction-mode') !== 'revision') return undefined;
  const count = Number(settingOf(leader, 'auto-compaction-retention'));
  return count > 0 ? count : undefined;
}

/** Whether the retention may be in a variable or a file, which etcd does not report, or the mode that gives a number its unit. */
export const mayHideRetention = (state: ClusterState): boolean =>
  compactors(state).some((member) => {
    const retention = settingOf(member, 'auto-compaction-retention');
    const lacksUnit =
      /^[1-9]\d*$/.test(retention ?? '') && !settingOf(member, 'auto-compaction-mode');
    return !member.settings && (retention === undefined || lacksUnit);
  });

/** Only the leader compacts. If nothing is known about its flags, those of the other members stand in. */
function compactors({ members }: ClusterState): readonly MemberState[] {
  const leaders = members.filter((each) => each.isLeader && (each.settings ?? each.commandLine));
  return leaders.length > 0 ? leaders : members;
}

export const settingOf = (
  { settings, commandLine }: MemberState,
  name: string,
): string | undefined =>
  settings?.[name] ??
  commandLine?.findLast((flag) => flag.startsWith(`--${name}=`))?.slice(`--${name}=`.length);

/** Of a duration of Go, such as `1h30m`. */
const unitSeconds: Readonly<Record<string, number>> = {
  h: hourSeconds,
  m: 60,
  s: 1,
  ms: 1e-3,
  us: 1e-6,
  µs: 1e-6,
  ns: 1e-9,
};

/** How long ago it was, and 0 for `compactedAtMs` if there was none since the members started. */
export function lastCompaction({
  takenAt = '',
  members,
}: Pick<ClusterState, 'takenAt' | 'members'>):
  | { readonly compactedAtMs: number; readonly quietMs: number }
  | undefined {
  const seen = members
    .flatMap(({ startedAtMs, clockAheadMs = 0, compactedRevision = 1, ...member }) => {
      // Before 3.5, etcd tells only whether it has ever compacted.
      const compactedAtMs = member.compactedAtMs ?? (compactedRevision > 0 ? undefined : 0);
      if (compactedAtMs === undefined || startedAtMs === undefined) return [];
      const quietMs = Date.parse(takenAt) + clockAheadMs - (compactedAtMs || startedAtMs);
      return { compactedAtMs, quietMs };
    })
    .toSorted((a, b) => a.quietMs - b.quietMs);
  // A member forgets compactions when it restarts, so without any, the oldest one knows most.
  return seen.find(({ compactedAtMs }) => compactedAtMs > 0) ?? seen.at(-1);
}
