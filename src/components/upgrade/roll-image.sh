#!/bin/sh
# Gives an addon the image of the next version, and waits until its pods run with it. If they do not, restores the former image and fails.
# Arguments: --check, or nothing.
# uses: kubeadm-addons/rollout.sh
set -u
: "${target:?daemonset/kube-proxy}" "${container:?}" "${image:?}" "${former:?image of the former version}"

current() { k get "$target" -o "jsonpath={.spec.template.spec.containers[?(@.name==\"$container\")].image}"; }
roll() { retry 30 2 k set image "$target" "$container=$1" && roll_out; }

if [ "${1-}" = --check ]; then
  [ "$(current)" = "$image" ] && observe && is_complete
  exit
fi
roll "$image" && exit
roll "$former" && echo "$target runs with $former again"
exit 1
