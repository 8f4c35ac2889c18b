#!/bin/sh
# pod-routes up: sets the routes and the tunnel of $routes, removes earlier ones that are not in it, masquerades what leaves the pod network, and accepts
#   pods in the chains of firewalls that drop by default.
# pod-routes check: exits 1 if such a chain does not accept them.
# pod-routes down: removes all of it.
# uses: pod-network/tunnel.sh
set -eu
: "${routes:?file with the pod ranges}" "${protocol:?number that marks the routes of trivet}"

# Prints the chains of others that drop by default: HOOK FAMILY TABLE CHAIN. Docker and ufw do so by their policy, the images of Oracle and the
# iptables service of Red Hat by a rule without a condition. A rule in a table of trivet's own would not help: a packet must pass all chains.
# Only firewalld may change its table: preflight asks for a rule there.
closed_chains() {
  printf '%s\n' "$chains" | awk '
    /^table/ { table = $2 " " $3 }
    $1 == "chain" { chain = $2 }
    table ~ /^(ip|inet) / && table !~ / (trivet|kube-proxy|firewalld)/ && /hook (input|forward) / {
      print /policy drop/ ? "drop" : "accept", /hook input/ ? "input" : "forward", table, chain
    }' | while read -r policy hook family table chain; do
    if [ "$policy" = drop ] || drops_the_rest "$family" "$table" "$chain"; then echo "$hook $family $table $chain"; fi
  done
}
# A crash does not mean that there are none.
read_chains() { chains=$(nft list chains) || [ $? -lt 128 ]; }
drops_the_rest() {
  nft list chain "$@" 2> /dev/null |
    grep -qE '^[[:space:]]*(counter packets [0-9]+ bytes [0-9]+ |log |prefix "[^"]*" )*(drop|reject|xt target "?REJECT)'
}
rules_in() { nft -a list chain "$@" | sed -n 's/.* comment "trivet-pods" # handle \([0-9]*\)$/\1/p'; }
# kube-router rewrites the table ip filter with iptables, whose comments nft may not show.
rewritten() { for program in iptables-nft iptables; do ! command -v $program > /dev/null || { $program -w "$@" 2> /dev/null; return; }; done; }
accepts_pods() { [ -n "$(rules_in "$@")" ] || { [ "$1 $2" = 'ip filter' ] && rewritten -S "$3" | grep -q trivet-pods; }; }
# iptables has had tables that nft does not show.
legacy() { grep -qs '^filter$' /proc/net/ip_tables_names && iptables-legacy -w "$@" 2> /dev/null; }
# legacy_blocks CHAIN: succeeds if it drops by default, and does not accept pods yet.
legacy_blocks() { legacy -S "$1" | grep -qE "^-P $1 DROP|^-A $1 -j (DROP|REJECT)" && ! legacy -S "$1" | grep -q trivet-pods; }

case ${1:-} in
  down)
    ip route flush proto "$protocol"
    tunnel_down
    nft delete table ip trivet-pods 2> /dev/null || true
    nft list chains | awk '/^table/ { table = $2 " " $3 } $1 == "chain" { print table, $2 }' | while read -r family table chain; do
      for handle in $(rules_in "$family" "$table" "$chain"); do nft delete rule "$family" "$table" "$chain" handle "$handle"; done
    done
    for backend in rewritten legacy; do
      $backend -S | sed -n 's/^-A \(.* --comment trivet-pods .*\)/\1/p' | while read -r rule; do
        # shellcheck disable=SC2086 # The words of a rule.
        $backend -D $rule
      done
    done
    exit 0
    ;;
  check)
    if legacy_blocks INPUT || legacy_blocks FORWARD; then exit 1; fi
    read_chains
    closed_chains | while read -r _ family table chain; do accepts_pods "$family" "$table" "$chain" || exit 1; done
    exit
    ;;
  *) ;;
esac

wanted=''
services=''
neighbour=''
local_address=''
while read -r kind cidr _ via; do
  case $kind in
    cluster) cluster=$cidr ;;
    self) self=$cidr ;;
    services) services=$cidr ;;
    tunnel) local_address=$cidr mtu=$via ;;
    peer) neighbour=$via wanted="$wanted $cidr " ;;
    route)
      neighbour=$via
      ip route replace "$cidr" via "$via" proto "$protocol"
      wanted="$wanted $cidr "
      ;;
    *) ;;
  esac
done < "$routes"
# Without any route to them, the kernel refuses the host's connections to Services before the rules of kube-proxy apply.
if [ -n "$services" ] && [ -n "$neighbour" ] && [ -z "$(ip -4 route show default)" ]; then
  # ADDRESS dev eth0 src ADDRESS uid 0
  here=$(ip -o route get "$neighbour" | sed -n 's/.* \(dev [^ ]*\) .*\(src [^ ]*\).*/\1 \2/p')
  if [ -n "$here" ]; then
    # shellcheck disable=SC2086 # Four words.
    ip route replace "$services" $here proto "$protocol"
    wanted="$wanted $services "
  fi
fi
ip -o route show proto "$protocol" | while read -r cidr _; do
  case $wanted in *" $cidr "*) ;; *) ip route del "$cidr" proto "$protocol" ;; esac
done

# Pods keep their address towards pods, and take the host's towards everything else.
nft -f - << END
table ip trivet-pods
delete table ip trivet-pods
table ip trivet-pods {
  chain postrouting {
    type nat hook postrouting priority srcnat; policy accept;
    ip saddr ${self:?} ip daddr != ${cluster:?} masquerade
  }
$([ -z "$local_address" ] || tunnel_chains)
}
END
if [ -n "$local_address" ]; then tunnel_up "$local_address" "$mtu"; else tunnel_down; fi

accept() { nft insert rule "$@" accept comment '"trivet-pods"'; }
read_chains
closed_chains | while read -r hook family table chain; do
  ! accepts_pods "$family" "$table" "$chain" || continue
  accept "$family" "$table" "$chain" ip saddr "$cluster"
  if [ "$hook" = forward ]; then accept "$family" "$table" "$chain" ip daddr "$cluster"; fi
done
if legacy_blocks INPUT; then legacy -I INPUT -s "$cluster" -m comment --comment trivet-pods -j ACCEPT; fi
if legacy_blocks FORWARD; then
  for side in -s -d; do legacy -I FORWARD "$side" "$cluster" -m comment --comment trivet-pods -j ACCEPT; done
fi
