#!/bin/sh
# delete-node.sh delete: deletes a node. delete-node.sh delete-dead: frees its pods and volumes first. delete-node.sh check: exits 0 if it is gone.
# For a host that cannot be reached, a record by its machine id comes first: fence.sh on that host finds it at the next boot. If somebody has
# deleted the node before, nobody knows its machine id.
# uses: deadline.sh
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

taint=node.kubernetes.io/out-of-service
read_node() { state=$(api get node "$node" -o 'jsonpath={.status.conditions[?(@.type=="Ready")].status},{.status.volumesAttached[*].name}'); }
# Kubernetes would take up to a minute for them.
free_pods() { api delete pods -A --field-selector "spec.nodeName=$node" --force --grace-period=0 --wait=false; }
is_free() { read_node && [ -z "${state#*,}" ]; }
# Unknown: the cluster has no sign of its kubelet either. With the taint, Kubernetes deletes the pods and detaches their volumes at once; it
# acts only while the node exists. Nothing here fails the removal: without it, the volumes are free after six minutes.
if [ "$1" = delete-dead ] && [ -n "$machine" ] && read_node && [ "${state%%,*}" = Unknown ] &&
  api taint node "$node" "$taint=nodeshutdown:NoExecute" --overwrite; then
  free_pods
  retry 120 2 is_free || echo "still attached: ${state#*,}"
  api delete node "$node" --ignore-not-found --timeout=60s && exit
  # The node stays, and must not have the taint if its host returns.
  api taint node "$node" "$taint-"
  exit 1
fi
[ "$1" != delete-dead ] || free_pods
api delete node "$node" --ignore-not-found --timeout=60s
