#!/bin/sh
# Lets CoreDNS start in a cluster without name servers: it ends if it has none to forward to.
#   corefile check   exits 0 if this host has a name server, or CoreDNS forwards nothing
#   corefile         turns the forwarding in the Corefile into a comment
set -u
: "${resolv_conf:?shell command that prints the path of the resolv.conf of pods}"
k() { admin_kubectl -n kube-system "$@"; }

if grep -qs '^[[:space:]]*nameserver[[:space:]]' "$(sh -c "$resolv_conf")"; then exit 0; fi
corefile=$(k get configmap coredns --ignore-not-found -o 'jsonpath={.data.Corefile}') || exit 1
# With a block, the statement ends at its closing brace.
without=$(printf '%s\n' "$corefile" | awk '
  /^ *forward .*\/etc\/resolv\.conf/ { inside = /{ *$/; print "#" $0; next }
  inside { if (/}/) inside = 0; print "#" $0; next }
  { print }')
[ "$without" != "$corefile" ] || exit 0
[ "${1:-}" != check ] || exit 1
printf '%s\n' "$without" | k create configmap coredns --from-file=Corefile=/dev/stdin --dry-run=client -o yaml | k replace -f -
