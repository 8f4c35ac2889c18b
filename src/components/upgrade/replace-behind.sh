#!/bin/sh
# Replaces the manifests of etcd and of the apiserver beside it, so that no client waits for an etcd that restarts: the apiserver ends first. It
# reports that for some seconds, in which clients go to other control-plane nodes, and then answers the requests that it still has.
# Arguments: the programs that replace each manifest (replace-file.sh), the apiserver's first. Standard input: the manifests in base64, a line
# each; an empty line if etcd is elsewhere.
set -u
umask 077
: "${successor?address of a member that can lead etcd, or empty}" "${proc:?}"
manifests=${manifests:-/etc/kubernetes/manifests}
IFS= read -r apiserver
IFS= read -r etcd
output=$(mktemp /run/trivet-upgrade.XXXXXX) || exit 1
trap 'rm -f -- "$output"' EXIT
trap 'exit 143' HUP INT TERM PIPE

# differs NAME BASE64: whether the manifest on this host is another one. interrupted NAME: an earlier run did not see the component run with it.
differs() { [ -n "$2" ] && ! printf %s "$2" | base64 -d | cmp -s - "$manifests/$1.yaml"; }
interrupted() { [ -e "$manifests/.$1.yaml.trivet-former" ]; }

former=$(processes kube-apiserver)
replacing=
if differs kube-apiserver "$apiserver" || interrupted kube-apiserver; then
  printf %s "$apiserver" | base64 -d | sh -c "$1" > "$output" 2>&1 &
  replacing=$!
fi
if differs etcd "$etcd"; then
  # Without a new manifest, the kubelet starts the same apiserver again.
  # shellcheck disable=SC2086 # several processes
  [ -n "$replacing" ] || [ -z "$former" ] || kill $former 2> /dev/null
  tries=0
  for process in $former; do
    while [ -e "$proc/$process" ] && [ $tries -lt 450 ]; do
      if [ -n "$replacing" ] && ! kill -0 "$replacing" 2> /dev/null; then
        # It could not even begin.
        wait "$replacing" || {
          cat "$output"
          exit 1
        }
        # An earlier run was interrupted after the manifest: the apiserver runs with it already, and only a signal ends it.
        replacing=
        # shellcheck disable=SC2086 # several processes
        kill $former 2> /dev/null
      fi
      sleep 0.2
      tries=$((tries + 1))
    done
  done
  hand_over "$successor"
fi
code=0
if differs etcd "$etcd" || interrupted etcd; then
  printf %s "$etcd" | base64 -d | sh -c "$2" || code=$?
fi
if [ -n "$replacing" ]; then
  wait "$replacing" || code=$?
  cat "$output"
fi
exit $code
