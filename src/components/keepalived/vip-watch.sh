#!/bin/sh
# Decides whether this host may hold the VIP, and writes the decision to the file that keepalived tracks:
#   0     eligible
#   -253  last resort: any other eligible host takes precedence
#   -254  not eligible: keepalived releases the VIP at once
# The reasons and measurements are in docs/decisions/0005-watcher-and-track-file.md.
# uses: ask-while.sh
set -u
: "${what:?apiserver or balancer}" "${address:?}" "${port:?}" "${track_file:?}" "${vip:?}" "${pod_subnet:?}" "${gate_table:?}"
: "${peers?hosts that may hold the VIP too}" "${socket?unix socket of the balancer here, or empty}" "${control_plane?yes or empty}"
clock=${clock:-/proc/uptime}
# systemd may set a proxy for all services.
export no_proxy='*'

# Excludes etcd: during an election every apiserver would fail at the same moment.
ready='readyz?exclude=etcd&exclude=etcd-readiness'
if [ -n "$control_plane" ]; then trust='--cacert /etc/kubernetes/pki/ca.crt'; else trust=-k; fi
# Only a control-plane node that checks an apiserver can find out whether it has etcd.
etcd=
if [ -n "$control_plane" ] && [ -z "$socket" ]; then etcd=yes; fi

# Sets $now to hundredths of a second since boot.
tick() { read -r now _ < "$clock"; now=${now%.*}${now#*.}; }

# 401: a cluster without anonymous access serves too. Not 403: a starting apiserver answers so until it has read the roles.
serves() { case $1 in 2?? | 401) return 0 ;; *) return 1 ;; esac; }
# A kubelet answers 401 or 403 to anonymous clients.
lives() { case $1 in 2?? | 401 | 403) return 0 ;; *) return 1 ;; esac; }

# Prints the status codes of the endpoint and the kubelet on this host. One curl: starting it is most of the cost.
check_here() {
  if [ -n "$socket" ]; then
    set -- --unix-socket "$socket" http://balancer/
  else
    # shellcheck disable=SC2086 # $trust is an option and its value
    set -- $trust --connect-to "kubernetes:$port:$address:$port" "https://kubernetes:$port/$ready"
  fi
  [ -z "$control_plane" ] || set -- "$@" --next -s -o /dev/null --max-time 1 -w '%{http_code}' http://127.0.0.1:10248/healthz
  curl -s -o /dev/null --max-time 1 -w '%{http_code} ' "$@" 2> /dev/null
}

# For ask_while: what check_here asks three times, and has_etcd once.
requests() {
  for third in '' '' "$etcd"; do
    endpoint_request here "$ready"
    [ -z "$control_plane" ] || request kubelet 1 http://127.0.0.1:10248/healthz
    [ -z "$third" ] || endpoint_request etcd readyz
  done
}

# endpoint_request NAME PATH
endpoint_request() {
  if [ -n "$socket" ]; then
    request "$1" 1 http://balancer/ "--unix-socket $socket"
  else
    # Apiservers end HTTP/2 connections of anonymous clients after each request.
    request "$1" 1 "https://kubernetes:$port/$2" --http1.1 "--connect-to kubernetes:$port:$address:$port" "$trust"
  fi
}

# Notes the time of a good answer. At the first other one, prints the times and the answer.
all_well() {
  tick
  case ${1:-} in
    here) serves "$2" && return ;;
    kubelet) lives "$2" && kubelet_seen=$now && return ;;
    etcd) shows_etcd "$2" && etcd_seen=$now && return ;;
    *) ;;
  esac
  printf '%s\n' "$kubelet_seen $etcd_seen $*"
  return 1
}

# check_endpoint HOST PATH: prints the status code. Any apiserver's certificate names "kubernetes", whichever answers.
check_endpoint() {
  # shellcheck disable=SC2086
  curl -s -o /dev/null --connect-timeout 0.5 --max-time 1 $trust --connect-to "kubernetes:$port:$1:$port" -w '%{http_code}' \
    "https://kubernetes:$port/$2" 2> /dev/null
}

# Any answer but an error counts: not every cluster shows anonymous clients the state of etcd.
shows_etcd() { case $1 in '' | 000 | 5??) return 1 ;; *) return 0 ;; esac; }
has_etcd() { shows_etcd "$(check_endpoint "$1" readyz)"; }

check_kubelet() {
  kubelet=$(curl -s -o /dev/null -k --connect-timeout 0.5 --max-time 1 -w '%{http_code}' "https://$1:10250/healthz" 2> /dev/null)
  [ "${kubelet:-000}" = 000 ] || alone=''
}

# Sets $serving to a peer whose endpoint serves, $healthy to one whose kubelet and etcd work as well, and $alone if no peer node answered.
check_peers() {
  alone=${peers:+$control_plane}
  for peer in $peers; do
    code=$(check_endpoint "$peer" "$ready")
    [ "${code:-000}" = 000 ] || alone=''
    if serves "$code"; then serving=$peer; fi
    if [ "$bad" -gt 0 ]; then
      # Every apiserver that serves is better than none.
      [ -z "$serving" ] || return
      continue
    fi
    check_kubelet "$peer"
    if serves "$code" && lives "$kubelet" && { [ -z "$etcd" ] || has_etcd "$peer"; }; then
      healthy=$peer
      return
    fi
  done
  for peer in $peers; do
    if [ "$bad" -gt 0 ] && [ -n "$alone" ]; then check_kubelet "$peer"; fi
  done
}

# Whether any other host sent something in the last 5 s on the connections of the API and etcd. Old versions of ss know no -O: assume yes.
receives() {
  [ -n "$peers" ] || return 0
  ports="sport = :$port or sport = :6443 or dport = :6443 or sport = :2379 or dport = :2379 or sport = :2380 or dport = :2380"
  others="not dst $address and not dst $vip and not dst 127.0.0.0/8 and not dst [::1] and not dst $pod_subnet"
  connections=$(ss -HtinO state established "( $ports ) and $others" 2> /dev/null) || return 0
  echo "$connections" | grep . | grep -qvE ' lastrcv:([5-9][0-9]{3}|[0-9]{5,})( |$)'
}

# lately out|in snd|rcv FILTER: whether such a connection has sent or received data in the last second. The kernel of a frozen program only
# acknowledges, and accepts connections: these count the time from their start, but have no segments with data.
lately() { ss -HtinO state established "( $3 )" 2> /dev/null | grep -qE " data_segs_$1:.* last$2:[0-9]{1,3}( |\$)"; }
sends() { lately out snd "sport = :$port"; }
etcd_talks() { lately out snd 'sport = :2380 or dport = :2380' && lately in rcv 'sport = :2380 or dport = :2380'; }
# The gate refuses clients, but not the checks of this program.
gate_shut() { nft list set inet "$gate_table" shut 2> /dev/null | grep -q elements; }

decision=none
# decide VALUE REASON: writes and logs a new decision.
decide() {
  [ "$1" != "$decision" ] || return
  decision=$1
  echo "$1" > "$track_file"
  echo "$1: $2"
}

mkdir -p "${track_file%/*}"
# A restart of this program must not move the VIP: the last decision stands until there is a reason for another.
if [ -s "$track_file" ]; then read -r decision < "$track_file"; else decide -254 starting; fi
bad=2      # failed checks of the endpoint here, in a row
good=0     # successful ones
with=0     # successful checks of etcd, in a row
round=0
behind=yes # without etcd for 6 s, or since boot
doubt=yes  # something failed in the last round
if [ "$decision" = 0 ]; then behind='' with=2; fi
lasting=   # requests for ask_while
if can_ask_while; then lasting=$(requests); fi
# On a new host, no request can succeed yet.
until [ "$etcd$decision" != yes-254 ] || test -e /etc/kubernetes/pki/ca.crt; do sleep 1; done
tick
kubelet_seen=$now
etcd_seen=$now
served=$now
worked=$now # like $etcd_seen, but it also ages while the endpoint does not serve
while :; do
  # Peers first, this host last. When all hosts fail and recover together, the last check finds this host recovered, and the VIP stays.
  serving='' healthy='' alone=''
  if [ -n "$doubt" ] && { [ $bad -eq 0 ] || [ "$decision" != -254 ]; }; then check_peers; fi
  set -- "$kubelet_seen" "$etcd_seen"
  # shellcheck disable=SC2046 # up to four words
  if [ -n "$lasting" ] && [ -z "$doubt" ] && [ "$decision" = 0 ]; then set -- $(ask_while all_well 6/s "$lasting"); fi
  kubelet_seen=$1 etcd_seen=$2
  if [ -n "$doubt" ]; then :; elif [ -n "$etcd" ]; then worked=$etcd_seen; else worked=$kubelet_seen; fi
  tick
  asked=$now
  [ -n "$doubt" ] || served=$now
  # shellcheck disable=SC2046 # two words
  case ${3:-} in
    here) set -- "$4" 200 ;;
    kubelet) set -- 200 "$4" ;;
    # It may be the apiserver that has failed.
    etcd) set -- $(check_here) && with=1 ;;
    *) set -- $(check_here) ;;
  esac
  tick
  here=${1:-000}
  if serves "$here"; then bad=0 good=$((good + 1)) served=$now; else bad=$((bad + 1)) good=0; fi
  # Slow is not dead: the VIP takes all connections with it. A program that refuses gets 2 s at most, one that times out 5 s from its pause.
  grace=200
  [ $((now - asked)) -lt 90 ] || grace=550
  if [ "$grace $bad $here" = '550 2 000' ]; then
    # An apiserver that still answers others gets 10 s: its clients would only overload the next one.
    if [ $((now - served)) -lt $grace ] || { [ "$what" = apiserver ] && [ $((now - served)) -lt 1000 ] && sends; }; then bad=1; fi
  fi

  silent=0
  if [ -n "$control_plane" ]; then
    if lives "${2:-000}"; then kubelet_seen=$now; fi
    silent=$((now - kubelet_seen))
  fi

  # Every third round, and every round while etcd is missing. If the apiserver does not answer, etcd is unknown.
  round=$((round + 1))
  if [ -z "$etcd" ]; then
    behind=''
    [ $bad -gt 0 ] || worked=$now
  elif [ $bad -gt 0 ]; then
    etcd_seen=$now with=$((with > 0))
  elif [ $with -lt 2 ] || [ $((round % 3)) -eq 0 ]; then
    if has_etcd "$address"; then
      with=$((with + 1))
      etcd_seen=$now worked=$now
    else
      with=0
      tick
    fi
    if [ $with -ge 2 ]; then
      behind=''
    elif [ $with -eq 0 ] && [ $((now - etcd_seen)) -ge 600 ]; then
      # A member that talks with its peers is only slow, as long as that lasts no longer than 15 s and clients may still connect.
      if [ $((now - etcd_seen)) -ge 1500 ] || ! etcd_talks || gate_shut; then behind=yes; fi
    fi
  fi

  failing=''
  if [ $bad -gt 0 ] || { [ -n "$etcd" ] && [ $with -eq 0 ]; }; then failing=yes; fi
  if [ -n "$failing" ] && [ -n "$alone" ] && { [ -n "$behind" ] || [ $((now - worked)) -ge 400 ]; }; then
    behind=yes
    decide -254 "the $what on $address has no etcd or does not serve, and no other control-plane node answers"
  elif [ $bad -ge 2 ]; then
    if [ -n "$serving" ]; then
      decide -254 "the $what on $address does not serve (HTTP $here), and $serving does"
    elif [ "$decision" != -254 ]; then
      decide -253 "the $what on $address does not serve (HTTP $here), but neither does any other host"
    fi
  elif [ $silent -ge $grace ] && [ -n "$healthy" ]; then
    decide -254 "the kubelet has not answered for $((silent / 100)) s, and $healthy is healthy"
  elif [ $good -lt 2 ]; then
    : # One good check is not enough.
  elif [ -n "$etcd" ] && [ $with -eq 0 ] && ! receives; then
    decide -254 "the $what on $address has no etcd, and no other host has sent anything for 5 s"
  elif [ -n "$behind" ]; then
    if [ $with -gt 0 ] || [ -z "$doubt" ]; then
      : # etcd is back, here and perhaps everywhere, or the peers have not been checked yet: the next round decides.
    elif [ -n "$healthy" ]; then
      decide -254 "the $what on $address has no etcd, and $healthy is healthy"
    else
      decide -253 "the $what on $address has no etcd, but no other control-plane node is healthy"
    fi
  elif [ $silent -ge $grace ]; then
    decide 0 "the $what serves; the kubelet does not answer, but no other control-plane node is healthy"
  else
    decide 0 "the $what serves"
  fi

  doubt=''
  if [ -n "$failing$behind" ] || [ $silent -ge 100 ]; then doubt=yes; fi
  # Nothing answered at all: an apiserver that is gone does not return within a second.
  [ "$what $bad $here" = 'apiserver 1 000' ] || sleep 0.4
done
