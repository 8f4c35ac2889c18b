#!/bin/sh
# Before the kubelet starts: a member that has lost its log must not start. It would found another cluster, or return to its own without
# knowing what it has voted for and acknowledged. etcd refuses both if it expects a cluster that exists, and has no other member.
# uses: static-pod.sh
set -eu
: "${manifest:?}" "${flag:?}" "${member:?a file that exists once it has joined}"

[ -e "$manifest" ] && [ -e "$member" ] || exit 0
log=$(flag_of "$manifest" wal-dir)
set -- "${log:-$(flag_of "$manifest" data-dir)/member/wal}"/*.wal
[ ! -e "$1" ] || exit 0
alone="--initial-cluster=$(flag_of "$manifest" name)=$(flag_of "$manifest" initial-advertise-peer-urls)"
# The kubelet ignores names with a dot in front.
new=${manifest%/*}/.etcd.new
cp -p "$manifest" "$new"
sed -i -E -e "/^ *- [\"']?--initial-cluster(-state)?=/d" -e "s|^( *- )etcd\$|&\n\1$flag\n\1$alone|" "$new"
sync "$new"
mv "$new" "$manifest"
