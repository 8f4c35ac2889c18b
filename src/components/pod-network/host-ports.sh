#!/bin/sh
# Writes the rules for the hostPorts of pods again. The CNI plugin writes them only when a pod starts, and a reload of a firewall deletes them.
#   host-ports check      exits 1 if a pod lacks its rules
#   host-ports restore
set -u
results=${results:-/var/lib/cni/results}
devices=${devices:-/sys/class/net}
portmap=${portmap:-/opt/cni/bin/portmap}

# containerd keeps each call of the plugins in a file, which outlasts its pod after a power cut.
is_running() { [ -e "$devices/$(sed -n 's/.*"name":"\(veth[0-9a-f]*\)".*/\1/p' "$1")/ifindex" ]; }

# plugin COMMAND FILE ID. The plugin ignores keys that it does not know.
plugin() {
  sed 's/^{/{"cniVersion":"1.0.0","name":"trivet","type":"portmap",/; s/"capabilityArgs":/"runtimeConfig":/g; s/"result":/"prevResult":/g' "$2" |
    CNI_COMMAND=$1 CNI_CONTAINERID=$3 CNI_NETNS=/dev/null CNI_IFNAME=eth0 CNI_PATH=${portmap%/*} "$portmap" > /dev/null
}

files=$(grep -ls '"HostPort":[1-9]' "$results"/trivet-*-eth0) || exit 0
# The plugin uses iptables if the host has it. Each rule has the id of its pod in a comment.
rules=$(iptables -w -t nat -S 2> /dev/null)
case $rules in *'-A PREROUTING '*CNI-HOSTPORT-DNAT*) ;; *) rules='' ;; esac
rules=$rules$(nft list table ip cni_hostport 2> /dev/null)
failed=0
for file in $files; do
  id=${file##*/trivet-}
  id=${id%-eth0}
  case $rules in *"$id"*) continue ;; esac
  is_running "$file" || continue
  [ "$1" = restore ] || exit 1
  # The rules of a pod that is just ending would stay, and take the port from its successor.
  sleep 1
  is_running "$file" || continue
  plugin ADD "$file" "$id" || failed=1
done
exit $failed
