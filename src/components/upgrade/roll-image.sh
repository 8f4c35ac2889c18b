#!/bin/sh
# Gives an addon the image of the next version, and waits until its pods run with it. If they do not, restores the former image and fails.
# Arguments: --check, or nothing.
set -u
: "${target:?daemonset/kube-proxy}" "${container:?}" "${image:?}" "${former:?image of the former version}" "${seconds:?}"

k() { admin_kubectl -n kube-system "$@"; }
current() { k get "$target" -o "jsonpath={.spec.template.spec.containers[?(@.name==\"$container\")].image}"; }
finished() { admin_kubectl --request-timeout=0 -n kube-system rollout status "$target" --timeout="$1s"; }

if [ "${1-}" = --check ]; then
  [ "$(current)" = "$image" ] && finished 2 > /dev/null 2>&1
  exit
fi
tries=0
until k set image "$target" "$container=$image"; do
  tries=$((tries + 1))
  [ $tries -lt 5 ] || exit 1
  sleep 2
done
finished "$seconds" && exit
k get pods -o wide | grep -e "^${target#*/}" | grep -v ' Running '
k set image "$target" "$container=$former" && finished "$seconds" && echo "$target runs with $former again"
exit 1
