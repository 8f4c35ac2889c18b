#!/bin/sh
# Functions for the VXLAN tunnel. Its end on a node has the first address of the node's pod range, and a MAC address made of that one,
# so nodes need to learn nothing from each other.
: "${routes:?}" "${protocol:?}" "${device:?name of the tunnel}" "${port:?its UDP port}"

# for_lines KIND TEXT: prints TEXT for each such line of $routes, with the values of RANGE, END, MAC and HOST.
for_lines() {
  awk -v kind="$1" -v text="$2" '$1 == kind {
    split($2, byte, "[./]"); line = text
    gsub(/RANGE/, $2, line); gsub(/HOST/, $4, line); gsub(/END/, byte[1] "." byte[2] "." byte[3] "." byte[4], line)
    gsub(/MAC/, sprintf("0e:74:%02x:%02x:%02x:%02x", byte[1], byte[2], byte[3], byte[4]), line)
    print line
  }' "$routes"
}

tunnel_down() { ip link delete "$device" 2> /dev/null || true; }

# tunnel_up ADDRESS MTU: keeps a tunnel that fits, so that a reload loses no packet.
tunnel_up() {
  mac=$(for_lines self MAC)
  if ! ip -d -o link show "$device" 2> /dev/null | grep -q "link/ether $mac .* local $1 .*dstport $port "; then
    tunnel_down
    ip link add "$device" address "$mac" type vxlan id "$protocol" local "$1" dstport "$port" nolearning noudpcsum
  fi
  ip link set "$device" mtu "$2" up
  ip address replace "$(for_lines self END)/32" dev "$device"
  for_lines peer "fdb replace MAC dev $device dst HOST self permanent" | bridge -batch -
  for_lines peer "neighbour replace END lladdr MAC dev $device nud permanent\nroute replace RANGE via END dev $device onlink proto $protocol" |
    ip -batch -
  known=$(for_lines peer MAC)
  ip -4 neighbour show dev "$device" nud permanent | while read -r end _ mac _; do
    case $known in *"$mac"*) continue ;; esac
    bridge fdb delete "$mac" dev "$device" self || true
    ip neighbour delete "$end" dev "$device"
  done
}

# Prints chains for nft. VXLAN has no authentication; its network id is in bytes 12 to 14 of the datagram. Pods of a node that had no
# tunnel at first have a larger MTU.
tunnel_chains() {
  cat << END
  chain input {
    type filter hook input priority -10; policy accept;
    udp dport $port @th,96,24 $protocol ip saddr != { $(for_lines peer HOST,) } drop
  }
  chain forward {
    type filter hook forward priority -10; policy accept;
    oifname "$device" tcp flags & syn == syn tcp option maxseg size set rt mtu
  }
END
}
