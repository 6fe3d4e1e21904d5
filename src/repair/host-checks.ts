import { quoted } from '../lib/advice.ts';
import { checkFolders, hasSeparateLog, workFolderOf } from './data-folder.ts';
import type { HostToCheck } from './hosts/host.ts';
import { refuse } from './shell.ts';
import { type Command, command } from './step.ts';

/** etcd reserves two files of 64 MB for its log. */
const logMebibytes = 125;

/** The commands that fail if the data of a member could not be moved, or if it would not start again. */
export function startChecksOf({ member, files, checks }: HostToCheck): Command[] {
  // Those of a container may be in its image.
  const certificates = 'host' in member.runner ? new Set(Object.values(member.tls)) : [];
  const lines = [...certificates].map(
    (path) =>
      `[ -e ${quoted(path)} ] || ${refuse(`${path} is missing, so etcd would not start. Bring that file back.`)}`,
  );
  return [...checks, command(files, [...checkFolders(member), ...lines])];
}

export interface Room {
  /** Patterns of files that count as free. */
  readonly reused?: readonly string[];
  /** The share of the disk that must stay free. */
  readonly sparePercent?: number;
}

/** Fails unless new data of this size, and a new log, fit beside the old data. */
export function spaceCheckOf(
  { member, files }: HostToCheck,
  sizeBytes: number,
  room: Room = {},
): Command {
  const needed = Math.ceil(sizeBytes / 2 ** 20) + logMebibytes;
  return command(files, [
    ...requireSpace(workFolderOf(member), needed, room),
    ...(hasSeparateLog(member) ? requireSpace(member.logFolder, logMebibytes, room) : []),
  ]);
}

function requireSpace(folder: string, mebibytes: number, room: Room): string[] {
  const { reused = [], sparePercent = 0 } = room;
  const spare = sparePercent > 0 ? `, and ${sparePercent}% of the disk must stay free` : '';
  return [
    `folder=${quoted(folder)}`,
    reused.length > 0
      ? `left=$(du -cks ${reused.map((pattern) => `"$folder"/${pattern}`).join(' ')} 2>/dev/null | awk 'END { print $1 }')`
      : 'left=0',
    'while [ ! -d "$folder" ]; do folder=$(dirname "$folder"); done',
    `set -- $(df -Pk "$folder" | awk -v left="$left" 'END { printf "%d %d", $2 / 1024, ($4 + left) / 1024 }')`,
    'size=$1 free=$2',
    `[ $((free - size * ${sparePercent} / 100)) -ge ${mebibytes} ] ||`,
    `  { echo "$folder has $free MiB free, but the new data needs ${mebibytes} MiB beside the old${spare}. Free some space." >&2; exit 1; }`,
  ];
}
