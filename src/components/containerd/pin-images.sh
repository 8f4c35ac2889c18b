#!/bin/sh
# pin-images pin IMAGE…: protects them from the kubelet's garbage collection. A second label marks the pins of trivet.
# pin-images unpin IMAGE…: takes back trivet's pins of all other images.
# With "check" before these arguments: prints the images that would change, and fails if there are any.
set -u
pin=io.cri-containerd.pinned own=trivet.dev/pinned
check=''
if [ "$1" = check ]; then check=yes && shift; fi
mode=$1
shift

if [ "$mode" = pin ]; then
  value=pinned
  pinned=$(ctr -n k8s.io images ls -q "labels.\"$pin\"==pinned") || exit 1
  images=$(printf '%s\n' "$@" | grep -vxF -e "$pinned")
else
  value=''
  pinned=$(ctr -n k8s.io images ls -q "labels.\"$own\"==pinned") || exit 1
  images=$(printf '%s\n' "$pinned" | grep -vxF -e "$(printf '%s\n' "$@")")
fi
[ -n "$images" ] || exit 0
if [ -n "$check" ]; then echo "$images" && exit 1; fi
for image in $images; do ctr -n k8s.io images label "$image" "$pin=$value" "$own=$value" > /dev/null || exit 1; done
