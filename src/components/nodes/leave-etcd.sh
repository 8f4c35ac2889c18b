#!/bin/sh
# leave-etcd.sh remove: removes an etcd member; a leader hands its leadership over first. leave-etcd.sh check: exits 0 if it is gone.
# uses: deadline.sh
set -u
: "${address:?of the leaving member}" "${successor?address of a member that stays}" "${reachable?yes or empty}"
: "${endpoints:?}" "${ca:?}" "${cert:?}" "${key:?}"

# etcd ENDPOINTS COMMAND…
etcd() {
  at=$1
  shift
  etcdctl --endpoints="$at" --cacert="$ca" --cert="$cert" --key="$key" --command-timeout=5s "$@"
}
# Sets $id to that of the member at an address, empty if there is none: "8e9e05c52164694d, started, m1, https://192.0.2.11:2380, …".
find_member() {
  members=$(etcd "$endpoints" member list) || return 1
  id=$(printf '%s\n' "$members" | grep -F ", https://$1:2380, " | cut -d , -f 1)
}

find_member "$address" || exit 1
if [ "${1:-}" = check ]; then
  [ -z "$id" ]
  exit
fi
[ -n "$id" ] || exit 0
if [ -n "$reachable" ] && [ -n "$successor" ]; then
  find_member "$successor"
  # Fails without harm if the leaving member is not the leader.
  [ -z "$id" ] || etcd "https://$address:2379" move-leader "$id"
fi
# For some seconds after another change, etcd refuses the next one. So does a member that cannot reach the others itself: until a host with a new
# address has lost the former one, it calls them from that one, which its certificate does not name. So the others are asked too.
due=$(deadline 45)
while find_member "$address" && [ -n "$id" ]; do
  others=$(printf '%s\n' "$members" | grep -v "^$id," | cut -d , -f 5 | grep -o 'https://[^ ]*')
  for member in "$endpoints" $others; do etcd "$member" member remove "$id" && exit; done
  if passed "$due"; then exit 1; fi
  sleep 2
done
