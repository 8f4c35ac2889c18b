#!/bin/sh
# delete-node.sh delete: deletes a node. delete-node.sh check: exits 0 if it is gone.
# For a host that cannot be reached, a record by its machine id comes first: fence.sh on that host finds it at the next boot. If somebody has
# deleted the node before, nobody knows its machine id.
set -u
: "${node:?}" "${server:?an apiserver that stays}" "${record?name of the record without the machine id; empty: none}"

api() { admin_kubectl --server="$server" "$@"; }

if [ "${1:-}" = check ]; then
  found=$(api get node "$node" --ignore-not-found -o name) && [ -z "$found" ] || exit 1
  [ -z "$record" ] || api -n kube-system get configmaps -o name | grep -q "^configmap/$record"
  exit
fi
machine=$(api get node "$node" --ignore-not-found -o 'jsonpath={.status.nodeInfo.machineID}') || exit 1
if [ -n "$record" ]; then
  record=$record${machine:-unknown}
  api -n kube-system get configmap "$record" > /dev/null 2>&1 ||
    api -n kube-system create configmap "$record" --from-literal=host="$node" || exit 1
fi
api delete node "$node" --ignore-not-found
