import { nameIn } from '../etcd/settings.ts';
import { editedFiles, hasEditedFile } from './edited.ts';
import { type Gap, unseenIn } from './rule.ts';
import type { ClusterState, MemberState } from './state.ts';

/** A setting with which a member runs. Undefined if it is not set, or if drill cannot see it. */
export const runningSetting = (member: MemberState, name: string): string | undefined =>
  hasEditedFile(member) ? undefined : settingOf(member, name);

/** The same, but from its configuration file even if that was edited since the start. */
export const settingOf = (
  { machine, commandLine }: MemberState,
  name: string,
): string | undefined =>
  machine.value?.settings[name] ??
  commandLine.value?.findLast((flag) => flag.startsWith(`--${name}=`))?.slice(`--${name}=`.length);

/** Whether a setting without a value has its default. etcd reports no variables and no configuration file. */
export const showsSettings = (member: MemberState): boolean =>
  member.machine.value !== undefined && !hasEditedFile(member);

/** The gaps of a rule that needs the settings with which the members run. */
export const unreadSettings = (state: ClusterState): Gap[] => [
  ...unseenIn(state, ['machine']),
  ...editedFiles(state),
];

/** As a flag, a variable or a key. */
export function hasSetting({ machine, commandLine }: MemberState, name: string): boolean {
  const names = [...(machine.value?.flags ?? []), ...(commandLine.value ?? [])];
  return names.some((each) => nameIn(each) === name);
}
