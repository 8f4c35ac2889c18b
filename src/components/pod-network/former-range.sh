#!/bin/sh
# former-range.sh stop | check: stops the pods whose addresses are outside this node's range. The kubelet starts them again with new ones.
set -u
: "${first:?address of the range, as a number}" "${last:?}" "${records:?of the IPAM plugin: a file for each address, with its pod}"

outside() {
  for record in "$records"/*.*.*.*; do
    [ ! -e "$record" ] || echo "${record##*/}"
  done | awk -F . -v first="$first" -v last="$last" '{ n = (($1 * 256 + $2) * 256 + $3) * 256 + $4 } n < first + 0 || n > last + 0'
}

if [ "${1:-}" = check ]; then
  [ -z "$(outside)" ]
  exit
fi
for address in $(outside); do
  pod=$(head -n 1 "$records/$address" | tr -d '\r')
  # The record of a pod that was lost with the power has stayed.
  found=$(crictl --timeout 20s pods -q --id "${pod:-none}") || exit
  [ -z "$found" ] || crictl --timeout 120s stopp "$pod" || exit
  rm -f "$records/$address"
done
