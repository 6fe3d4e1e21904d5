import { quoted } from '../lib/advice.ts';
import { createFolders, type Folders, hasSeparateLog } from './data-folder.ts';
import { refuse } from './shell.ts';

/**
 * One of the places where a member has files: `member` in its data folder, and with `--wal-dir` also the folder of its log.
 * Each has a live folder, which etcd uses, and others with a suffix. All values are shell code for after `enterFolder`.
 */
export interface Store {
  readonly kind: 'data' | 'log';
  /** Without a suffix, the live folder. */
  folder(suffix?: string): string;
  /** Succeeds if etcd could start on the files in this folder. */
  isWhole(folder: string): string;
  /** Succeeds if the live folder has files. */
  readonly isInUse: string;
  /** Gives the live files a suffix, in one step. */
  moveOut(suffix: string): string[];
  /** Makes the files with a suffix the live ones, in one step. */
  moveIn(suffix: string): string[];
}

export const storesOf = (member: Folders): Store[] =>
  hasSeparateLog(member)
    ? [logStore, dataStore(member, ['snap/db'])]
    : [dataStore(member, ['snap/db', 'wal/*.wal'])];

/** The data folder, as a word of a script in the work folder. */
const dataFolderIn = ({ workFolder, dataFolder }: Folders): string =>
  workFolder === undefined ? '.' : quoted(dataFolder);

const liveIn = (member: Folders): string => `${dataFolderIn(member)}/member`.replace(/^\.\//, '');

const hasFiles = (folder: string, patterns: readonly string[]): string =>
  `ls ${patterns.map((pattern) => `${folder}/${pattern}`).join(' ')} >/dev/null 2>&1`;

/** The data folder may be a disk of its own, so only `member` is renamed. */
function dataStore(member: Folders, needed: readonly string[]): Store {
  const live = liveIn(member);
  const isBeside = member.workFolder !== undefined;
  const syncing = isBeside ? `sync . ${dataFolderIn(member)}` : 'sync .';
  return {
    kind: 'data',
    folder: (suffix) => (suffix ? `member.${suffix}` : live),
    isWhole: (folder) => hasFiles(folder, needed),
    isInUse: `[ -e ${live} ]`,
    moveOut: (suffix) => [`mv -T ${live} member.${suffix}`, syncing],
    moveIn: (suffix) => [
      // A start script may have deleted the data folder since the repair began.
      ...(isBeside ? createFolders(member) : []),
      // An empty one would keep its owner, who may be root.
      `rmdir member.${suffix} 2>/dev/null || mv -T member.${suffix} ${live}`,
      syncing,
    ],
  };
}

/** The files in the folder with this suffix belong to the live log. */
export const inTransit = 'moving';

const logFolder = (suffix?: string): string => (suffix ? `"\${logs}${suffix}"` : '"$log"');
const transit = logFolder(inTransit);
const moveFiles = (from: string, to: string): string =>
  `for file in ${from}/*; do [ ! -f "$file" ] || mv "$file" ${to}; done`;
const arrive = [moveFiles(transit, '"$log"'), 'sync "$log"', `rmdir ${transit}`];

/** The live folder may be a mount point, so its files pass through a folder that can be renamed. */
const logStore: Store = {
  kind: 'log',
  folder: logFolder,
  isWhole: (folder) => hasFiles(folder, ['*.wal']),
  isInUse: '[ -n "$(find "$log" -maxdepth 1 -type f)" ]',
  moveOut: (suffix) => [
    `mkdir -m 700 ${transit}`,
    moveFiles('"$log"', transit),
    `mv -T ${transit} ${logFolder(suffix)}`,
    'sync -f "$log"',
  ],
  moveIn: (suffix) => [`mv -T ${logFolder(suffix)} ${transit}`, ...arrive],
};

/** Lets a log that was left in transit arrive in the live folder. */
export const settleLog = (member: Folders): string[] =>
  hasSeparateLog(member) ? when(`[ -d ${transit} ]`, arrive) : [];

/** Comes before any move, and fails unless the member is stopped. */
export function beforeMoving(member: Folders): string[] {
  const database = `${liveIn(member)}/snap/db`;
  const isImage = member.runner?.kind === 'stateful-pod' || member.runner?.kind === 'container';
  return [
    // etcd locks its database, however it was started.
    `[ ! -e ${database} ] || flock -w 10 ${database} true ||`,
    `  ${refuse(`An etcd still has its data in ${member.dataFolder} open. Stop that process.`)}`,
    ...(isImage ? takingNotesAlong(member) : []),
  ];
}

/** Bitnami's start script notes the member's id, and its removal. It fails, or deletes the data, if that is another one. */
const takingNotesAlong = (member: Folders): string[] => [
  'for name in member_id new_member_envs ../member_removal.log; do',
  `  note=${dataFolderIn(member)}/$name`,
  `  [ ! -f "$note" ] || { mkdir -p ${liveIn(member)}; mv "$note" ${liveIn(member)}/; }`,
  'done',
];

/**
 * Empties the live folder. If the suffix is taken, something has started etcd on the empty folder, such as a reboot in the
 * middle of a repair. Those files are kept, too.
 */
export const vacate = (store: Store, suffix: string): string[] =>
  when(store.isInUse, [
    `aside=${suffix}`,
    `[ ! -e ${store.folder('$aside')} ] || aside=stray-$(date -u +%Y%m%dT%H%M%SZ)-$$`,
    ...store.moveOut('$aside'),
  ]);

/** Fails unless etcd would start on data. */
export const requireLiveData = (member: Folders): string[] =>
  storesOf(member).map(
    (store) =>
      `${store.isWhole(store.folder())} || ${refuse(`The data in ${member.dataFolder} is missing, so etcd would start empty.`)}`,
  );

export const when = (condition: string, lines: readonly string[]): string[] => [
  `if ${condition}; then`,
  ...lines.map((line) => `  ${line}`),
  'fi',
];
