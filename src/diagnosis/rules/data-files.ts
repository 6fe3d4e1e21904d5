import { doubtfulStarts, editedUnits } from '../edited.ts';
import { explainOverlooked } from '../explain-unserved.ts';
import { defineRule, gapFor, type Gap, type Problem } from '../rule.ts';
import type { ClusterState, MachineFacts } from '../state.ts';

/** A member keeps working with the files that it has open, so only its machine shows that they are lost. */
export const dataFiles = defineRule({
  name: 'data-files',
  summary: 'No member has lost files, or would lose them in a restart',
  needs: ['machine'],
  judge: (state, members) => ({
    problems: [
      ...explainOverlooked(state.disks ?? []),
      ...members.flatMap(({ name, machine }) => problemOf(name, machine.value) ?? []),
    ],
    gaps: [
      ...doubtfulStarts(state),
      ...gapFor(
        members.filter(({ machine }) => machine.value.hidesFiles),
        'hidden-files',
        (names) =>
          `the files of ${names}, which drill does not see in k3s, in pods, in an image without a shell, or in folders that are closed to it`,
      ),
      ...editedUnits(state),
      ...unreadDisks(state),
    ],
    passed: 'no sign that a member has lost files, or would lose them in a restart',
  }),
});

function unreadDisks({ disks = [] }: ClusterState): Gap[] {
  const unread = disks.filter(({ serves, folders }) => serves && !folders.value);
  const why = unread[0]?.folders.unseen?.replace(/\.$/, '');
  return gapFor(unread, 'disks', (names) => `whether ${names} started beside older data (${why})`);
}

function problemOf(
  name: string,
  { lost, hasNoVolume, lacksSpareLog }: MachineFacts,
): Problem | undefined {
  if (lost !== undefined)
    return {
      code: 'would-not-return',
      severity: 'failure',
      member: name,
      why: `${name} would not come back from a restart: ${lost}`,
      remedy: `Take a backup, and do not restart ${name} until this is repaired`,
    };
  if (hasNoVolume)
    return {
      code: 'no-volume',
      severity: 'failure',
      member: name,
      why: `the data of ${name} is in no named volume, so it is lost when its container is replaced`,
      remedy: `Take a backup. Then stop ${name}, copy its data directory into a volume, and mount the volume there`,
    };
  if (!lacksSpareLog) return undefined;
  return {
    code: 'no-spare-log',
    severity: 'warning',
    member: name,
    why: `${name} will exit when the current file of its write-ahead log is full: the \`.tmp\` file that etcd had prepared as the next one was deleted`,
    remedy: `Restart ${name} now, while the other members are healthy`,
  };
}
