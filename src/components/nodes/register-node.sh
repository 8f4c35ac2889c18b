#!/bin/sh
# register-node.sh register: registers this control-plane node again. register-node.sh check: exits 0 if it is a node with a range for its pods.
# Kubernetes assigns another range. Its pods have addresses of the former one, and so has the bridge: the
# pods are deleted, as Kubernetes does within a minute if the node stays away, and the phase pod-network configures the new range.
# uses: deadline.sh
set -u
: "${node:?}" "${server:?the apiserver on this host}" "${cni:?configuration of the built-in pod network}"

api() { admin_kubectl --server="$server" "$@"; }
has_range() { [ -n "$(api get node "$node" --ignore-not-found -o 'jsonpath={.spec.podCIDR}')" ]; }

if [ "${1:-}" = check ]; then
  has_range
  exit
fi
# An apiserver that does not answer must not look like a node that is missing.
found=$(api get node "$node" --ignore-not-found -o name) || exit 1
if [ -e "$cni" ] && [ -z "$found" ]; then
  api delete pods --all-namespaces --field-selector "spec.nodeName=$node" --wait=false || exit 1
  ip link delete cni0 2> /dev/null
  # Last, as it decides whether an interrupted run begins again. With it, the kubelet would start pods in the former range.
  rm -f "$cni"
fi
systemctl restart kubelet || exit 1
retry 90 1 has_range
