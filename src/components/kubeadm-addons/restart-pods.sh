#!/bin/sh
# Waits for the pods of a changed addon, and then removes the marker of its restart. With "check": exits 0 if it has no marker.
# Standard input: nothing, or two patches that restore the former settings, for the addon's ConfigMap and for the addon.
# uses: kubeadm-addons/rollout.sh
set -u
: "${target:?}" "${marker:?key of an annotation}"

if [ "${1:-}" = check ]; then
  annotations=$(k get "$target" -o 'jsonpath={.metadata.annotations}') || exit 1
  case $annotations in *"\"$marker\":"*) exit 1 ;; *) exit 0 ;; esac
fi
read -r settings
read -r version
unmark() { retry 30 2 k annotate "$target" "$marker-"; }
restore() { printf %s "$settings" | k patch configmap "${target#*/}" --type merge --patch-file /dev/stdin && k patch "$target" -p "$version"; }

if roll_out; then
  unmark
  exit
fi
[ -n "$version" ] || exit 1
# Their logs end with them.
broken=$(k get pods -l "k8s-app=${target#*/}" --no-headers | awk '$3 ~ /Error|CrashLoop/ { print $1; exit }')
log=$([ -z "$broken" ] || k logs "$broken" --tail 3)
retry 30 2 restore && roll_out && unmark && echo "$target runs with its former settings again"
printf '%s\n' "$log"
exit 1
