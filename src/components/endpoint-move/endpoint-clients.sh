#!/bin/sh
# Prints the connections to an endpoint that this host knows, and those of the last seconds, and fails if there are any.
#   --count         counts new connections from now on: most clients do not stay connected, such as one that checks something every minute
#   --counts        exits 0 if they are counted
#   --close UNIT…   closes the connections, and stops the units that would accept new ones
# uses: nft-key.sh
set -u
: "${address:?}" "${ports:?}" "${table:?in nftables, family inet}" "${quiet:?seconds without a new connection}"
chain="to-$address-$(echo "$ports" | tr ' ' -)-${quiet}s"
# An adopted host may lack nft: there, only connections that are open or were closed a moment ago are known.
counts() { ! command -v nft > /dev/null || nft list chain inet "$table" "$chain" > /dev/null 2>&1; }
case ${1-} in
  --counts) counts; exit ;;
  --count)
    counts && exit
    rule="ip daddr $address tcp dport { $(echo "$ports" | sed 's/ /, /g') } tcp flags & (syn | ack) == syn update @recent { ip saddr } update @today { ip saddr }"
    # Priority: before any address is translated. 0.0.0.0 stands for the time before now, and leaves the set after it like a client.
    exec nft -f - << END
table inet $table
delete table inet $table
table inet $table {
  set recent { $(nft_key 'ip saddr' ipv4_addr); flags dynamic,timeout; timeout ${quiet}s; elements = { 0.0.0.0 } }
  set today { $(nft_key 'ip saddr' ipv4_addr); flags dynamic,timeout; timeout 24h; }
  chain $chain {
    type filter hook prerouting priority -300; policy accept;
    $rule
  }
  chain from-here {
    type filter hook output priority -300; policy accept;
    $rule
  }
}
END
    ;;
esac
connections() {
  for port in $ports; do
    ss "$@" state established "( dst $address and dport = :$port ) or ( src $address and sport = :$port )"
  done
}
if [ "${1-}" = --close ]; then
  shift
  # First: without the address, clients would not be told.
  connections -K > /dev/null
  systemctl stop "$@"
  exit
fi
# A virtual IP that has moved leaves unused connections behind: their server only notices after a quarter of an hour.
lost() {
  case $1 in *"$address]":* | "$address":*) ! ip -o address show to "$address" | grep -q . ;; *) return 1 ;; esac
}
clients=$(
  # Six retransmissions take more than 10 s: the peer is gone, or the endpoint has failed. The kernel tries for a quarter of an hour.
  connections -Htnpo | sed -E '/timer:\(on,[^,]*,([6-9]|[0-9]{2})\)/d; s/ *timer:.*//' | while read -r _ _ local peer process; do
    lost "$local" || echo "$local $peer ${process#users:}"
  done
  # Connections of pods, and through the kernel's balancer. Entries that were silent for two minutes are of clients that are gone.
  limit=$(cat /proc/sys/net/netfilter/nf_conntrack_tcp_timeout_established 2> /dev/null)
  for port in $ports; do conntrack -L -p tcp -d "$address" --dport "$port" 2> /dev/null; done |
    while read -r _ _ left state source _; do
      [ "$state" = ESTABLISHED ] && [ "$left" -gt $((${limit:-432000} - 120)) ] && echo "${source#src=}"
    done
)
if [ -n "$clients" ]; then
  printf '%s\n' "$clients" | head -n 5
  exit 1
fi
command -v nft > /dev/null || exit 0
recent=$(nft list set inet "$table" recent 2> /dev/null) || {
  echo 'new connections are not counted any more: run the same command again'
  exit 1
}
recent=$(printf '%s\n' "$recent" | grep -o '[0-9.]* expires' | cut -d ' ' -f 1)
[ -z "$recent" ] && exit
for client in $recent; do
  [ "$client" = 0.0.0.0 ] || echo "$client has connected within the last $quiet s"
done | head -n 5
exit 1
