# shellcheck shell=sh disable=SC2154 # `value` sets $value
# A fake of ss for etcd-watch. Events: timer-ADDRESS with the timer of a connection to that member, and retransmitted with the kernel's count.

cat() {
  value retransmitted
  printf 'Tcp: RtoAlgorithm\nTcp: 1 200 120000 -1 5 6 7 8 9 10 11 %s 0 0 0\nUdp: 1 2\n' "$value"
}

ss() {
  [ "$1" = -K ] || report ss
  case $1 in
    -K) report "$*"; return ;;
  esac
  for member in 192.0.2.12 192.0.2.13; do
    case $* in *"dst $member"*) ;; *) continue ;; esac
    value "timer-$member"
    printf '0 0 192.0.2.11:40000 %s:2379 %s\n' "$member" "$value"
  done
}
