import { posix } from 'node:path';
import { supports } from '../etcd/releases/features.ts';
import { bytes } from '../lib/format.ts';

/** The files of a running etcd. All paths are as the member sees them, with links resolved. */
export interface RunningFiles {
  /** As in `/proc/PID/fd`. etcd locks its database, the part of its log that it needs, and its next log file. */
  readonly locked: readonly string[];
  readonly walFolder: string;
  readonly snapFolder: string;
  /** The names in `walFolder`. */
  readonly walFiles: readonly string[];
  /** The names in `snapFolder`, without empty files. */
  readonly snapFiles: readonly string[];
  readonly version: string;
  /** What etcd has printed, in all of its starts. */
  readonly printed: string;
  /** The log files that do not begin with a record. */
  readonly emptied: readonly string[];
  /** The other log files that have lost their end. */
  readonly shortened: readonly string[];
  /** The files and folders of the member that their owner may not read or write. */
  readonly protectedFiles: readonly string[];
  /** On the fuller one of its disks. */
  readonly freeBytes: number;
}

/** Half a log file. */
const leastFreeBytes = 32 * 1024 ** 2;
const deleted = ' (deleted)';
const isPreallocated = (path: string): boolean => /\/[01]\.tmp(?: \(deleted\))?$/.test(path);

/** etcd writes to each of them when it starts: also to `member`, and to its data folder. */
export const foldersOf = ({
  walFolder,
  snapFolder,
}: Pick<RunningFiles, 'walFolder' | 'snapFolder'>): string[] => [
  walFolder,
  ...['.', '..', '../..'].map((up) => posix.join(snapFolder, up)),
];

/** What makes a member exit later, or fail to start, although it works; each completes `m1 …`. */
export function fileProblems(files: RunningFiles): string[] {
  const { locked, walFolder, snapFolder, walFiles, emptied, freeBytes } = files;
  const isInPlace = (path: string): boolean =>
    (posix.dirname(path) === snapFolder && locked.includes(`${snapFolder}/db`)) ||
    (posix.dirname(path) === walFolder && (path.endsWith('.wal') || isPreallocated(path)));
  const lost = locked.flatMap((path) => {
    if (path.endsWith(deleted))
      return [`needs ${path.slice(0, -deleted.length)}, which was deleted or replaced`];
    return isInPlace(path) ? [] : [`needs a file that was moved to ${path}`];
  });
  if (lost.length > 0) return lost;
  if (hasGap(walFiles)) return ['cannot start with a gap between the files of its write-ahead log'];
  if (lacksSnapshot(files)) return [`cannot start without a \`*.snap\` file in ${snapFolder}`];
  // The oldest files may be empty once etcd has unlocked them.
  const first = walFiles.find((name) => name.endsWith('.wal') && !emptied.includes(name)) ?? '';
  const needed =
    files.shortened[0] ??
    emptied.find((name) => name > first || locked.includes(`${walFolder}/${name}`));
  if (needed) return [`cannot start: the log file ${needed} was truncated`];
  const denied = files.protectedFiles.find((path) =>
    [...locked, ...foldersOf(files)].includes(path),
  );
  if (denied) return [`lacks the permission to read and write ${denied}`];
  if (freeBytes < leastFreeBytes) return [`has only ${bytes(freeBytes)} of free disk space`];
  // etcd tries only once, and exits when its current log file is full.
  return locked.some(isPreallocated)
    ? []
    : ['could not preallocate the next file of its write-ahead log'];
}

/** The log lacks entries if its first file was purged, or if the leader has sent a snapshot since the data was created. */
function lacksSnapshot({ version, snapFiles, walFiles, emptied, printed }: RunningFiles): boolean {
  if (supports(version, 'start without a snapshot file')) return false;
  if (snapFiles.some((name) => name.endsWith('.snap'))) return false;
  return (
    !walFiles.some((name) => /^0+-0+\.wal$/.test(name) && !emptied.includes(name)) ||
    printed.lastIndexOf('"applied incoming Raft snapshot"') >
      printed.lastIndexOf('"starting local member"')
  );
}

/** etcd purges the oldest files first, and reads all others when it starts, even those that it has unlocked. */
function hasGap(walFiles: readonly string[]): boolean {
  const numbers = walFiles
    .filter((name) => /^[\da-f]+-[\da-f]+\.wal$/.test(name))
    .map((name) => Number.parseInt(name, 16));
  return Math.max(...numbers) - Math.min(...numbers) >= numbers.length;
}
