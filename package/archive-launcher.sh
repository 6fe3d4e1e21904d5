#!/usr/bin/env bash
# The command `drill` of a release archive: runs drill with the Node.js beside it. Link this file, do not copy it.
set -euo pipefail

root=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
node=$root/node/bin/node

if [[ ! -e $node ]]; then
  printf 'drill: %s is missing. Keep the unpacked folder together, and link its `drill` instead of copying it.\n' "$node" >&2
  exit 3
fi
# Otherwise the wrong archive would end with 1 or 126, and drill's exit code 1 is a verdict about a cluster.
if ! "$node" --version >/dev/null; then
  printf 'drill: The Node.js of this archive does not run here. It needs the archive for %s, glibc and libstdc++: see %s.\n' \
    "$(uname -m)" "$root/docs/install.md" >&2
  exit 3
fi

# What a printed command begins with, so that it can be pasted here.
DRILL_COMMAND=$(printf %q "$0")
[[ $0 == */* || ! -e $0 ]] || DRILL_COMMAND=./$DRILL_COMMAND
[[ $(command -v "${0##*/}") != "$0" ]] || DRILL_COMMAND=$(printf %q "${0##*/}")
export DRILL_COMMAND
exec "$node" "$root/dist/cli/main.js" "$@"
