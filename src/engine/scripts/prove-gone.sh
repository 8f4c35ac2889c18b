#!/bin/sh
# See PROVE_GONE in ../undo-scripts.ts.

left=$(
  while [ "$1" != -- ]; do
    if [ -d "$1" ] && [ -z "$(ls -A -- "$1")" ] && ! mountpoint -q -- "$1"; then echo "$1"; fi
    shift
  done
  systemctl list-units --plain --no-legend --state=active,activating,deactivating 'trivet-*' 2> /dev/null |
    while read -r unit _; do echo "unit $unit"; done | grep -v ' trivet-care'
  tables=$(nft list tables 2> /dev/null) || [ $? -lt 128 ] || echo 'perhaps nftables tables: nft crashes on rules of a newer nft; update it, or reboot'
  printf '%s\n' "$tables" | grep ' trivet-' | grep -v ' trivet-care'
  for process in /proc/[0-9]*; do
    program=$(readlink "$process/exe") || continue
    # Somebody may be watching the removal from this host.
    { read -r name < "$process/comm"; } 2> /dev/null || continue
    case $name in kubectl | crictl | ctr | etcdctl | helm) continue ;; esac
    # reset itself may run from a program that it removes.
    case $(tr '\0' ' ' < "$process/cmdline" 2> /dev/null) in *' reset '*) continue ;; esac
    for path; do [ "${program% (deleted)}" = "$path" ] && echo "process ${process##*/}: $path"; done
  done
)
[ -z "$left" ] && exit
printf '%s\n' "$left"
exit 1
