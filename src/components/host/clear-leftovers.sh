#!/bin/sh
# Removes trivet's files and units from a host that has lost its receipt: otherwise they would count as the owner's, and be restored later.
# With "check": exits 0 if there are none.
set -u
units() {
  for unit in /etc/systemd/system/trivet-*.service; do
    # The owner may run trivet care for other services.
    case $unit in *'*'* | */trivet-lab-*) continue ;; */trivet-care*) [ -n "$(ours "$unit")" ] || continue ;; esac
    echo "${unit##*/}"
  done
}
ours() { grep -ls '^# Written by trivet' "$@" 2> /dev/null; }
found=$(units)
if [ "${1:-}" = check ]; then
  [ -z "$found" ] && [ ! -e /etc/trivet ] && [ ! -e /usr/local/lib/trivet ]
  exit
fi
for unit in $found; do
  systemctl disable --now "$unit" 2> /dev/null
  rm -f "/etc/systemd/system/$unit"
done
if [ -n "$(ours /etc/keepalived/keepalived.conf)" ]; then systemctl disable --now keepalived 2> /dev/null; fi
ours /etc/keepalived/keepalived.conf /etc/keepalived/keepalived.config-opts /etc/modules-load.d/trivet.conf /etc/sysctl.d/90-trivet.conf /etc/systemd/system/*.service \
  /etc/systemd/system/*.d/10-trivet.conf | while IFS= read -r file; do rm -f "$file"; done
for link in /usr/local/bin/* /opt/cni/bin/*; do
  case $(readlink "$link") in /opt/trivet/*) rm -f "$link" ;; esac
done
rm -rf --one-file-system /etc/trivet /usr/local/lib/trivet /opt/trivet /etc/cni/net.d/10-trivet.conflist
systemctl daemon-reload
