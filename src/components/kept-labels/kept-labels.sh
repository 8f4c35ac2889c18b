#!/bin/sh
# kept-labels.sh keep: stores the ConfigMap on standard input, which holds a node. kept-labels.sh restore: creates that node, gives it the
# status on standard input, and deletes the ConfigMap. is-keep and is-restore exit 0 if that is done.
set -u
: "${node:?}" "${server:?an apiserver that stays}" "${digest:?of the ConfigMap}"

api() { admin_kubectl --server="$server" -n kube-system "$@"; }
record="configmap/trivet-node-$node"

case $1 in
  keep) api apply --server-side --force-conflicts --field-manager=trivet -f - && api annotate --overwrite "$record" "trivet.dev/sha256=$digest" ;;
  is-keep) [ "$(api get "$record" -o 'jsonpath={.metadata.annotations.trivet\.dev/sha256}')" = "$digest" ] ;;
  restore)
    status=$(cat)
    found=$(api get node "$node" --ignore-not-found -o name) || exit 1
    if [ -z "$found" ]; then
      kept=$(api get "$record" -o 'jsonpath={.data.node}') && printf '%s\n' "$kept" | api create -f - || exit 1
    fi
    room=$(api get node "$node" -o 'jsonpath={.status.allocatable}') || exit 1
    [ -n "$room" ] || api patch node "$node" --subresource=status --type=merge -p "$status" || exit 1
    api delete "$record"
    ;;
  is-restore) found=$(api get "$record" --ignore-not-found -o name) && [ -z "$found" ] ;;
esac
