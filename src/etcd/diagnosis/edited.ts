import { nameList } from '../../lib/listed.ts';
import type { ClusterState, MemberState } from './state.ts';

/** The start of a process is known only to the second, and scripts write the file just before it. */
const startsWithinMs = 5000;

export const isAfterStart = (changedAtMs = 0, startedAtMs = Infinity): boolean =>
  changedAtMs > startedAtMs + startsWithinMs;

/** The members whose configuration file, or unit, was written after their start. */
export const editedIn = (
  { members }: ClusterState,
  file: 'fileChangedAtMs' | 'unitChangedAtMs',
): MemberState[] => members.filter((each) => isAfterStart(each[file], each.startedAtMs));

/** Flags and variables are read from the process, so they do not show what an edited unit starts next. */
export function hiddenNextStart(state: ClusterState): string | undefined {
  const dated = editedIn(state, 'unitChangedAtMs');
  const edited = state.members.filter((each) => each.nextStart === 'other' || dated.includes(each));
  return edited.length === 0
    ? undefined
    : `the flags and variables with which ${nameList(edited)} would start again, because the systemd unit, a start script or a file with variables seems to have changed since the last start`;
}

/** Scripts, Compose and Kubernetes may start something else next time, and no file that drill knows shows it. */
export const withUnreadStart = ({ members }: ClusterState): MemberState[] =>
  members.filter(({ settings, nextStart }) => settings !== undefined && nextStart === undefined);

export const doubtsIn = ({ members }: ClusterState): string | undefined =>
  members
    .flatMap(({ name, doubt }) =>
      doubt ? `whether ${name} would come back from a restart: ${doubt}` : [],
    )
    .join('; ') || undefined;
