#!/bin/sh
# retire-tools FOLDER…: restarts the units that run a program of these former private roots, and deletes the roots.
set -eu
cd /opt/trivet
for unit in trivet-balancer keepalived; do
  case $(readlink "/proc/$(systemctl show --property MainPID --value $unit)/exe") in
    "$(readlink -f tools)"/*) ;;
    */trivet/tools-*) systemctl restart $unit ;;
  esac
done
# Renamed first: a folder with such a name counts as complete.
for folder; do
  [ "$folder" != "$(readlink tools)" ] || continue
  rm -rf tools-former
  [ ! -e "$folder" ] || mv -T "$folder" tools-former
done
rm -rf tools-former
