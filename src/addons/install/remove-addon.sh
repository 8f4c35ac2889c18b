#!/bin/sh
# Deletes the objects of an add-on, and then its record. steps.ts names the files.
# uses: ../addons/install/addon-input.sh
set -eu
[ ! -s freed ] || admin_kubectl patch -f freed --field-manager=trivet -p '{"spec":{"persistentVolumeReclaimPolicy":"Delete"}}'
[ ! -s release ] || run_helm uninstall "${name:?}" --ignore-not-found --timeout 300s
for file in first second; do
  [ ! -s $file ] || admin_kubectl delete -f $file --ignore-not-found --request-timeout=0 --timeout=150s
done
# While any aggregated API is down, Kubernetes empties a namespace, but never lets it go.
if [ -s namespaces ]; then
  admin_kubectl delete -f namespaces --ignore-not-found --wait=false
  admin_kubectl wait -f namespaces --for=delete --request-timeout=0 --timeout=20s || true
fi
admin_kubectl -n kube-system delete configmap "trivet-addon-$name" --ignore-not-found
