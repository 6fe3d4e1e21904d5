import { posix } from 'node:path';
import { openAdmin, patientMs } from '../../etcd/admin.ts';
import { type EtcdTarget, openClient } from '../../etcd/client.ts';
import type { Machine } from '../../etcd/diagnosis/machine.ts';
import { readMetrics, sumOf } from '../../etcd/diagnosis/read-metrics.ts';
import { isSwitchedOn } from '../../etcd/is-switched-on.ts';
import { supports } from '../../etcd/releases/features.ts';
import { quoted } from '../../lib/advice.ts';
import { dataFolderOf, type EtcdInvocation, settingOf } from '../../etcd/settings.ts';
import { logFile, openFiles } from './etcd-settings.ts';

/** etcd begins the next log file only when the last one has this size. */
export const fullLogBytes = 64_000_000;
/** No snapshot or log file is smaller, unlike one that was emptied with `echo`. */
export const leastFileBytes = 32;
const leastFreeBytes = 1024 ** 2;
/** Half a log file. */
const leastReservedBytes = 32 * 1024 ** 2;

/**
 * Prints what is wrong with the files of the etcd that has this folder in /proc.
 *
 * - `no snapshot`: it has no snapshot file, or only empty ones.
 * - `purged`: its first log file is gone or empty.
 * - `damaged`: its log has a gap, or a file that is too short or does not begin with a record. A last file that was
 *   truncated has a hole, like a compressed one. The oldest files may be empty once etcd has closed them. A file that
 *   cannot be read, or a shell without these programs, shows nothing.
 * - `denied`: its user may not write to a file or folder, or not read its data. With an ACL, which
 *   only the `ls` of GNU shows, the rights of the group count for everybody. A shared folder may show any owner.
 * - `no spare`: the file with which its log will continue was deleted.
 * - `full`: it has no room beside its log. Root may use the reserved blocks.
 * - `moved`: the database or the log that it has open is not where its settings lead now.
 * - `unseen`: this shell may not look there. It may lack groups that etcd has.
 * - `stale`: a mount with a certificate or an output was deleted or replaced outside, so the next start sees something else.
 * - `no output`: the folder of a file in `--log-outputs` is gone. With rotation, etcd creates it.
 * - `no working folder`: the folder that its unit enters, `entered`, is gone.
 * - `no certificate`, `closed certificate`: a file of TLS or of tokens is gone or empty, or its user may not read it.
 * - `closed folder`, `closed settings`: its user may not enter a folder above one of its files, or not read its configuration file.
 *
 * Those from `moved` on need an etcd in this root, because links in another cannot be followed from here. Relative paths begin at
 * `cwd`, which is relative to `folder`.
 */
export function printFileFaults(
  folder: string,
  invocation: EtcdInvocation,
  cwd = 'cwd',
  entered = cwd,
): string {
  const seen = (path: string) =>
    `${folder}/${path.startsWith('/') ? 'root' : `${quoted(cwd)}/`}${quoted(path)}`;
  const member = `${dataFolderOf(invocation)}/member`;
  const wal = settingOf(invocation, 'wal-dir') || `${member}/wal`;
  const log = seen(wal);
  const outputs = outputsOf(invocation);
  const data = [dataFolderOf(invocation), member, `${member}/snap`, `${member}/snap/db`];
  const { command, environment } = invocation;
  const settings = [settingOf({ command, environment }, 'config-file') ?? ''].filter(Boolean);
  const certificates = [...tlsFilesOf(invocation), ...tokenKeysOf(invocation)];
  const above = [...data, `${wal}/0.tmp`, ...outputs, ...settings, ...certificates].flatMap(
    foldersAbove,
  );
  return `(
! ls ${seen(member)}/snap 2>/dev/null | grep -qx db || (for file in ${seen(member)}/snap/*.snap; do [ ! -f "$file" ] || [ "$(stat -Lc %s "$file" 2>/dev/null || echo ${leastFileBytes})" -lt ${leastFileBytes} ] || exit 0; done; exit 1) || echo no snapshot
ls ${log} 2>/dev/null | grep '[.]wal$' | head -n 1 | grep -qv '^0*-' && echo purged
begins() { [ "$(head -c 8 | tr -d '\\0' | wc -c)" -gt 0 ]; } 2>/dev/null
set -- $(ls ${log} 2>/dev/null | grep -Ex '[0-9a-f]{16}-[0-9a-f]{16}[.]wal'); next= size=
for file; do
  [ -z "$next" ] || [ $((0x\${file%-*})) -le "$next" -a \${size:-${fullLogBytes}} -ge ${fullLogBytes} ] || echo damaged
  if begins 2>/dev/null <${log}/$file || [ ! -r ${log}/$file ] || ! echo x | begins; then next=$((0x\${file%-*} + 1))
  elif [ -n "$next" ] || ${openFiles(folder)} | grep -qF "/$file"; then echo damaged; else echo purged; fi
  size=$(stat -Lc %s ${log}/$file 2>/dev/null)
done
[ \${size:-${leastFileBytes}} -ge ${leastFileBytes} ] || echo damaged
[ $# = 0 -o -n "$next" ] || echo damaged
[ $# = 0 ] || ! stat -fc %T ${log}/. 2>/dev/null | grep -qE '^(ext|xfs|tmpfs)' || stat -Lc '%s %b %B' ${log}/$file 2>/dev/null | { read -r size blocks each && [ $size -lt ${fullLogBytes} -a $((blocks * each)) -lt $size ] && echo damaged; }
user=$(stat -Lc %u ${folder} 2>/dev/null)
groups=$(sed -n 's/^Gid:[^0-9]*\\([0-9]*\\).*/\\1/p; s/^Groups://p' ${folder}/status 2>/dev/null)
shares() { [ -z "$groups" ] || ! ls --version >/dev/null || ls -Lld "$1" | grep -q '^[^ ]*+' || echo $groups $(id -G "$user") | grep -qw "$(stat -Lc %g "$1")"; }
needs() { own=$1 other=$2 fault=$3; shift 3; grep -qs '^CapEff:.*[2-7a-f]$' ${folder}/status || for each; do
  case $(stat -fc %T "$each") in ext* | xfs | btrfs | zfs | tmpfs | overlay*) ;; *) continue ;; esac
  case $(stat -Lc '%u %A' "$each") in "$user "?$own*) ;; "$user "*) false ;; '' | *$other) ;; *' '????$other*) shares "$each" ;; *) false ;; esac || echo $fault
done; } 2>/dev/null
needs rw '?w?' denied ${data.map(seen).join(' ')} ${log} ${log}/$file
needs r 'r??' denied ${log}/*.wal
${openFiles(folder)} | grep '[.]wal$' | while read -r file; do needs rw '?w?' denied ${log}/"\${file##*/}"; done
needs '?w' '?w?' denied ${outputs.map(seen).join(' ')}
! ${openFiles(folder)} | grep -q '/[01][.]tmp (deleted)$' || echo no spare
set -- $(stat -fc '%a %f %S %b' ${log}/. 2>/dev/null) 0 0 0 0
[ $4 = 0 ] || [ $(($1 * $3)) -ge ${leastFreeBytes} ] || [ $(($2 * $3)) -ge ${leastReservedBytes} -a "$(stat -Lc %u ${folder})" = 0 ] || echo full
! ${openFiles(folder)} | grep -q '${logFile}[^/ ][^/]*$' || echo moved
[ ${folder}/root -ef / ] || exit 0
needs '??[xs]' '??[xst]' 'closed folder' ${[...new Set(above)].map(seen).join(' ')}
needs r 'r??' 'closed settings' ${settings.map(seen).join(' ')}
lacks() { up=$1; until [ -d "$up" -o -L "$up" ]; do up=\${up%/*}; done; [ "$up" != "$1" -a -x "$up" ]; }
! lacks ${folder}/${quoted(entered)} || echo no working folder
isClosed() { up=$1; until [ -d "$up" ]; do up=\${up%/*}; done; [ ! -x "$up" ]; }
isStale() { grep -s '//deleted ' ${folder}/mountinfo | while read -r _ _ _ _ at _; do
  case $1/ in ${folder}/root"$(printf %b "$at")"/*) echo stale ;; esac
done | grep stale; }
for path in ${outputs.map(seen).join(' ')}; do
  ! isStale "$path" || continue
  ! lacks "\${path%/*}" || echo no output
  [ -e "$path" -o -L "$path" -o ! -x "\${path%/*}" ] || needs '?w' '?w?' denied "\${path%/*}"
done
for path in ${certificates.map(seen).join(' ')}; do
  ! isStale "$path" || continue
  given=$path
  ! to=$(readlink -m "$path" 2>/dev/null) || [ -e "$path" ] || path=${folder}/root$to
  [ -e "$path" ] || ! lacks "$path" || echo no certificate
  [ -s "$path" -o ! -f "$path" -o "$given" = ${seen(idleAuthorityOf(invocation) ?? '/')} ] || echo no certificate
  case $given in ${folder}/root/*) ;; *) to= ;; esac
  while to=\${to%/*}; [ -n "$to" ]; do needs '??[xs]' '??[xst]' 'closed folder' ${folder}/root"$to"; done
  needs r 'r??' 'closed certificate' "$path"
done
[ ! -d ${log} -o ! -r ${log} ] || ls ${log} | grep -q '[.]wal$' || echo moved
${openFiles(folder)} | grep '[.]wal$' | while read -r file; do [ ${folder}/root"$file" -ef ${log}/"\${file##*/}" ] || [ ! -f ${folder}/root"$file" ] || echo moved; done
for fd in ${folder}/fd/*; do [ ! $fd -ef ${seen(member)}/snap/db ] || exit 0; done
[ ! -e ${seen(member)}/snap/db ] && isClosed ${seen(member)}/snap/db && echo unseen || echo moved )`;
}

function foldersAbove(path: string): string[] {
  const up = posix.dirname(path);
  return up === '/' || up === '.' ? [] : [...foldersAbove(up), up];
}

/** Outputs that are not plain files. */
const notAFile = /^(?:std(?:out|err)|default|systemd\/journal|)$|^\/(?:dev|proc)\/|^\w+:|^ /;

const outputsOf = (invocation: EtcdInvocation): string[] =>
  isSwitchedOn(settingOf(invocation, 'enable-log-rotation'))
    ? []
    : (settingOf(invocation, 'log-outputs') ?? '')
        .replaceAll(/["[\]]/g, '')
        .split(',')
        .filter((output) => !notAFile.test(output));

/** etcd loads those for peers even without `https`. */
const tlsFilesOf = (invocation: EtcdInvocation): string[] =>
  ['peer-', ...(servesTls(invocation) ? [''] : [])]
    .filter((prefix) => settingOf(invocation, `${prefix}cert-file`))
    .flatMap((prefix) => tlsKinds.map((kind) => settingOf(invocation, `${prefix}${kind}-file`)))
    .concat(idleAuthorityOf(invocation))
    .flatMap((path) => path || []);

/** Without a certificate for peers, etcd still opens their authority, unless it makes its own. That file may be empty. */
const idleAuthorityOf = (invocation: EtcdInvocation): string | undefined =>
  settingOf(invocation, 'peer-cert-file') || isSwitchedOn(settingOf(invocation, 'peer-auto-tls'))
    ? undefined
    : settingOf(invocation, 'peer-trusted-ca-file');

const servesTls = (invocation: EtcdInvocation): boolean =>
  ['client', 'client-http', 'metrics'].some((kind) =>
    /https:|unixs:/.test(settingOf(invocation, `listen-${kind}-urls`) ?? ''),
  );

const tokenKeysOf = (invocation: EtcdInvocation): string[] =>
  settingOf(invocation, 'auth-token')?.match(/(?<=^jwt\b.*,(?:priv|pub)-key=)[^,]+/g) ?? [];

const tlsKinds = ['cert', 'key', 'client-cert', 'client-key', 'trusted-ca'];

/** Findings that do not prove that a restart would fail. A lost spare file is even repaired by one. */
export const remarksIn = (
  printed = '',
): Pick<Machine, 'lacksSpareLog' | 'hidesFiles' | 'doubt'> => ({
  ...(printed.includes('no spare') && { lacksSpareLog: true }),
  ...(printed.includes('stale') && {
    doubt:
      'a mount with a certificate or a log file was deleted or replaced on the host, and the container still sees the old one',
  }),
  ...(printed.includes('unseen') && { hidesFiles: true }),
});

/** Faults that a start script may repair. The first match is reported. Those after `denied` may just be its effects. */
const repairable = {
  'no certificate':
    'a certificate, key or authority that its settings name is gone or empty. Put the file back',
  'closed settings': 'its user may not read its configuration file. Correct the owner and mode',
  denied:
    'its user may not read and write its database, its write-ahead log or one of their folders, or may not create or write to a file in `--log-outputs`. Correct their owner and mode',
  'no output':
    'the folder of a file in `--log-outputs` is gone, and etcd does not create it. Create it again',
  'no working folder': 'the `WorkingDirectory` of its unit is gone. Put it back',
  'closed folder':
    'its user may not enter a folder above its data, or above a file that its settings name. Correct the owner and mode',
  'closed certificate':
    'its user may not read a certificate, key or authority that its settings name. Correct the owner and mode',
};

/** A program that runs before etcd may correct owners, and create folders and certificates. systemd does so for folders. */
const repaired = {
  anything: Object.values(repairable),
  folders: [repairable.denied, repairable['no output'], repairable['no working folder']],
  nothing: [],
};

export function afterScript<T extends Pick<Machine, 'lost' | 'doubt'>>(
  found: T,
  prepares: keyof typeof repaired,
) {
  const { lost = '', ...rest } = found;
  return repaired[prepares].some((each) => each === lost)
    ? { ...rest, doubt: `unless what starts it repairs this, ${lost}` }
    : found;
}

/**
 * Why a member cannot start again, by what `printFileFaults` printed and its metrics. Without a snapshot file it needs
 * its whole log, which lacks entries after a purge, or after a snapshot from the leader.
 */
export async function whyCannotStart(
  printed: string,
  target: EtcdTarget,
): Promise<string | undefined> {
  if (printed.includes('full'))
    return 'the disk of its write-ahead log is full, and etcd usually needs free space to start. Make room';
  if (printed.includes('damaged'))
    return 'a file of its write-ahead log was deleted or truncated, and etcd cannot start without it. Replace the member';
  if (await lacksSnapshot(printed, target))
    return 'its `*.snap` files were deleted or emptied, and etcd before 3.7 cannot start without one. Wait until it writes the next, or replace the member';
  return Object.entries(repairable).find(([fault]) => printed.includes(fault))?.[1];
}

async function lacksSnapshot(printed: string, target: EtcdTarget): Promise<boolean> {
  if (!printed.includes('no snapshot')) return false;
  const { metrics = {} } = (await readMetrics(target)) ?? {};
  if (!printed.includes('purged') && sumOf(metrics, 'etcd_network_snapshot_receive_success') === 0)
    return false;
  await using client = openClient(target);
  // One that does not tell its version may need the file.
  const status = await openAdmin(client)
    .status(patientMs)
    .catch(() => undefined);
  return !status || !supports(status.version, 'start without a snapshot file');
}
