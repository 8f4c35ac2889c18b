#!/bin/sh
# Makes hostPorts follow the host's firewall, whose input rules never see a packet that is forwarded to a pod.
#   port-gate closed PORT…    prints those that the firewall refuses to a stranger, and changes nothing
#   port-gate keep PORT…      gates those
# At a gated port, a client's first packet is not forwarded, and so meets the firewall. If that admits it, the gate remembers the client, whose
# second attempt reaches the pod. See docs/decisions/0041-firewalls-of-the-hosts.md.
set -u
: "${address:?of this host}" "${pods:?range of the pods}"
verb=$1
shift
# Reserved as a dummy by RFC 7600. NetworkManager leaves veth* alone.
stranger=192.0.0.8 device=vethtrivet mac=02:00:c0:00:00:08

# The first translation of a connection is final, also one that changes nothing.
untranslated='dnat to ip daddr'
before_pods='type nat hook prerouting priority dstnat - 10;'
after_firewalls='type filter hook input priority 1000;'

# shellcheck disable=SC2016 # for the inner shells
knock='ip link add eth0 type veth peer name "$device" address "$mac" netns 1 && ip address add "$stranger" dev eth0 && ip link set eth0 up &&
ip route add "$address" dev eth0 && ip neighbour add "$address" lladdr "$mac" dev eth0 || exit
host() { nsenter --net=/proc/1/ns/net "$@"; }
host ip link set "$device" up && host ip route replace "$stranger" dev "$device" &&
  for port do curl -s --noproxy "*" --connect-timeout 0.1 "http://$address:$port"; done
ip link delete eth0'

has() { nft get element ip trivet-probe "$1" "{ $2 }" > /dev/null 2>&1; }

# Fails if a probe has not arrived.
closed() {
  nft -f - << END || return
table ip trivet-probe
delete table ip trivet-probe
table ip trivet-probe {
  set arrived { type inet_service; flags dynamic; }
  set passed { type inet_service; flags dynamic; }
  chain arrive { $before_pods iifname $device add @arrived { tcp dport } $untranslated; }
  chain pass { type filter hook input priority 999; iifname $device add @passed { tcp dport } drop; }
}
END
  address=$address stranger=$stranger device=$device mac=$mac unshare --net sh -c "$knock" knock "$@" > /dev/null
  lost=0
  for port do
    # A program of the host that listens there is behind the firewall anyway.
    if grep -qsE "^ *[0-9]+: [0-9A-F]+:$(printf %04X "$port") [0-9A-F:]+ 0A " /proc/net/tcp /proc/net/tcp6; then continue; fi
    if ! has arrived "$port"; then lost=1; elif ! has passed "$port"; then echo "$port"; fi
  done
  nft delete table ip trivet-probe
  return $lost
}

exec 9< /etc/trivet && flock -w 10 9 || exit 1
[ "$verb" = keep ] || { closed "$@"; exit; }
if ! found=$(closed "$@"); then
  # In doubt, the gate stays as it is. A new one is closed: that only delays clients.
  nft list table ip trivet-ports > /dev/null 2>&1 && exit 0
  found=$*
fi
unknown="ip saddr != $pods iifname != { lo, $device } tcp dport @closed ip saddr . tcp dport != @admitted"
nft -f - << END
table ip trivet-ports {
  set closed { type inet_service; }
  set admitted { type ipv4_addr . inet_service; flags dynamic, timeout; timeout 5m; size 65535; }
  chain hold { $before_pods }
  chain admit { $after_firewalls }
}
flush table ip trivet-ports
flush set ip trivet-ports closed
$(for port in $found; do echo "add element ip trivet-ports closed { $port }"; done)
add rule ip trivet-ports hold $unknown fib daddr type local $untranslated
add rule ip trivet-ports admit ct state new $unknown add @admitted { ip saddr . tcp dport } drop
END
