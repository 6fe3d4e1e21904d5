// The shell commands with which faults and repairs stop and start a unit of systemd.
import { quoted } from '../../../lib/advice.ts';

/** Other units that only require this one stay as they are. */
export const stopUnit = (name: string): string =>
  `systemctl stop --job-mode=ignore-requirements ${quoted(name)}`;

/** Returns at once, because etcd may need the other members before it is ready. */
export const startUnit = (name: string): string => start(quoted(name));

/** systemd stops bound units with etcd, but does not start them with it. `list` is a command that prints them. */
export const startBoundUnits = (list: string): string => `for unit in $(${list}); do
  # A target would also start what somebody has stopped on purpose.
  case $unit in *.target) mode=ignore-requirements ;; *) mode=replace ;; esac
  ${start('"$unit"', '--job-mode=$mode ')} || true
done`;

/** systemd refuses units that started often. */
const start = (unit: string, flags = ''): string =>
  `systemctl reset-failed ${unit} 2>/dev/null || true; systemctl start --no-block ${flags}${unit}`;

/** Shell function that prints the running units that are bound to a unit, and those that systemd stops with them. */
export const boundUnitsOf = `bound_units() {
  # systemctl quotes names with a backslash.
  values() { systemctl show "$@" | sed 's/^[^=]*=//; s/"//g; s/\\\\\\\\/\\\\/g'; }
  seen=" $1 "
  set -- $(values -p BoundBy -- "$1")
  while [ $# -gt 0 ]; do
    each=$1; shift
    case $seen in *" $each "*) continue ;; esac
    seen="$seen$each "
    systemctl -q is-active -- "$each" || continue
    printf '%s\\n' "$each"
    set -- "$@" $(values -p BoundBy -p RequiredBy -p RequisiteOf -p ConsistsOf -p PropagatesStopTo -- "$each")
  done
}`;
