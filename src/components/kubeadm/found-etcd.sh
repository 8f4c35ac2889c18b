#!/bin/sh
# Creates the data of a new etcd with one member, so that its pod never needs the right to found a cluster. Data that exist stay.
# uses: deadline.sh backup/scratch-etcd.sh
set -u
: "${data:?directory}" "${name:?of the member}" "${peer:?URL}"
work=$data/.founding
fail() { echo "$1" >&2 && exit 1; }

rm -rf -- "$work"
[ ! -e "$data/member" ] || exit 0
trap 'scratch_stop; rm -rf -- "$work"' EXIT
trap 'exit 143' HUP INT TERM
umask 077
mkdir -p "$work/data/member/snap" && : > "$work/data/member/snap/db" || exit 1
scratch_in "$work"
scratch_start "$work/data" --name "$name" --initial-advertise-peer-urls "$peer" --initial-cluster "$name=$peer"
scratch_until scratch_serves || fail "etcd did not start: $(scratch_error)"
scratch_stop
find "$work/data" -exec sync {} + && mv "$work/data/member" "$data/member" && sync "$data"
