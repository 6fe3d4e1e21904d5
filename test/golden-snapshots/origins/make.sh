#!/bin/bash
# Makes snapshots of single nodes with the same ids, with the etcd and etcdctl in PATH.
set -euo pipefail
cd "$(dirname "$0")"
peer=http://127.0.0.1:24002
start() {
  data=$(mktemp -d)
  export ETCDCTL_ENDPOINTS=http://127.0.0.1:$1
  etcd --data-dir="$data" --listen-{peer-urls=$peer,client-urls=$ETCDCTL_ENDPOINTS} \
    --advertise-client-urls="$ETCDCTL_ENDPOINTS" --initial-{advertise-peer-urls=,cluster=default=}$peer &
  until etcdctl endpoint health; do sleep 0.2; done
}
stop() { kill $! && { wait $! || true; } && rm -r "$data"; }
save() { etcdctl snapshot save "$1.db" && gzip -9nf "$1.db"; }
# Enough for a tree of several pages.
fill() { for key in $(seq 120); do printf 'put k%s %0100d\n' "$key" "$1"; done |
  { echo; cat; printf '\n\n'; } | etcdctl txn; }

start 24001
etcdctl put leased 1 --lease="$(etcdctl lease grant 3600 | cut -d' ' -f2)" && save leased
etcdctl del leased && fill 1 && save first
etcdctl put later 1 && save later
fill 2 && etcdctl compact 6 --physical && save rewritten
etcdctl del '' --prefix && etcdctl put new 1 && etcdctl compact 8 --physical && save replaced
stop
for node in other-data:24001:3 other-address:24011:1; do
  IFS=: read -r name port value <<<"$node"
  start "$port"
  etcdctl put leased 1 && etcdctl del leased && fill "$value" && save "$name"
  stop
done
