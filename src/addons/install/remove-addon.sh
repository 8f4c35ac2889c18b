#!/bin/sh
# Deletes the objects of an add-on, and then its record. steps.ts names the files.
# uses: ../addons/install/addon-input.sh
set -eu
[ ! -s release ] || run_helm uninstall "${name:?}" --ignore-not-found --timeout 300s
for file in first second; do
  [ ! -s $file ] || admin_kubectl delete -f $file --ignore-not-found --request-timeout=0 --timeout=150s
done
admin_kubectl -n kube-system delete configmap "trivet-addon-$name" --ignore-not-found
