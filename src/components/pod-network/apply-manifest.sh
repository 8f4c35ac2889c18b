#!/bin/sh
# Applies the objects on standard input, if any, and then records $objects. With "check": exits 0 if they are recorded.
# uses: deadline.sh
set -u
: "${objects?digests of all documents of the manifest}"

if [ "${1:-}" = check ]; then
  [ "$(admin_kubectl -n kube-system get configmap trivet-pod-network --ignore-not-found -o 'jsonpath={.data.objects}')" = "$objects" ]
  exit
fi
# The apiserver merges: kubectl itself would keep a copy in an annotation, which is too small for some definitions.
apply() { printf '%s\n' "$1" | admin_kubectl apply --server-side --force-conflicts -f -; }
changed=$(cat)
# Objects of a kind that the same manifest defines are refused until it is known.
[ -z "$changed" ] || retry 45 2 apply "$changed" || exit 1
retry 20 2 apply '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"trivet-pod-network","namespace":"kube-system"},"data":{"objects":"'"$objects"'"}}'
