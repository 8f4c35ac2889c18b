#!/bin/sh
# Lifts the fence of each node that has booted since, and is Ready. Before that boot, it may still have its volumes mounted.
set -u
label=trivet.dev/fenced

# Without kubectl, whose start is costly: usually no node is fenced.
api_curl "$(sed -n 's/^ *server: //p' /etc/kubernetes/admin.conf)/api/v1/nodes?labelSelector=$label&resourceVersion=0" | grep -qF "\"$label\"" || exit 0

row='{.metadata.name},{.metadata.labels.trivet\.dev/fenced},{.status.nodeInfo.bootID},{.status.conditions[?(@.type=="Ready")].status}'
admin_kubectl get nodes -l "$label" -o "jsonpath={range .items[*]}$row,{.metadata.resourceVersion},{range .spec.taints[*]}{.key} {end}{\"\\n\"}{end}" |
  while IFS=, read -r node fenced boot ready version taints; do
    if [ "$fenced" = "$boot" ] || [ "$ready" != True ]; then continue; fi
    # In one request, which fails if the node was fenced again meanwhile.
    patch='{"op":"replace","path":"/metadata/resourceVersion","value":"'$version'"},{"op":"remove","path":"/metadata/labels/trivet.dev~1fenced"}'
    index=0
    for key in $taints; do
      [ "$key" != node.kubernetes.io/out-of-service ] || { patch="$patch,{\"op\":\"remove\",\"path\":\"/spec/taints/$index\"}" && break; }
      index=$((index + 1))
    done
    admin_kubectl patch node "$node" --type=json -p "[$patch]" > /dev/null && echo "$node has booted, and is no longer fenced"
  done
