import { nameList } from '../../lib/listed.ts';
import { hasFlaw } from '../releases/releases.ts';
import { answering, etcdctl, patiently, type Shell } from './commands.ts';
import { quotaOf } from './member-quota.ts';
import type { ClusterState, MemberState } from './state.ts';

/** An instruction, and its commands in the order that this cluster needs; `alarm` is also ended. */
export function freeSpace(
  state: Shell &
    Pick<ClusterState, 'revision' | 'compactTo' | 'compactedUpTo' | 'lacksRoot' | 'hasAuth'>,
  alarm?: 'NOSPACE',
): { readonly how: string; readonly commands: readonly string[]; readonly isCompacted: boolean } {
  const members = answering(state);
  // After a restart with a smaller quota, half of the file may still exceed it.
  const isFree = (member: MemberState): boolean =>
    (member.inUseBytes ?? Infinity) < Math.min(member.dbSizeBytes, quotaOf(member) ?? Infinity) / 2;
  const compactTo = safeRevision(state);
  // etcd refuses to compact to the same revision again.
  const isCompacted = members.some(
    ({ compactedRevision = state.compactedUpTo ?? 0 }) =>
      compactedRevision >= (compactTo ?? state.revision),
  );
  // Others may have been defragmented while one was down.
  const large = members.filter((each) => !alarm || each.dbSizeBytes >= (quotaOf(each) ?? 0) / 2);
  const isNeeded = !isCompacted && (members.length === 0 || !large.every(isFree));
  // Waits until the revisions are gone: a defragmentation would keep them.
  const compact = (revision: string): string =>
    etcdctl(state, ['compact', revision, '--physical', ...patiently]);
  // A full etcd refuses everything but deletions.
  const compactSafely =
    compactTo === undefined
      ? [etcdctl(state, ['del', 'KEY', '-w', 'fields']), compact('REVISION')]
      : [compact(String(compactTo))];
  // A member does not answer meanwhile, so the leader comes last.
  const order = members.toSorted((a, b) => Number(a.isLeader ?? 0) - Number(b.isLeader ?? 0));
  const defragment = ['defrag', ...patiently];
  const notes = [
    ...(isNeeded && compactTo === undefined
      ? [
          `${state.lacksRoot ? 'run this again as root, who may need no deletion. Or ' : ''}replace KEY with an existing key that you can delete, and REVISION with the revision that this prints: compacting to another one may lose keys`,
        ]
      : []),
    ...leftOut(state.members),
  ];
  return {
    isCompacted,
    how: `free space in this order${notes.length > 0 ? ` (${notes.join('; ')})` : ''}`,
    commands: [
      ...(isNeeded ? compactSafely : []),
      ...(order.length > 0 && (state.hasAuth === true || state.login?.includes('--user'))
        ? // The next member may not know the login token yet.
          order.map((member) => etcdctl(state, defragment, [member]))
        : [etcdctl(state, order.length === 0 ? [...defragment, '--cluster'] : defragment, order)]),
      // Disarmed earlier, it returns with the next write.
      ...(alarm ? [etcdctl(state, ['alarm', 'disarm'])] : []),
    ],
  };
}

/** A member that keeps its full file raises the alarm for the whole cluster with the next write. */
function leftOut(members: readonly MemberState[]): string[] {
  const learners = members.filter(({ id, isLearner }) => id !== undefined && isLearner);
  const silent = members.filter(({ id, unhealthy }) => id === undefined && unhealthy);
  const tool = learners.some(({ version }) => version.startsWith('3.4.')) ? 'etcdctl' : 'etcdutl';
  return [
    ...(learners.length > 0
      ? [
          `a learner refuses \`defrag\`, and stops all writes if its file is full: at that step, also stop ${nameList(learners)}, run \`${tool} defrag --data-dir DIR\` there, and start it again`,
        ]
      : []),
    ...(silent.length > 0
      ? [
          `run \`drill diagnose\` again once ${nameList(silent)} can answer: one full file stops all writes`,
        ]
      : []),
  ];
}

/** To which a compaction keeps every key. Undefined if there is none, or if it is unknown. */
function safeRevision({
  members,
  revision,
  compactTo,
}: Pick<ClusterState, 'members' | 'revision' | 'compactTo'>): number | undefined {
  if (!members.some(losesRewrittenKeys)) return revision;
  return compactTo === 'none' ? undefined : compactTo;
}

/** In a compaction to the very transaction that deleted and rewrote them. */
export const losesRewrittenKeys = ({ version }: MemberState): boolean => hasFlaw(version, '22376');
