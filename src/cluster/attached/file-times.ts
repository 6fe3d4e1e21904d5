/**
 * Shell function that prints when a file was written, or when it or its folder was moved or linked into place. The two times
 * of a folder differ after it was moved itself. Links in /proc have the time of their first use.
 */
export const changed = `changed() (
  [ ! -e "$1" ] || stat -Lc 'changed %Z' "$1"
  stat -Lc '%Y %Z' "\${1%/*}" 2>/dev/null | { IFS=' ' read -r written moved; [ "$written" = "$moved" ] || echo "changed $moved"; }
  link=$1
  while [ "$link" != "\${link%/*}" ]; do
    case $link in /proc/*/root | /proc/*/cwd) ;; *) [ ! -L "$link" ] || stat -c 'changed %Z' "$link" ;; esac
    link=\${link%/*}
  done
)`;
