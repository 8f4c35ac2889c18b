# shellcheck shell=sh disable=SC2154 # `value` sets $value
# Fakes of the programs that api-gate runs. Events: ready-ADDRESS with a status code, no-etcd, not-synced, synced, refused or silent.

curl() {
  # As before version 7.84: ask_while would need real time.
  [ "$1" != --rate ] || return 2
  for word; do case $word in kubernetes:*) to=${word#*:*:} to=${to%%:*} ;; esac; done
  value "ready-$to"
  case $value in
    no-etcd) pass 2; printf '[+]ping ok\n[-]etcd failed: reason withheld\n\n500 0' ;;
    not-synced) pass 2; printf '[+]etcd ok\n[-]informer-sync failed: reason withheld\n\n500 0' ;;
    synced) pass 2; printf '[+]etcd ok\n[+]informer-sync ok\n[-]poststarthook/rbac/bootstrap-roles failed: reason withheld\n\n500 0' ;;
    refused | '') pass 1; printf '\n000 7' ;;
    silent) pass "${3}00"; printf '\n000 28' ;; # curl -s --max-time SECONDS
    *) pass 2; printf 'ok\n%s 0' "$value" ;;
  esac
}

nft() {
  case $1 in
    -f) case $(cat) in *'timeout 8s'*) report shut ;; esac ;;
    --version) echo 'nftables v1.1.3' ;;
    *) report open ;;
  esac
}

ss() { report "ss $*"; }

# The host has the CA.
test() { :; }
