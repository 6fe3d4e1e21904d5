import { startOf } from './members.ts';
import { type Gap, gapFor } from './rule.ts';
import type { ClusterState, MemberState } from './state.ts';

/** The start of a process is known only to the second, and scripts write the file just before it. */
const startsWithinMs = 5000;

export const isAfterStart = (changedAtMs = 0, startedAtMs = Infinity): boolean =>
  changedAtMs > startedAtMs + startsWithinMs;

export const hasEditedFile = (member: MemberState): boolean =>
  isAfterStart(member.machine.value?.fileChangedAtMs, startOf(member));

export const editedFiles = ({ members }: ClusterState): Gap[] =>
  gapFor(
    members.filter(hasEditedFile),
    'config-file',
    (names) =>
      `the settings with which ${names} started, because the configuration file seems to have changed since`,
  );

/** Flags and variables are read from the process, so they do not show what an edited unit starts next. */
export const editedUnits = ({ members }: ClusterState): Gap[] =>
  gapFor(
    members.filter(hasEditedUnit),
    'unit-files',
    (names) =>
      `the flags and variables with which ${names} would start again, because the systemd unit, a start script or a file with variables seems to have changed since the last start`,
  );

function hasEditedUnit(member: MemberState): boolean {
  const { nextStart, unitChangedAtMs } = member.machine.value ?? {};
  return nextStart === 'other' || isAfterStart(unitChangedAtMs, startOf(member));
}

/** Scripts, Compose and Kubernetes may start something else next time, and no file that drill knows shows it. */
export const withUnreadStart = ({ members }: ClusterState): MemberState[] =>
  members.filter(({ machine }) => machine.value && machine.value.nextStart === undefined);

export const doubtfulStarts = ({ members }: ClusterState): Gap[] =>
  members.flatMap(({ name, machine }) => {
    const what = `whether ${name} would come back from a restart: ${machine.value?.doubt}`;
    return machine.value?.doubt ? { code: 'restart', what } : [];
  });
