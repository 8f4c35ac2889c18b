#!/bin/sh
# Moves the endpoint of a cluster with one control-plane node to a virtual IP as guide A describes it, at a script's speed: the baseline for
# `trivet endpoint move` in endpoint-move.ts. Left out: the document also replaces the host's name under /etc/kubernetes. Here it is m1, which
# also occurs in keys.
# usage: endpoint-move-by-hand.sh FOLDER VIP   (run it inside the lab's network)
set -eu
# shellcheck source=bench/parts/by-hand-functions.sh
. "$(dirname "$0")/parts/by-hand-functions.sh"
cd "$1"
vip=$2
version=$(on m1 'kubeadm version -o short' < /dev/null)
own=$(sed -n 's/^m1 \([^ ]*\) .*/\1/p' hosts)
workers=$(sed -n 's/ .* worker$//p' hosts)

echo 'm1: install and start keepalived'
on m1 'cat > /root/keepalived.deb' < keepalived.deb
on m1 'DEBIAN_FRONTEND=noninteractive dpkg -i --force-depends /root/keepalived.deb < /dev/null > /dev/null && cat > /etc/keepalived/keepalived.conf &&
  systemctl enable -q keepalived && systemctl restart keepalived' < keepalived.conf

echo 'the name cluster-endpoint on every host'
for host in m1 $workers; do on "$host" "echo '$vip cluster-endpoint' >> /etc/hosts" < /dev/null; done

echo 'm1: replace the address in all files, and create admin.conf and the certificate again'
on m1 "set -e; cd /etc/kubernetes
former=\$(grep -lsxE 'etcd|kube-apiserver' /proc/[0-9]*/comm || true)
sed -i 's/$own/$vip/g' \$(grep -rl '$own' ./)
mv admin.conf admin.conf_bak
kubeadm init phase kubeconfig admin --apiserver-advertise-address $vip --kubernetes-version $version > /dev/null 2>&1
sed -i 's/$vip/cluster-endpoint/g' admin.conf
cd pki
mv apiserver.key apiserver.key.bak
mv apiserver.crt apiserver.crt.bak
kubeadm init phase certs apiserver --apiserver-advertise-address $vip --apiserver-cert-extra-sans '$vip,cluster-endpoint' --kubernetes-version $version > /dev/null 2>&1
# Nobody types this fast. A restart of containerd while these pods stop leaves the cluster without an API for over three minutes.
for process in \$former; do while [ -e \$process ]; do sleep 0.2; done; done
systemctl restart containerd kubelet" < /dev/null
on m1 "until $kubectl --request-timeout=2s get nodes > /dev/null 2>&1; do sleep 0.5; done" < /dev/null

for host in $workers; do
  echo "$host: the kubelet uses the new name"
  on m1 'cat /etc/kubernetes/pki/ca.crt' < /dev/null | on "$host" 'cat > /etc/kubernetes/pki/ca.crt'
  on "$host" "sed -i 's/$own/cluster-endpoint/g' /etc/kubernetes/kubelet.conf && systemctl restart containerd kubelet" < /dev/null
done
on m1 "$kubectl wait --for=condition=Ready nodes --all --timeout=120s > /dev/null" < /dev/null
