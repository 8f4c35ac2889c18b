#!/bin/sh
# join-etcd.sh join: adds this host's member to a running etcd. join-etcd.sh check: exits 0 if it votes.
# uses: etcd/join-member.sh
set -u
: "${data:?}" "${unit:?}" "${joining:?}"

find_self || exit 1
if [ "${1:-}" = check ]; then
  votes && [ ! -e "$joining" ]
  exit
fi

trap forget_first_start EXIT
trap 'exit 143' HUP INT TERM

if votes; then
  rm -f -- "$joining"
  exit
fi
systemctl stop "$unit" 2> /dev/null
if [ -e "$data/member" ] && [ ! -e "$joining" ]; then
  echo "$data has the data of a member that etcd does not know: the host was removed from the cluster"
  exit 1
fi
join_member start_unit
