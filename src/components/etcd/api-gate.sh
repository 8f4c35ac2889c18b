#!/bin/sh
# Closes the apiserver on this host to clients while it has no etcd and another control-plane node has.
# The reasons and measurements are in docs/decisions/0017-a-gate-before-an-apiserver-without-etcd.md.
# uses: nft-key.sh ask-while.sh
set -u
: "${address:?}" "${port:?}" "${peers:?the other control-plane nodes}" "${table:?in nftables, family inet}"
clock=${clock:-/proc/uptime}
# systemd may set a proxy for all services.
export no_proxy='*'

# Sets $now to hundredths of a second since boot.
tick() { read -r now _ < "$clock"; now=${now%.*}${now#*.}; }

# ready HOST SECONDS: prints the apiserver's list of checks, then "STATUS EXIT". curl exits with 7 where nothing listens.
# An apiserver gives each of its two etcd checks 2 s; one of them is enough.
ready() {
  curl -s --max-time "$2" --cacert /etc/kubernetes/pki/ca.crt --connect-to "kubernetes:$port:$1:$port" -w '\n%{http_code} %{exitcode}' \
    "https://kubernetes:$port/readyz?exclude=etcd-readiness" 2> /dev/null
}

# Notes the time of a good answer. At the first other one, prints that time.
all_well() {
  tick
  case ${2:-000} in
    000 | 5??) ;;
    *) seen=$now && return ;;
  esac
  printf '%s\n' "$seen"
  return 1
}

# Sets $healthy to a peer that serves and has etcd.
check_peers() {
  for healthy in $peers; do
    case $(ready "$healthy" 1) in *2??\ 0 | *401\ 0) return ;; esac
  done
  healthy=''
}

shut() {
  # On a busy host, nft would delay the next look at a starting apiserver.
  [ -z "$awaited" ] || [ $((now - renewed)) -ge 150 ] || return
  # Adding an element again does not extend its timeout, so it is replaced.
  nft -f - << END || return
add element inet $table shut { $port }
delete element inet $table shut { $port }
add element inet $table shut { $port timeout 8s }
END
  renewed=$now
  [ -z "$closed" ] || return
  closed=yes
  closed_at=$now
  had_etcd=$seen
  echo "shut: $1"
  ss -K state established "( sport = :$port )" > /dev/null 2>&1
}

open() {
  [ -n "$closed" ] || return
  closed=''
  nft flush set inet "$table" shut
  opened_at=$now
  # So short a time was not worth it, except at boot and for an apiserver that was not running.
  if [ -n "$had_etcd" ] && [ -n "$reported" ] && [ $((now - closed_at)) -lt 1500 ] && [ $delay -lt 4800 ]; then
    delay=$((delay * 2))
  fi
  echo "open: $1; the next time it shuts after $((delay / 100)) s without etcd"
}

nft -f - << END || exit 1
table inet $table
delete table inet $table
table inet $table {
  set shut { $(nft_key 'tcp dport' inet_service); flags timeout; }
  chain in { type filter hook input priority -10; policy accept; iif != lo tcp dport @shut reject with tcp reset; }
  # For a balancer on this host. Connections of root pass: the kubelet and the controllers know no other apiserver.
  chain out { type filter hook output priority -10; policy accept; oif lo meta skuid != 0 tcp dport @shut reject with tcp reset; }
}
END
closed=''
opened_at=''
delay=600 # hundredths of a second since it last had etcd, before it shuts: a pause of 5 s begins up to 1 s later
seen=''      # when the apiserver last had etcd
reported=''  # the apiserver itself has reported since then that etcd is missing
starting=yes # nothing has listened since it was last open
awaited=''   # it has just begun to listen, and is ready within seconds
lasting=     # a request for ask_while
# Apiservers end HTTP/2 connections of anonymous clients after each request.
if can_ask_while; then
  lasting=$(request here 3 "https://kubernetes:$port/readyz?exclude=etcd-readiness" --http1.1 "--connect-to kubernetes:$port:$address:$port" \
    '--cacert /etc/kubernetes/pki/ca.crt')
fi
# On a new host, no request can succeed yet.
until test -e /etc/kubernetes/pki/ca.crt; do sleep 1; done
tick
peers_checked=$now
with=0
without=0
forbidden=0
while :; do
  # Peers first, this host last. When all lose etcd and get it back together, the last check finds it here, and no gate shuts.
  if [ -z "$awaited" ] || [ $((now - peers_checked)) -ge 200 ]; then
    healthy=''
    if [ -n "$closed" ] || [ $without -gt 0 ]; then check_peers; fi
    peers_checked=$now
  fi
  awaited=''
  if [ -n "$lasting" ] && [ -z "$closed" ] && [ $with -ge 2 ]; then seen=$(ask_while all_well 1/s "$lasting"); fi
  checks=$(ready "$address" 3)
  tick
  # A starting apiserver forbids everything until it has read the roles. After 25 such answers, it is taken to forbid anonymous clients.
  case $closed,$starting,$checks in
    yes,yes,*403\ 0) forbidden=$((forbidden + 1)) && [ $forbidden -le 25 ] && checks='' ;;
    *) forbidden=0 ;;
  esac
  case $checks in
    *'[-]etcd'*) with=0 without=$((without + 1)) reported=yes ;;
    *000\ 7) with=0 without=$((without + 1)) starting=yes ;;
    # Slow, or not ready for another reason. Until etcd was seen once, the apiserver is still starting.
    '' | *000\ * | *5??\ 0)
      with=0
      [ -n "$seen" ] || without=$((without + 1))
      if [ -n "$closed" ] && [ -n "$starting" ]; then
        awaited=yes
        # It has etcd and knows who may do what. Once it has compared the default roles too, which takes about a second, it adds itself to
        # the Service kubernetes: pods would come while the gate is still shut.
        case $checks in *'[+]informer-sync ok'*) with=2 without=0 seen=$now ;; esac
      fi
      ;;
    # Any other answer: not every cluster shows anonymous clients the state of etcd.
    *)
      with=$((with + 1)) without=0 seen=$now
      case $starting$checks in yes*2??\ 0) with=2 ;; esac
      ;;
  esac
  # An apiserver that does not run has no connections to lose.
  if [ -n "$reported" ]; then limit=$delay; else limit=400; fi
  if [ $with -ge 2 ]; then
    [ -z "$starting" ] || reported=''
    open "the apiserver on $address has etcd"
    reported='' starting='' awaited=''
    if [ -n "$opened_at" ] && [ $((now - opened_at)) -ge 60000 ]; then opened_at='' delay=600; fi
  elif [ $with -eq 1 ]; then
    [ -z "$closed" ] || shut again
  elif [ -n "$closed" ] || { [ $without -ge 2 ] && { [ -z "$seen" ] || [ $((now - seen)) -ge $limit ]; }; }; then
    if [ -n "$healthy" ]; then shut "the apiserver on $address has no etcd, and $healthy has"; else open "no other control-plane node has etcd"; fi
  fi
  if [ -n "$awaited" ]; then sleep 0.2; elif [ $without -gt 0 ]; then sleep 0.5; else sleep 1; fi
done
