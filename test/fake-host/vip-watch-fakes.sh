# shellcheck shell=sh disable=SC2154 # `value` sets $value
# Fakes of the programs that vip-watch runs. Events: api-ADDRESS, etcd-ADDRESS, kubelet-ADDRESS (127.0.0.1 here), balancer, received, sent, gate.
# Values are status codes, refused, or silent.
: "${track_file:?}"

curl() {
  # As before version 7.84: ask_while would need real time.
  [ "$1" != --rate ] || return 2
  separator=''
  for word; do
    case $word in
      kubernetes:*) to=${word#*:*:} to=${to%%:*}; continue ;;
      https://kubernetes:*/readyz) value "etcd-$to" ;;
      https://kubernetes:*/readyz*) value "api-$to" ;;
      http://balancer/) value balancer ;;
      http*/healthz) to=${word#*://}; value "kubelet-${to%%:*}" ;;
      *) continue ;;
    esac
    case $value in
      refused | '') pass 1; value=000 ;;
      silent) pass 100; value=000 ;;
      *) pass 2 ;;
    esac
    printf '%s%s' "$separator" "$value"
    separator=' '
  done
}

ss() {
  value sent
  sent=${value:-2100}
  value received
  echo "0 0 192.0.2.11:2380 192.0.2.12:40000 cubic data_segs_out:8 data_segs_in:9 lastsnd:$sent lastrcv:${value:-10} lastack:9 pacing_rate 1bps"
  # A client that has just connected, and waits for an answer.
  case $* in *'( sport = :6443 )') echo '0 0 192.0.2.11:6443 192.0.2.21:40000 cubic data_segs_in:1 lastsnd:50 lastrcv:50' ;; esac
}

nft() {
  value gate
  [ "$value" != shut ] || echo 'elements = { 6443 timeout 8s expires 7s }'
}

# Reports each decision instead of printing its reason.
echo() {
  case $1 in
    -25?:* | 0:*) report "${1%%:*}" ;;
    *) printf '%s\n' "$*" ;;
  esac
}

# The host has its CA.
test() { :; }
