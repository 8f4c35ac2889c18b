#!/bin/sh
# Runs its arguments in the network of a pod: the CNI plugin connects this program's own namespace (unshare --net), as it does for the
# kubelet. That needs no image, and no admission. Exits 3 if the plugin refuses.
set -u
: "${cni:?configuration of the built-in pod network}"

range=$(sed -n 's/.*"subnet": "\([0-9./]*\)".*/\1/p' "$cni")
[ -n "$range" ] || exit 1
mtu=$(sed -n 's/.*"mtu": \([0-9]*\).*/\1/p' "$cni")
plugin() {
  printf '{"cniVersion":"1.0.0","name":"trivet","type":"bridge","bridge":"cni0","isGateway":true,"mtu":%s,"ipam":{"type":"host-local","ranges":[[{"subnet":"%s"}]],"routes":[{"dst":"0.0.0.0/0"}]}}' "${mtu:-0}" "$range" |
    CNI_COMMAND=$1 CNI_CONTAINERID=trivet-probe CNI_NETNS=/proc/$$/ns/net CNI_IFNAME=eth0 CNI_PATH=/opt/cni/bin \
      nsenter --net=/proc/1/ns/net /opt/cni/bin/bridge >&2
}
exec 9< "$cni"
flock -w 15 9 || exit 1
trap 'plugin DEL' EXIT
trap 'exit 143' HUP INT TERM PIPE
# A probe that was killed has kept its address.
plugin ADD || { plugin DEL && plugin ADD; } || exit 3
"$@"
