import { quoted } from '../lib/advice.ts';
import { checkFolders, hasSeparateLog } from './data-folder.ts';
import type { Host } from './hosts/host.ts';
import { refuse } from './shell.ts';
import { type Command, command } from './step.ts';

/** etcd reserves two files of 64 MB for its log. */
const logMebibytes = 125;

/** The commands that fail if the data of a member could not be moved, or if it would not start again. */
export function startChecksOf({ member, files, checks }: Host): Command[] {
  // Those of a container may be in its image.
  const certificates = 'host' in member.runner ? new Set(Object.values(member.tls)) : [];
  const lines = [...certificates].map(
    (path) =>
      `[ -e ${quoted(path)} ] || ${refuse(`${path} is missing, so etcd would not start. Bring that file back.`)}`,
  );
  return [...checks, command(files, [...checkFolders(member), ...lines])];
}

/** Fails unless new data of this size, and a new log, fit beside the old data. `reused` are patterns of files that count as free. */
export function spaceCheckOf(
  { member, files }: Host,
  sizeBytes: number,
  reused: readonly string[] = [],
): Command {
  const needed = Math.ceil(sizeBytes / 2 ** 20) + logMebibytes;
  return command(files, [
    ...requireSpace(member.dataFolder, needed, reused),
    ...(hasSeparateLog(member) ? requireSpace(member.logFolder, logMebibytes, reused) : []),
  ]);
}

const requireSpace = (folder: string, mebibytes: number, reused: readonly string[]): string[] => [
  `folder=${quoted(folder)}`,
  reused.length > 0
    ? `left=$(du -cks ${reused.map((pattern) => `"$folder"/${pattern}`).join(' ')} 2>/dev/null | awk 'END { print $1 }')`
    : 'left=0',
  'while [ ! -d "$folder" ]; do folder=$(dirname "$folder"); done',
  `free=$(df -Pk "$folder" | awk -v left="$left" 'END { printf "%d", ($4 + left) / 1024 }')`,
  `[ "$free" -ge ${mebibytes} ] ||`,
  `  { echo "$folder has $free MiB free, but the new data needs ${mebibytes} MiB beside the old. Free some space." >&2; exit 1; }`,
];
