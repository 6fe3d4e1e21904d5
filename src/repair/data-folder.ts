import type { MemberDescription } from '../cluster/external/describe/description.ts';
import { quoted } from '../lib/advice.ts';
import { refuse } from './shell.ts';

// Lines for the `files` shell of a host.

export type Folders = Pick<MemberDescription, 'dataFolder' | 'logFolder' | 'workFolder' | 'owner'> &
  Partial<Pick<MemberDescription, 'runner'>>;

/** The lock, the state of restores, and all folders with a suffix are here. */
export const workFolderOf = ({ workFolder, dataFolder }: Folders): string =>
  workFolder ?? dataFolder;

export const hasSeparateLog = ({ dataFolder, logFolder }: Folders): boolean =>
  logFolder !== `${dataFolder}/member/wal`;

/** Fails if the data cannot be moved aside. Changes nothing. */
export const checkFolders = ({ dataFolder }: Folders): string[] => [
  `command -v flock >/dev/null || ${refuse('flock is not installed. Install util-linux.')}`,
  `member=$(readlink -f ${quoted(dataFolder)} || echo ${quoted(dataFolder)})/member`,
  // It would move along, and come back with the old data after a reboot.
  `! ${isMountedIn('$member')} &&`,
  '  [ ! -L "$member" ] && [ ! -L "$member/wal" ] && [ ! -L "$member/snap" ] ||',
  `  ${refuse(`A disk is mounted or linked at or in ${dataFolder}/member. Mount it elsewhere, and name it with --wal-dir or --data-dir of etcd.`)}`,
];

/** Succeeds if a disk is mounted at or below the path, which the shell expands. */
export const isMountedIn = (path: string): string =>
  `grep -qE " $(echo "${path}" | ${asMountPattern})[ /]" /proc/self/mounts`;

/** Creates the folders of a member that has lost its disk. */
export function createFolders(member: Folders): string[] {
  const { dataFolder, logFolder, owner } = member;
  const [user = '0', group = '0'] = owner.split(':');
  const create = (folder: string): string =>
    // In a pod, the shell is etcd's own user, who may not own the volume.
    member.runner?.kind === 'stateful-pod'
      ? `mkdir -p -m 700 ${quoted(folder)}`
      : `install -d -m 700 -o ${quoted(user)} -g ${quoted(group)} ${quoted(folder)}`;
  return [
    `[ -e ${quoted(`${dataFolder}/member`)} ] || ${create(dataFolder)}`,
    ...(hasSeparateLog(member)
      ? [`ls ${quoted(logFolder)}/*.wal >/dev/null 2>&1 || ${create(logFolder)}`]
      : []),
  ];
}

/** The `uid:gid` that new files need, as a word of a script. */
export const ownerOf = ({ owner, dataFolder }: Folders): string =>
  owner ? quoted(owner) : `"$(stat -Lc %u:%g ${quoted(dataFolder)})"`;

/** Goes to the work folder, which must exist, and waits for commands that a killed drill has left running there. */
export const enterFolder = (member: Folders): string[] => [
  `cd ${quoted(workFolderOf(member))}`,
  'exec 9<. && flock 9',
  ...findLog(member),
];

/** With a separate log, sets `log` to its folder, and `logs` to the prefix of the logs that etcd does not use. */
export const findLog = (member: Folders): string[] =>
  hasSeparateLog(member)
    ? [
        `log=$(readlink -f ${quoted(member.logFolder)} || echo ${quoted(member.logFolder)})`,
        // Beside it if that is the same disk, because a member that joins deletes the folder of its log.
        `if grep -qE " $(echo "$log" | ${asMountPattern}) " /proc/self/mounts; then logs=$log/; else logs=$log.; fi`,
      ]
    : [];

/** /proc/self/mounts writes a space as `\040`. */
const asMountPattern = String.raw`sed 's/[^[:alnum:]/ _-]/./g; s/ /.040/g'`;
