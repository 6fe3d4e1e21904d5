/** Prints when a file was written, or moved or linked into place. Links in /proc have the time of their first use. */
export const changed = `changed() (
  [ ! -e "$1" ] || stat -Lc 'changed %Z' "$1"
  link=$1
  while [ "$link" != "\${link%/*}" ]; do
    case $link in /proc/*/root | /proc/*/cwd) ;; *) [ ! -L "$link" ] || stat -c 'changed %Z' "$link" ;; esac
    link=\${link%/*}
  done
)`;

/** Whether `$pid` has a flag or variable that nothing in its unit mentions any more. */
const hasStraySetting = `has_stray_setting() {
  for setting in $({ grep -zoE '^ETCD_[A-Z0-9_]+' /proc/$pid/environ; grep -zoE '^--[a-z][a-z0-9-]+' /proc/$pid/cmdline; } | tr '\\0' ' '); do
    { systemctl show -p Environment -p ExecStart "$unit"; cat $unit_files /dev/null 2>/dev/null; } | grep -qw -e "$setting" || return 0
  done
  return 1
}`;

/**
 * Prints when the files and start scripts of `$unit` changed. systemd does not list files that it has not loaded yet. A removal
 * shows only in the time of a folder, which others change, too: that counts if the process has a setting from nowhere.
 */
export const unitChanges = `${changed}
${hasStraySetting}
unit_files=$(
  systemctl show -p FragmentPath -p DropInPaths -p EnvironmentFiles "$unit" | cut -d= -f2 | grep -oE '/[^ ]+'
  systemctl show -p ExecStart "$unit" | grep -oE '/[^ ]+' | sort -u | while read -r each; do
    [ ! -f "$each" ] || [ "$(head -c 2 "$each" 2>/dev/null | tr -d '\\0')" != '#!' ] || echo "$each"
  done
)
for each in $unit_files; do
  changed "$each"
  # The two times of a folder differ after it was moved itself.
  stat -Lc '%Y %Z' "\${each%/*}" 2>/dev/null | { read -r written moved; [ "$written" = "$moved" ] || echo "changed $moved"; }
done
for each in $(systemctl show -p ExecStart "$unit" | sed -n 's/^ExecStart={ path=\\(\\/[^ ]*\\) .*/\\1/p'); do
  [ -e "/proc/$pid/root$each" ] || [ -e "$each" ] || echo "changed $(date +%s)"
done
if has_stray_setting; then
  for each in $unit_files "/etc/systemd/system/$unit.d/removed.conf"; do
    [ ! -e "$each" ] || continue
    until [ -e "$each" ]; do each=$(dirname "$each"); done
    changed "$each"
  done
fi
! systemctl show -p NeedDaemonReload "$unit" | grep -q =yes || echo "changed $(date +%s)"`;
