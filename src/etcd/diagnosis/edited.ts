import { nameList } from '../../lib/listed.ts';
import type { ClusterState, MemberState } from './state.ts';

/** The start of a process is known only to the second, and scripts write the file just before it. */
const startsWithinMs = 5000;

/** The members whose configuration file, or unit, was written after their start. */
export const editedIn = (
  { members }: ClusterState,
  file: 'fileChangedAtMs' | 'unitChangedAtMs',
): MemberState[] =>
  members.filter((each) => (each[file] ?? 0) > (each.startedAtMs ?? Infinity) + startsWithinMs);

/** Flags and variables are read from the process, so they do not show what an edited unit starts next. */
export function hiddenNextStart(state: ClusterState): string | undefined {
  const edited = editedIn(state, 'unitChangedAtMs');
  return edited.length === 0
    ? undefined
    : `the flags and variables with which ${nameList(edited)} would start again, because the systemd unit, its start script or a file with its variables has changed since the last start`;
}
