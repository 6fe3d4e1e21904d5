import { posix } from 'node:path';
import { openAdmin, patientMs } from '../../etcd/admin.ts';
import { type EtcdTarget, openClient } from '../../etcd/client.ts';
import type { Machine } from '../../diagnosis/machine.ts';
import { readMetrics, sumOf } from '../../etcd/read-metrics.ts';
import { supports } from '../../etcd/releases/features.ts';
import {
  dataFolderOf,
  type EtcdInvocation,
  logFolderOf,
  settingOf,
  urlsIn,
} from '../../etcd/settings.ts';
import { quoted } from '../../lib/advice.ts';
import { listed } from '../../lib/listed.ts';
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
  /** The same on the disk of its database. */
  readonly freeDataBytes: number | undefined;
  /** The certificates, keys and authorities that it loads at its start, and that are gone or empty. */
  readonly missing: readonly string[];
  /** Those that only another user may read, and its database if it is such a file. */
  readonly denied: readonly string[];
  /** drill cannot see one of them. */
  readonly hidesKeys: boolean;
  /** It does not run as root, and its database belongs to another user. */
  readonly hasOtherOwner: boolean;
}

/** Prints for `dataFilesIn` what the etcd with this folder in /proc has open, and where its settings lead. */
export function printDataFiles(proc: string, invocation: EtcdInvocation): string {
  const seen = (path: string) => `${proc}/${path.startsWith('/') ? 'root' : 'cwd/'}${quoted(path)}`;
  const database = `${dataFolderOf(invocation)}/member/snap/db`;
  const printKeys = keyFilesOf(invocation).map((path) => `print_key ${seen(path)} ${quoted(path)}`);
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
echo "room $(stat -fc '%a %f %S %b' "$snap/.") $user"
owner=$(stat -Lc %u "$snap/db") && [ "$user" != 0 -a "$user" != "$owner" ] && echo "owner $owner"
# A shared folder may show any owner, so the user itself has the last word. With an ACL, the mode has rights for the group.
is_denied() {
  [ "$user" != 0 -a "$user" != "$(stat -Lc %u "$1")" ] && stat -Lc %a "$1" | grep -q '00$' && ! [ "$(id -u)" = "$user" -a -r "$1" ]
}
is_linked() { up=$1; until [ "$up" = ${proc}/root -o "$up" = ${proc}/cwd ]; do [ ! -L "$up" ] || return 0; up=\${up%/*}; done; return 1; }
print_key() {
  if ! [ ${proc}/root -ef / ] && is_linked "$1"; then echo "hidden $2"
  elif [ ! -e "$1" ] && is_closed "$1"; then echo "hidden $2"
  elif [ ! -s "$1" ]; then echo "missing $2"
  elif is_denied "$1"; then echo "denied $2"
  fi
}
${printKeys.join('\n')}
! is_open "$snap/db" || ! is_denied "$snap/db" || echo denied ${quoted(database)}
true ) 2>/dev/null`;
}

/** etcd loads the files for peers even without `https`, and those for clients only if it serves TLS. */
function keyFilesOf(invocation: EtcdInvocation): string[] {
  const urls = urlsIn(
    invocation,
    'listen-client-urls',
    'listen-client-http-urls',
    'listen-metrics-urls',
  );
  const sides = urls.some((url) => /^(?:https|unixs):/.test(url)) ? ['', 'peer-'] : ['peer-'];
  const ofTls = sides
    .filter((side) => settingOf(invocation, `${side}cert-file`))
    .flatMap((side) =>
      tlsKinds.flatMap((kind) => settingOf(invocation, `${side}${kind}-file`) || []),
    );
  const ofTokens =
    settingOf(invocation, 'auth-token')?.match(/(?<=,(?:priv|pub)-key=)[^,]+/g) ?? [];
  return [...new Set([...ofTls, ...ofTokens])];
}

const tlsKinds = ['cert', 'key', 'client-cert', 'client-key', 'trusted-ca'];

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
    freeDataBytes: freeBytesIn(lines('room')[0] ?? ''),
    missing: lines('missing'),
    denied: lines('denied'),
    hidesKeys: lines('hidden').length > 0,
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
  if (files.missing.length > 0)
    return `it needs ${listed(files.missing)} to start, and that is gone or empty. Put it back`;
  if (files.denied.length > 0)
    return `only another user may read ${listed(files.denied)}. Correct the owner or the mode`;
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

export type Remarks = Pick<Machine, 'lacksSpareLog' | 'hidesFiles' | 'doubt' | 'freeBytes'>;

/** Findings that do not show that a restart would fail. A lost spare file is even repaired by one. */
export function remarksOn(files: DataFiles | undefined): Remarks {
  if (files === undefined) return { hidesFiles: true };
  const { spare, place, hidesKeys, hasOtherOwner, freeDataBytes } = files;
  return {
    ...(freeDataBytes !== undefined && { freeBytes: freeDataBytes }),
    ...(spare === 'deleted' && { lacksSpareLog: true }),
    ...((place === 'unknown' || hidesKeys) && { hidesFiles: true }),
    ...(hasOtherOwner && { doubt: 'its database belongs to another user than its process' }),
  };
}
