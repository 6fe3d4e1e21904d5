import { nameList } from '../lib/listed.ts';
import { hasFlaw } from '../etcd/releases/releases.ts';
import { etcdctl, patiently, type Shell, takingCommands } from './commands.ts';
import { roomToDefragment } from './defragmentation-room.ts';
import { quotaOf } from './member-quota.ts';
import { type Answering, answering, silent } from './members.ts';
import { compactedTo } from './retention.ts';
import type { ClusterState } from './state.ts';

type State = Shell & Pick<ClusterState, 'revision' | 'newestWrites' | 'hasAuth'>;

interface Advice {
  /** A sentence without a full stop, which comes first: the room that the commands need. */
  readonly room: string;
  /** The end of an instruction. */
  readonly how: string;
  readonly commands: readonly string[];
  readonly isCompacted: boolean;
  /** A disk is too full for a defragmentation, so the commands end before it. */
  readonly lacksRoom: boolean;
}

/** How to shrink the databases, in the order that this cluster needs; `alarm` is also ended. */
export function freeSpace(state: State, alarm?: 'NOSPACE'): Advice {
  const members = takingCommands(state);
  const compactTo = safeRevision(state);
  const compacted = Math.max(compactedTo(state), state.newestWrites.value?.compactedUpTo ?? 0);
  // etcd refuses to compact to the same revision again.
  const isCompacted = members.length > 0 && compacted >= (compactTo ?? state.revision);
  // Others may have been defragmented while one was down.
  const large = members.filter((each) => !alarm || each.dbSizeBytes >= (quotaOf(each) ?? 0) / 2);
  const isNeeded = !isCompacted && (members.length === 0 || !large.every(isMostlyFree));
  const notes = [
    ...(isNeeded && compactTo === undefined ? [deleteFirst(state)] : []),
    ...leftOut(state),
  ];
  const { text: room, isLacking: lacksRoom } = roomToDefragment(state);
  const remarks = notes.length > 0 ? ` (${notes.join('; ')})` : '';
  const compact = isNeeded ? compaction(state, compactTo) : [];
  const advice = { room, isCompacted, lacksRoom };
  if (lacksRoom) {
    const first = isNeeded ? `. A compaction is safe, and makes the copy smaller${remarks}` : '';
    const how = `enlarge the disk or free space outside etcd's own files, and run \`drill diagnose\` again before you defragment${first}`;
    return { ...advice, how, commands: compact };
  }
  return {
    ...advice,
    how: `free space in this order${remarks}`,
    commands: [
      ...compact,
      ...defragmentation(state),
      // Disarmed earlier, it returns with the next write.
      ...(alarm ? [etcdctl(state, ['alarm', 'disarm'])] : []),
    ],
  };
}

/** After a restart with a smaller quota, half of the file may still exceed it. */
const isMostlyFree = (member: Answering): boolean =>
  (member.inUseBytes ?? Infinity) < Math.min(member.dbSizeBytes, quotaOf(member) ?? Infinity) / 2;

const deleteFirst = ({ lacksRoot }: State): string =>
  `${lacksRoot ? 'run this again as root, who may need no deletion. Or ' : ''}replace KEY with an existing key that you can delete, and REVISION with the revision that this prints: compacting to another one may lose keys`;

function compaction(state: State, revision: number | undefined): string[] {
  // Waits until the revisions are gone: a defragmentation would keep them.
  const compact = etcdctl(state, [
    'compact',
    String(revision ?? 'REVISION'),
    '--physical',
    ...patiently,
  ]);
  // A full etcd refuses everything but deletions.
  return revision === undefined
    ? [etcdctl(state, ['del', 'KEY', '-w', 'fields']), compact]
    : [compact];
}

function defragmentation(state: State): string[] {
  const words = ['defrag', ...patiently];
  // A member does not answer meanwhile, so the leader comes last.
  const order = takingCommands(state).toSorted((a, b) => Number(a.isLeader) - Number(b.isLeader));
  if (order.length === 0) return [etcdctl(state, [...words, '--cluster'])];
  // The next member may not know the login token yet.
  if (state.hasAuth === true || state.login?.includes('--user'))
    return order.map((member) => etcdctl(state, words, [member]));
  return [etcdctl(state, words, order)];
}

/** A member that keeps its full file raises the alarm for the whole cluster with the next write. */
function leftOut(state: State): string[] {
  const learners = answering(state).filter(({ isLearner }) => isLearner);
  const down = silent(state);
  const tool = learners.some(({ version }) => version.startsWith('3.4.')) ? 'etcdctl' : 'etcdutl';
  return [
    ...(learners.length > 0
      ? [
          `a learner refuses \`defrag\`, and stops all writes if its file is full: at that step, also stop ${nameList(learners)}, run \`${tool} defrag --data-dir DIR\` there, and start it again`,
        ]
      : []),
    ...(down.length > 0
      ? [
          `run \`drill diagnose\` again once ${nameList(down)} can answer: one full file stops all writes`,
        ]
      : []),
  ];
}

/** To which a compaction keeps every key. Undefined if there is none, or if it is unknown. */
function safeRevision(state: State): number | undefined {
  if (!losesRewrittenKeys(state)) return state.revision;
  const compactTo = state.newestWrites.value?.compactTo;
  return compactTo === 'none' ? undefined : compactTo;
}

/** In a compaction to the very transaction that deleted and rewrote them. */
export const losesRewrittenKeys = (state: Shell): boolean =>
  answering(state).some(({ version }) => hasFlaw(version, '22376'));
