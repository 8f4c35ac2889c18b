#!/bin/sh
# Gives ephemeral volumes the policy Delete, as a StorageClass has only one policy for all. The label keeps a later choice of the user.
set -u
label=trivet.dev/ephemeral
columns=N:.metadata.name,C:.spec.storageClassName,L:.spec.local.path,H:.spec.hostPath.path
admin_kubectl get persistentvolumes -l "!$label" --no-headers -o "custom-columns=$columns" |
  awk '$2 == "local-path" && index($3 $4, "/ephemeral_" $1 "_") { print $1 }' |
  while read -r volume; do
    admin_kubectl patch persistentvolume "$volume" --field-manager=trivet \
      -p "{\"metadata\":{\"labels\":{\"$label\":\"true\"}},\"spec\":{\"persistentVolumeReclaimPolicy\":\"Delete\"}}"
  done
