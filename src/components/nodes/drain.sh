#!/bin/sh
# drain.sh evict: evicts the pods of a node that leaves the cluster. drain.sh check: exits 0 if there is none left to evict.
set -u
: "${node:?}" "${server:?an apiserver that stays}" "${seconds:?for all evictions}"

api() { admin_kubectl --server="$server" "$@"; }
drain() { api drain "$node" --ignore-daemonsets --delete-emptydir-data --force --timeout="${seconds}s" "$@"; }

# Only a running kubelet confirms that a pod has ended. Without one, the pods are deleted together with the node.
ready=$(api get node "$node" --ignore-not-found -o 'jsonpath={.status.conditions[?(@.type=="Ready")].status}') || exit 1
[ "$ready" = True ] || exit 0

if [ "${1:-}" != check ]; then
  drain
  exit
fi
[ "$(api get node "$node" -o 'jsonpath={.spec.unschedulable}')" = true ] || exit 1
pods=$(drain --dry-run=client 2> /dev/null) || exit 1
case $pods in *'evicting pod '*) exit 1 ;; esac
