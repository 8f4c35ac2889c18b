#!/bin/sh
# Starts the first container of a pod from its image, as containerd does for the kubelet, and lets it end at once. Exits 3 with the reason
# if that fails, or if the node lacks its resolv.conf or a plugin of the built-in pod network.
set -u
: "${cni?configuration of the built-in pod network}"
cd /etc/containerd || exit 0
setting() { cat config.toml conf.d/*.toml 2> /dev/null | sed -En "s/^ *($1) *= *[\"']([^\"']+).*/\2/p" | tail -n 1; }

first=$(printf '%s\n' "${cni%/*}"/* | grep -E '\.(conf|conflist|json)$' | LC_ALL=C sort | head -n 1)
[ ! -e "$cni" ] || for plugin in loopback $(grep -o '"type": *"[^"]*' "$first" | cut -d '"' -f 4); do
  [ ! -x "/opt/cni/bin/$plugin" ] || continue
  [ "$first" = "$cni" ] || printf '%s comes before the built-in pod network, and ' "$first" >&2
  echo "/opt/cni/bin/$plugin is missing, or cannot be run" >&2
  exit 3
done
names=$(sed -n 's/^resolvConf: *"*\([^"]*\).*/\1/p' /var/lib/kubelet/config.yaml 2> /dev/null)
[ ! -e /var/lib/kubelet/config.yaml ] || grep -q '^resolvConf:' /var/lib/kubelet/config.yaml || names=/etc/resolv.conf
[ -z "$names" ] || [ -e "$names" ] || { echo "$names is missing, from which pods get their name servers" >&2 && exit 3; }
image=$(setting 'sandbox|sandbox_image') snapshotter=$(setting snapshotter)
[ -n "$image" ] || exit 0
export CONTAINERD_NAMESPACE=k8s.io CONTAINERD_SNAPSHOTTER="${snapshotter:-overlayfs}"
start() { timeout 20 ctr run --rm --null-io --cgroup '' "$image" trivet-probe /pause -v 9<&-; }
# That of a probe that was killed.
remove() { for what in 'tasks rm -f' 'containers rm' 'snapshots rm'; do echo "$what" trivet-probe | timeout 5 xargs ctr; done > /dev/null 2>&1; }
exec 9< config.toml
flock -w 15 9 || exit 0
start 2> /dev/null && exit
remove
start && exit
code=$?
remove
# A host that is only busy is named by another check.
[ $code = 124 ] || exit 3
