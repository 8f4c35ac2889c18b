#!/bin/sh
# Before the kubelet starts: gives etcd's manifest the flag that keeps a member without data from founding another cluster.
set -eu
: "${manifest:?}" "${flag:?}"

# A running etcd would restart.
[ -e "$manifest" ] && ! grep -q -e "${flag%=*}" "$manifest" && ! grep -qsx etcd "${proc:-/proc}"/[0-9]*/comm || exit 0
# The kubelet ignores names with a dot in front.
new=${manifest%/*}/.etcd.new
cp -p "$manifest" "$new"
sed -i "/^ *- etcd\$/{p;s/etcd\$/$flag/}" "$new"
sync "$new"
mv "$new" "$manifest"
