#!/bin/sh
# Removes Kubernetes from a host that trivet did not set up. Its member has left etcd already. Arguments: the command that deletes its files.
# uses: processes.sh static-pod.sh
set -eu
: "${remove_pods:?program}"

# With several container runtimes on a host, kubeadm must be told which one.
socket=$(cat /var/lib/kubelet/kubeadm-flags.env /var/lib/kubelet/instance-config.yaml 2> /dev/null |
  sed -n 's/.*\(container-runtime-endpoint=\|^containerRuntimeEndpoint: *\)"\{0,1\}\([^ "]*\).*/\2/p' | head -n 1)

systemctl stop kubelet
# kubeadm leaves the data of a member that it does not remove itself. A running etcd would write them again.
if [ -e /etc/kubernetes/manifests/etcd.yaml ]; then
  data=$(flag_of etcd data-dir)
  for process in $(processes etcd); do kill -KILL "$process" || true; done
  rm -rf --one-file-system -- "${data:?}/member"
fi
socket=$socket sh -c "$remove_pods"
rm -f /run/trivet/admin.pem
"$@"
