#!/bin/sh
# Waits for the pods of a changed addon, and then removes the marker of its restart. With "check": exits 0 if it has no marker.
# uses: addons/rollout.sh
set -u
: "${target:?}" "${marker:?key of an annotation}"

if [ "${1:-}" = check ]; then
  annotations=$(k get "$target" -o 'jsonpath={.metadata.annotations}') || exit 1
  case $annotations in *"\"$marker\":"*) exit 1 ;; *) exit 0 ;; esac
fi
roll_out && retry 30 2 k annotate "$target" "$marker-"
