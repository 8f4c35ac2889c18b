#!/bin/sh
# Upgrades a cluster by the documented commands, one node after another: the baseline for `trivet upgrade` in upgrade.ts. The programs and
# images are on the hosts, so links stand for apt-get install.
# https://kubernetes.io/docs/tasks/administer-cluster/kubeadm/kubeadm-upgrade/
# usage: upgrade-by-hand.sh FOLDER VERSION ETCD-TAG   (run it inside the lab's network)
set -eu
# shellcheck source=bench/parts/by-hand-functions.sh
. "$(dirname "$0")/parts/by-hand-functions.sh"
cd "$1"
exec < /dev/null
link="ln -sfn /opt/trivet/bin/$2/kube /usr/local/bin"
# The lab's control groups are version 1.
accept=--ignore-preflight-errors=SystemVerification

# again COMMAND: as a person does when the API has not answered.
again() { on m1 "for try in 1 2 3 4 5 6 7 8; do $1 && exit; sleep 3; done; exit 1"; }

# The bundle has a later patch of etcd than kubeadm would choose.
on m1 "$kubectl -n kube-system get configmap kubeadm-config -o yaml | sed 's/^\( *imageTag:\) .*/\1 $3/' | $kubectl replace -f -"
action="apply --yes $2"
nodes=$(cut -d ' ' -f 1 hosts)
for host in $nodes; do
  echo "$host: kubeadm upgrade $action, drain, kubelet"
  on "$host" "$link/kubeadm && kubeadm upgrade $action $accept"
  again "$kubectl drain $host --ignore-daemonsets --timeout=60s"
  on "$host" "$link/kubelet && $link/kubectl && systemctl daemon-reload && systemctl restart kubelet"
  again "$kubectl wait node/$host --timeout=60s '--for=jsonpath={.status.nodeInfo.kubeletVersion}=$2'"
  again "$kubectl uncordon $host && $kubectl wait node/$host --timeout=60s --for=condition=Ready"
  action=node
done
for addon in daemonset/kube-proxy deployment/coredns; do again "$kubectl -n kube-system rollout status $addon --timeout=60s"; done
