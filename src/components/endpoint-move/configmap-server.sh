#!/bin/sh
# Changes the server of a kubeconfig in a ConfigMap. Does nothing if there is no such ConfigMap. Arguments: --check, or nothing.
# uses: deadline.sh
set -u
: "${from:?HOST:PORT}" "${to:?HOST:PORT}" "${namespace:?}" "${map:?}"
k() { admin_kubectl -n "$namespace" "$@"; }
pattern=$(printf %s "$from" | sed 's/[.]/\\./g')
# In JSON, the end of the line is \n.
old="server: https://$pattern"'\\n'

change() {
  text=$(k get configmap "$map" --ignore-not-found -o json) || return
  if ! printf '%s\n' "$text" | grep -q "$old"; then return 0; fi
  if [ "${1-}" = --check ]; then return 1; fi
  # It names the version that it was read from: a change in between makes it fail.
  printf '%s\n' "$text" | sed "s#$old#server: https://$to"'\\n#g' | k replace -f -
}
# The endpoint may be moving.
if [ "${1-}" = --check ]; then change --check; else retry 30 1 change; fi
