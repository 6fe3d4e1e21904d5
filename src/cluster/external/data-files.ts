import { posix } from 'node:path';
import { openAdmin, patientMs } from '../../etcd/admin.ts';
import { type EtcdTarget, openClient } from '../../etcd/client.ts';
import type { Machine } from '../../diagnosis/machine.ts';
import { readMetrics, sumOf } from '../../etcd/read-metrics.ts';
import { supports } from '../../etcd/releases/features.ts';
import { dataFolderOf, type EtcdInvocation, logFolderOf, settingOf } from '../../etcd/settings.ts';
import { quoted } from '../../lib/advice.ts';
import { openFiles } from './etcd-settings.ts';
import { taggedLines } from './tagged-lines.ts';

/** What a look at the files of a running etcd shows. It works with its open files whatever happens to their names. */
export interface DataFiles {
  /** Whether its settings still lead to the database and the log that it has open. */
  readonly place: 'same' | 'other' | 'unknown';
  /** The open files of its data that were deleted or replaced. */
  readonly deleted: readonly string[];
  /** `purged`: its oldest files are gone, as is usual. `gap`: a later one is gone or empty. */
  readonly log: 'whole' | 'purged' | 'gap';
  readonly lacksSnapshot: boolean;
  /** The preallocated file with which its log will continue. */
  readonly spare: 'open' | 'deleted' | 'none';
  /** What it may use on the disk of its log. */
  readonly freeBytes: number | undefined;
  /** The certificates, keys and authorities that its settings name, and that are not there. */
  readonly missing: readonly string[];
  /** It does not run as root, and its database belongs to another user. */
  readonly hasOtherOwner: boolean;
}

const tlsSettings = ['', 'peer-'].flatMap((side) =>
  ['cert', 'key', 'trusted-ca'].map((kind) => `${side}${kind}-file`),
);

/** Prints for `dataFilesIn` what the etcd with this folder in /proc has open, and where its settings lead. */
export function printDataFiles(proc: string, invocation: EtcdInvocation): string {
  const seen = (path: string) => `${proc}/${path.startsWith('/') ? 'root' : 'cwd/'}${quoted(path)}`;
  const printMissing = tlsSettings
    .flatMap((name) => settingOf(invocation, name) || [])
    .map((path) => `[ -e ${seen(path)} -o -L ${seen(path)} ] || echo missing ${quoted(path)}`);
  return `(
snap=${seen(dataFolderOf(invocation))}/member/snap log=${seen(logFolderOf(invocation))}
is_open() { for fd in ${proc}/fd/*; do [ ! $fd -ef "$1" ] || return 0; done; return 1; }
is_closed() { up=$1; until [ -d "$up" ]; do up=\${up%/*}; done; [ ! -x "$up" -o ! -r "$up" ]; }
is_empty() { [ -r "$1" ] && [ "$(head -c 8 "$1" | tr -d '\\0\\n' | wc -c)" -eq 0 ]; }
# An absolute link in another root cannot be followed from here.
[ ${proc}/root -ef / ] && ! is_closed "$snap" && ! is_closed "$log" && echo 'sees all'
${openFiles(proc)} | sed -n 's,^/,open /,p'
! is_open "$snap/db" || echo 'held db'
[ ! -d "$log" ] || echo 'folder log'
for file in "$log"/*.wal "$snap"/*.snap; do
  [ -f "$file" ] || continue
  ! is_open "$file" || echo "held \${file##*/}"
  is_empty "$file" || echo "filled \${file##*/}"
done
user=$(stat -Lc %u ${proc})
echo "disk $(stat -fc '%a %f %S %b' "$log/.") $user"
owner=$(stat -Lc %u "$snap/db") && [ "$user" != 0 -a "$user" != "$owner" ] && echo "owner $owner"
${printMissing.join('\n')}
true ) 2>/dev/null`;
}

const deletedMark = ' (deleted)';
const logName = /^0[\da-f]*-[\da-f]+\./;
const spareName = /^[01]\.tmp\b/;

export function dataFilesIn(printed: string): DataFiles {
  const lines = taggedLines(printed.split('\n'));
  const open = lines('open').map((path) => posix.basename(path));
  const [held, filled] = [lines('held'), lines('filled')];
  const heldLogs = held.filter((name) => name.endsWith('.wal'));
  const isInPlace =
    held.includes('db') &&
    open.every((name) => !logName.test(name) || held.includes(name)) &&
    (heldLogs.length > 0 || lines('folder').length === 0);
  const otherPlace = lines('sees').length > 0 ? 'other' : 'unknown';
  return {
    place: isInPlace ? 'same' : otherPlace,
    deleted: lines('open')
      .filter((path) => /(?:\/db|\.wal) \(deleted\)$/.test(path))
      .map((path) => path.slice(0, -deletedMark.length)),
    log: logIn(filled, heldLogs),
    lacksSnapshot: held.includes('db') && !filled.some((name) => name.endsWith('.snap')),
    spare: spareIn(open),
    freeBytes: freeBytesIn(lines('disk')[0] ?? ''),
    missing: [...new Set(lines('missing'))],
    hasOtherOwner: lines('owner').length > 0,
  };
}

/** etcd purges the oldest files first, and reads all others when it starts. Their names begin with a sequence number. */
function logIn(filled: readonly string[], held: readonly string[]): DataFiles['log'] {
  const numbers = filled
    .filter((name) => logName.test(name) && name.endsWith('.wal'))
    .map((name) => Number.parseInt(name, 16));
  if (held.some((name) => !filled.includes(name))) return 'gap';
  if (numbers.length === 0) return 'whole';
  if (Math.max(...numbers) - Math.min(...numbers) >= numbers.length) return 'gap';
  return numbers.includes(0) ? 'whole' : 'purged';
}

function spareIn(open: readonly string[]): DataFiles['spare'] {
  const spare = open.find((name) => spareName.test(name));
  if (spare === undefined) return 'none';
  return spare.endsWith(deletedMark) ? 'deleted' : 'open';
}

/** Half a log file. A full disk also has a few blocks that are free, but that not even root gets. */
const leastReservedBytes = 32 * 1024 ** 2;

function freeBytesIn(line: string): number | undefined {
  const [available = 0, free = 0, blockBytes = 0, total = 0, user] = line.split(' ').map(Number);
  if (total === 0) return undefined;
  const usesReserve = user === 0 && free * blockBytes >= leastReservedBytes;
  return (usesReserve ? free : available) * blockBytes;
}

export const isFull = ({ freeBytes = Infinity }: DataFiles): boolean => freeBytes < 1024 ** 2;

/** Why a member would not come back, although its files are in place. `target` tells whether it needs a snapshot file. */
export async function whyCannotStart(
  files: DataFiles,
  target: EtcdTarget,
): Promise<string | undefined> {
  if (isFull(files))
    return 'the disk of its write-ahead log is full, and etcd usually needs free space to start. Make room';
  if (files.log === 'gap')
    return 'a file of its write-ahead log was deleted or truncated, and etcd cannot start without it. Replace the member';
  if (files.lacksSnapshot && (await needsSnapshot(files, target)))
    return 'its `*.snap` files were deleted or emptied, and etcd before 3.7 cannot start without one. Wait until it writes the next, or replace the member';
  return undefined;
}

/** Without one it needs its whole log, which lacks entries after a purge, or after a snapshot from the leader. */
async function needsSnapshot({ log }: DataFiles, target: EtcdTarget): Promise<boolean> {
  const { metrics = {} } = (await readMetrics(target)) ?? {};
  if (log === 'whole' && sumOf(metrics, 'etcd_network_snapshot_receive_success') === 0)
    return false;
  await using client = openClient(target);
  // One that does not tell its version may need the file.
  const status = await openAdmin(client)
    .status(patientMs)
    .catch(() => undefined);
  return !status || !supports(status.version, 'start without a snapshot file');
}

export type Remarks = Pick<Machine, 'lacksSpareLog' | 'hidesFiles' | 'doubt'>;

/** Findings that do not show that a restart would fail. A lost spare file is even repaired by one. */
export function remarksOn(files: DataFiles | undefined): Remarks {
  if (files === undefined) return { hidesFiles: true };
  const { spare, place, missing, hasOtherOwner } = files;
  return {
    ...(spare === 'deleted' && { lacksSpareLog: true }),
    ...(place === 'unknown' && { hidesFiles: true }),
    ...(hasOtherOwner && { doubt: 'its database belongs to another user than its process' }),
    ...(missing.length > 0 && {
      doubt: `drill does not find ${missing.join(' and ')}, which its settings name`,
    }),
  };
}
