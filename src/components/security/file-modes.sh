#!/bin/sh
# file-modes check|set: kubeadm and packages leave these readable by all.
set -u
: "${data?directory of etcd, or empty}" "${owner?of it, or empty}"
verb=$1
shift
for path in /var/lib/kubelet/config.yaml /etc/systemd/system/kubelet.service /usr/lib/systemd/system/kubelet.service \
  /etc/systemd/system/kubelet.service.d/10-kubeadm.conf /usr/lib/systemd/system/kubelet.service.d/10-kubeadm.conf "$data"; do
  [ ! -e "$path" ] || set -- "$@" "$path"
done
if [ "$verb" = set ]; then
  chmod go= -- "$@" && { [ -z "$owner" ] || chown -- "$owner:" "$data"; }
else
  [ $# -gt 0 ] && [ -z "$(find -H "$@" -maxdepth 0 -perm /077)" ] && { [ -z "$owner" ] || [ "$(stat -Lc %U -- "$data")" = "$owner" ]; }
fi
