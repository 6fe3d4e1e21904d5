/** Programs that are installed side by side have their version in the name. */
export const etcdNames = 'etcd(-v?[0-9][-.0-9A-Za-z_]*)?';

export const isEtcdProgram = (path: string): boolean => new RegExp(`(^|/)${etcdNames}$`).test(path);

/** Prints what leads to another program than the process `$pid` runs: the name by which it was started, or its `$unit`. */
export const replacedProgram = `root=/proc/$pid/root
locate() { # NAME: sets path, as the process would
  case $1 in
    /*) path=$1; return ;;
    */*) folders="$(systemctl show -p WorkingDirectory "$unit" 2>/dev/null | sed 's,^[^/]*,,') $(readlink /proc/$pid/cwd)" ;;
    *) folders=$(tr '\\0' '\\n' </proc/$pid/environ | sed -n 's/^PATH=//p' | tr : ' ') ;;
  esac
  for folder in $folders; do path=$folder/\${1#./}; [ ! -f "$root$path" ] || [ ! -x "$root$path" ] || return; done
  path=$(readlink /proc/$pid/exe | sed -n 's/ (deleted)$//p')
}
differs() { [ -n "$path" ] && ! [ "$root$path" -ef /proc/$pid/exe ] && ! cmp -s "$root$path" /proc/$pid/exe; }
locate "$(tr '\\0' '\\n' </proc/$pid/cmdline | head -n 1)"
! differs || echo "replaced $path"
starts=$(systemctl show -p ExecStart "$unit" 2>/dev/null)
# A program such as ionice may come before etcd. Later, its name may be that of a user or a folder.
programs() { tr ' ' '\\n' | while read -r word; do case $word in /*) [ ! -f "$root$word" ] || [ ! -x "$root$word" ] || echo "$word" ;; esac; done; }
first_etcd() { grep -xE '(.*/)?${etcdNames}' | head -n 1; }
for next in $({ echo "$starts" | sed -n 's/^ExecStart={ path=\\([^ ]*\\) ;.*/\\1/p'; echo "$starts" | programs; } | first_etcd); do
  locate "$next"
  # A script or launcher may start any program. A launcher lacks the text of \`etcd --version\`.
  ! differs || [ "$(head -c 2 "$root$path")" = '#!' ] || { grep -qs 'etcd Version' "$root$path"; [ $? -eq 1 ]; } || echo "replaced the program in $unit"
done`;
