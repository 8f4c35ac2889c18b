#!/bin/sh
# Stores the settings in the cluster, for nodes that join and for kubeadm. Standard input: a patch of the ConfigMap kubeadm-config in one
# line, then kubeadm's configuration.
# uses: deadline.sh
set -u
umask 077
directory=$(mktemp -d /run/trivet-settings.XXXXXX) || exit 1
trap 'rm -rf -- "$directory"' EXIT
trap 'exit 143' HUP INT TERM PIPE
IFS= read -r patch
printf '%s\n' "$patch" > "$directory/patch.json"
cat > "$directory/kubeadm.yaml"

publish() {
  kubeadm init phase upload-config all --config "$directory/kubeadm.yaml" &&
    admin_kubectl -n kube-system patch configmap kubeadm-config --type merge --patch-file "$directory/patch.json"
}
# The endpoint may be moving.
retry 30 2 publish
