#!/bin/sh
# host-files.sh write ROLE: puts files of other programs on a node, beside trivet's.
# host-files.sh read ROLE: prints a line "KIND<tab>NAME<tab>STATE" for each of them, and for the data of pods.
set -eu
action=$1 role=$2
hosts_line='192.0.2.200 registry.example.com'

describe() {
  [ ! -f "$3" ] || printf '%s\t%s\t%s %.16s\n' "$1" "$2" "$(stat -c '%a %U' "$3")" "$(sha256sum < "$3")"
}

foreign() {
  if [ "$action" = read ]; then
    describe file "$1" "$1"
  elif [ ! -e "$1" ]; then
    printf '%b\n' "$3" | install -D -m "$2" /dev/stdin "$1"
  fi
}

# The data directory of Debian's etcd-server.
[ "$role" != worker ] || foreign /var/lib/etcd/default/member/snap/db 600 "$(cat /proc/sys/kernel/random/uuid)"
foreign /etc/cni/net.d/87-podman-bridge.conflist.disabled 644 '{"cniVersion": "0.4.0", "name": "podman", "plugins": [{"type": "bridge"}]}'
foreign /opt/cni/bin/example-ipam 755 '#!/bin/sh\nexit 1'
foreign /etc/containerd/certs.d/registry.example.com/hosts.toml 644 'server = "https://registry.example.com"'
foreign /etc/sysctl.d/90-example.conf 644 'net.ipv4.tcp_fin_timeout = 30'
foreign /usr/local/bin/example-backup 755 '#!/bin/sh\ntar -cf /var/backups/volumes.tar /srv/volumes'
foreign /etc/systemd/system/example-backup.service 644 '[Service]\nType=oneshot\nExecStart=/usr/local/bin/example-backup'

if [ "$action" = write ]; then
  mkdir -p /srv/volumes/db
  grep -qxF "$hosts_line" /etc/hosts || echo "$hosts_line" >> /etc/hosts
  exit
fi
! grep -qxF "$hosts_line" /etc/hosts || printf 'line\t/etc/hosts\t%s\n' "$hosts_line"
for path in /srv/volumes/db/*; do describe volume "$path" "$path"; done
# These files have the names of their pods.
for path in /var/lib/kubelet/pods/*/volumes/kubernetes.io~empty-dir/shop-data/*; do describe emptyDir "shop/${path##*/}" "$path"; done
