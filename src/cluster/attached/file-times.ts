import { quoted } from '../../lib/advice.ts';

/**
 * Shell function that prints when a file was written, or when it or its folder was moved or linked into place. The two times
 * of a folder differ after it was moved itself. Links in /proc have the time of their first use. With a second argument, a
 * move is no later than the last write to the folder above, which `chmod`, `chown` and `cp -p` leave alone.
 */
export const changed = `changed() (
  only_moves=$2
  moved() {
    { stat -Lc %Z "$1"; [ -z "$only_moves" ] || stat -c %Y "$(dirname "$(readlink -f "$1")")"; } | sort -n | sed 's/^/changed /;q'
  }
  [ ! -e "$1" ] || { moved "$1"; [ -z "$only_moves" ] || stat -Lc 'changed %Y' "$1"; }
  stat -Lc '%Y %Z' "\${1%/*}" 2>/dev/null | { IFS=' ' read -r written moved; [ "$written" = "$moved" ] || moved "\${1%/*}"; }
  link=$1
  while [ "$link" != "\${link%/*}" ]; do
    case $link in /proc/*/root | /proc/*/cwd) ;; *) [ ! -L "$link" ] || stat -c 'changed %Z' "$link" ;; esac
    link=\${link%/*}
  done
)`;

/**
 * Shell functions that print the scripts in a command, without its certificates or its log, and the same for them. A script
 * may be in the current folder, in that of a `cd`, on the PATH, or behind a variable of the command or of the process
 * `$pid`. Variables may be secret, so only the shell expands them.
 */
export const scriptsChanged = `scripts_changed() { scripts_in "$1" | while read -r word; do changed "$word"; done; }
expanded() (
  rest=$1
  while [ "$rest" != "\${rest#*[$]}" ]; do
    printf %s "\${rest%%[$]*}"
    rest=\${rest#*[$]}
    case $rest in
      '{'*) use=\${rest%%\\}*}; use=\${use#?}; rest=\${rest#*\\}} ;;
      *) use=\${rest%%[!0-9A-Z_a-z]*}; rest=\${rest#"$use"} ;;
    esac
    value=$({ tr '\\0' '\\n' </proc/$pid/environ; printf %s "$assigned"; } | sed -n "s/^\${use%%[!0-9A-Z_a-z]*}=//p" | tail -n 1)
    case $use in *[=-]*) value=\${value:-\${use#*[=-]}} ;; esac
    printf %s "$value"
  done
  printf %s "$rest"
)
scripts_in() (
  before=exec assigned=
  set -f
  printf '%s\\n' "$1" | tr -d "\\"'" | sed 's/[<>|]/ &/g; s, ~/, $HOME/,g' | tr -s ' ;&' '\\n' | while read -r word; do
    case $word in *[$]*) word=$(expanded "$word") ;; esac
    case $word in [A-Z_a-z]*=*) assigned="$assigned
$word" ;; esac
    [ -e "$word" ] && IFS= || IFS=' '
    for word in $word; do
      [ "$before" != cd ] || cd "$word"
      case $word in /*) ;; *) [ ! -f "$word" ] && word=$(command -v -- "$word" || printf %s "$word") || word=\${PWD%/}/\${word#./} ;; esac
      [ ! -f "$word" ] || case "$before $(head -c 4 "$word" | tr -d '\\0')" in
        *' '?ELF) ;;
        *' #!'* | *sh' '* | '. '* | 'source '* | 'exec '*) printf '%s\\n' "$word" ;;
      esac
      case "$before $word" in *.sh' '*) before=$word ;; *' -'[!-]* | *' pipefail') ;; *) before=$word ;; esac
    done
  done
)`;

/** A `#` begins no comment within a word or in quotes. */
const code = `([^#;"']|[^[:blank:]#;"']#+|\\\\.|"[^"]*"|'[^']*')`;
const openQuote = `("[^"]*|'[^']*)?`;
/** The flag, its variable or its key in YAML, switched on or set from a variable, outside a comment. */
const forcesCluster = `^(${code}(${code}|;)*)?${openQuote}(-force-new-cluster($|[^=])|(force-new-cluster|FORCE_NEW_CLUSTER)(=|.?: *).?([$]|([1tTyY]|[tT]rue|TRUE|[yY]es|YES|[oO]n|ON)($|[^[:alnum:]])))`;

const hasCondition =
  '^([^#]*[[:blank:];])?((if|case) |&&|[|][|])|[$][{][[:alnum:]_]+:?[+]|(cluster|CLUSTER)(=|.?: *).?[$]';

/**
 * Shell function that reads names of files, and prints the times of those that force a new cluster, also by their
 * `--config-file`. A script with a condition may have had the flag at its last start, so a `chmod` proves no edit. For any
 * other, the times of the arguments count, too: the files that may only now name it.
 */
export const forces = `configured_in() { grep -v '^[[:blank:]]*[#;]' "$1" | tr "\\"'" '  ' | sed -nE 's/.*(-config-file|ETCD_CONFIG_FILE)[= ]+(\\/[^ ;]+).*/\\2/p'; }
forces() {
  while read -r each; do
    grep -qE ${quoted(forcesCluster)} "$each" $(configured_in "$each") || continue
    if grep -qE ${quoted(hasCondition)} "$each"; then changed "$each" moves; else for one in "$each" "$@"; do changed "$one"; done; fi
  done | sed 's/^changed/forces/'
}`;

/** The latest of the times that these functions printed. */
export function changedAtMs(printed: string): number | undefined {
  const seconds = Math.max(0, ...(printed.match(/\d+/g) ?? []).map(Number));
  return seconds > 0 ? 1000 * seconds : undefined;
}
