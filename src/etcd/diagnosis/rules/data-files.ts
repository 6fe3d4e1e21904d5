import { nameList } from '../../../lib/listed.ts';
import { withoutFlags } from '../compare-members.ts';
import { doubtsIn, hiddenNextStart } from '../edited.ts';
import { judged, type Problem, type Rule } from '../rule.ts';
import type { MemberState } from '../state.ts';

/** A member keeps working with the files that it has open, so only its machine shows that they are lost. */
export const dataFiles: Rule = (state) => {
  const { members } = state;
  if (members.every(({ settings }) => settings === undefined))
    return { unseen: withoutFlags(state) };
  const hidden = members.filter(({ settings, hidesFiles }) => settings === undefined || hidesFiles);
  const why = hidden.some(({ hidesFiles }) => hidesFiles)
    ? 'sees only with `--on`, and not in k3s, in an image without a shell, or in folders that are closed to it'
    : 'could not read';
  return judged(
    members.flatMap((member) => problemOf(member) ?? []),
    'no sign that a member has lost files, or would lose them in a restart',
    doubtsIn(state) ??
      (hidden.length > 0
        ? `the files of ${nameList(hidden)}, which drill ${why}`
        : hiddenNextStart(state)),
  );
};

function problemOf({ name, lost, hasNoVolume, lacksSpareLog }: MemberState): Problem | undefined {
  const failure = { severity: 'failure', member: name } as const;
  if (lost !== undefined)
    return {
      ...failure,
      why: `${name} would not come back from a restart: ${lost}`,
      remedy: `Take a backup, and do not restart ${name} until this is repaired`,
    };
  if (hasNoVolume)
    return {
      ...failure,
      why: `the data of ${name} is in no named volume, so it is lost when its container is replaced`,
      remedy: `Take a backup. Then stop ${name}, copy its data directory into a volume, and mount the volume there`,
    };
  if (!lacksSpareLog) return undefined;
  return {
    severity: 'warning',
    member: name,
    why: `${name} will exit when the current file of its write-ahead log is full: the \`.tmp\` file that etcd had prepared as the next one was deleted`,
    remedy: `Restart ${name} now, while the other members are healthy`,
  };
}
