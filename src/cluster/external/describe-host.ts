import { quoted } from '../../lib/advice.ts';
import { logFile, openFiles } from './etcd-settings.ts';
import { findKubelet, podFolders } from './control/static-pod.ts';
import { boundUnitsOf } from './control/unit.ts';
import { hostPrograms } from './limits.ts';
import { etcdNames, replacedProgram } from './replaced-program.ts';

const findProcesses = `pgrep -x '${etcdNames}|k3s-server' 2>/dev/null`;

/** A gateway, a proxy, and k3s without etcd have no database. If it was renamed, the log stands in. */
const folderOf = `{ ${openFiles('/proc/$pid')} | sed -n 's, (deleted)$,,; s,/[^/]*/snap/db$,,p'
${openFiles('/proc/$pid')} | sed -n 's,${logFile}$,,p' | sed 's,/[^/]*/wal$,,'; } | grep . | head -n 1`;

/** Prints the real folder of a database that is behind a link, or fails. */
const printLinkedFolder =
  '(for fd in /proc/$pid/fd/*; do [ ! $fd -ef "/proc/$pid/root$data/member/snap/db" ] || { echo "database $(dirname "$(readlink $fd)")"; exit 0; }; done; exit 1)';

/** With `BindPaths=` or `DynamicUser=`, etcd sees its data through a mount, which hides a move on the host. */
const printMovedSource = `binds=$(systemctl show -p BindPaths "$unit" | sed 's/^BindPaths=//')
case $data in /var/lib/private/*) binds=\${binds:-$data:$data} ;; esac
[ "$(id -u)" != 0 ] || for each in $binds; do
  to=\${each#*:}; to=\${to%%:*}
  case $each in -*) each=\${each#-}; cut -d ' ' -f 5 /proc/$pid/mountinfo | grep -qxF "$to" || continue ;; esac
  case "$each $data/member/snap/ $wal/" in /*:/*" $to"/*) [ "\${each%%:*}" -ef "/proc/$pid/root$to" ] || echo 'deleted folder' ;; esac
done`;

/** An etcd in a container may have the same path for its data. */
const hasHostNetwork = '[ "$(readlink /proc/$pid/ns/net)" = "$(readlink /proc/self/ns/net)" ]';

/**
 * Shell function that checks whether a systemd unit controls a process: `controls etcd.service 123`. It may run in a shell
 * that runs nothing else. A unit such as cron.service starts processes that it does not control. One that is masked,
 * deleted or made by `systemd-run` cannot start them again.
 */
export const controls = `controls() {
  ! systemctl show -p Transient -p CanStart "$1" 2>/dev/null | grep -qxE 'Transient=yes|CanStart=no' || return 1
  main=$(systemctl show -p MainPID "$1" 2>/dev/null)
  main=\${main#MainPID=}
  [ "$main" = "$2" ] || { grep -qxE '(ba|da)?sh' "/proc/$main/comm" 2>/dev/null && [ "$(pgrep -P "$main")" = "$2" ]; }
}`;

/** Prints a line for each fact about the etcd processes of a host, and about its programs. */
export const describeHost = `
${podFolders}
${controls}
${boundUnitsOf}
for pid in $(${findProcesses}); do
  read -r name </proc/$pid/comm
  echo "process $name"
  echo "pid $pid"
  echo "cwd $(readlink /proc/$pid/cwd)"
  data=$(${folderOf})
  [ -z "$data" ] || echo "folder $data"
  ${openFiles('/proc/$pid')} | sed -n 's,^\\(.*/snap\\)/db$,database \\1,p' | grep . || ${printLinkedFolder} || echo 'deleted database'
  ! ${openFiles('/proc/$pid')} | grep -q '[.]wal (deleted)$' || echo 'deleted log'
  wal=$(${openFiles('/proc/$pid')} | sed -n 's,${logFile}$,,p' | head -n 1)
  [ -z "$wal" ] || echo "wal $wal"
  ${hasHostNetwork} || echo 'network other'
  unit=$(sed -n 's,.*/\\([^/]*\\.service\\)$,\\1,p' /proc/$pid/cgroup | head -n 1)
  if controls "$unit" $pid; then
    echo "unit $unit"
    systemctl show -p BindPaths -p PrivateTmp -p RuntimeDirectory -p RuntimeDirectoryPreserve "$unit" | sed 's/^/property /'
    [ "$(stat -Lc %u:%g /proc/$pid)" = 0:0 ] || systemctl show -p RemoveIPC "$unit" | sed 's/^/property /'
    # Usually the data is mounted into it from a disk.
    ! stat -fc %T "/proc/$pid/root$data" "/proc/$pid/root$data/member/snap" "/proc/$pid/root\${wal:-$data}" 2>/dev/null | grep -qx tmpfs || systemctl show -p TemporaryFileSystem "$unit" | sed 's/^/property /'
    ${printMovedSource}
    bound_units "$unit" | sed 's/^/bound /'
    systemctl show -p NeedDaemonReload "$unit" | sed -n 's/^NeedDaemonReload=yes$/unloaded edit/p'
  elif [ "$(systemctl show -p MainPID "$unit" 2>/dev/null)" = MainPID=$pid ]; then
    systemctl show -p CanStart "$unit" | sed -n 's/^CanStart=no$/unloaded removal/p'
  fi
  # In LXC, the age may be 0, or over a century.
  ps -o etimes= -p $pid 2>/dev/null | { ! read -r age || [ "$age" -eq 0 ] || [ "$age" -gt 1000000000 ] || echo "started $(($(date +%s) - age))"; }
  [ "$name" = k3s-server ] || { ${replacedProgram}; }
  tr '\\0\\n' '\\n ' </proc/$pid/cmdline | sed 's/^/word /'
  tr '\\0\\n' '\\n ' </proc/$pid/environ | sed -n 's/^ETCD_/variable ETCD_/p'
done
pod_folders | sort -u | while read -r folder; do grep -l etcd "$folder"/* 2>/dev/null; done | sed 's/^/manifest /'
${findKubelet} || echo 'no kubelet'
for tool in pgrep ${hostPrograms.join(' ')}; do command -v $tool >/dev/null || echo "missing $tool"; done
# The flock in BusyBox has no timeout option.
! flock --help 2>&1 | grep -q BusyBox || echo 'missing flock'`;

/** Prints the id of the process that uses a data folder; `known` is the last one, and may have ended. */
export const pidOf = (
  { processName, folder }: Readonly<Record<'processName' | 'folder', string>>,
  known = 0,
): string =>
  `[ "$(cat /proc/${known}/comm 2>/dev/null)" = ${processName} ] && echo ${known} ||
for pid in $(${findProcesses}); do [ "$(${folderOf})" != ${quoted(folder)} ] || ! ${hasHostNetwork} || echo $pid; done`;
