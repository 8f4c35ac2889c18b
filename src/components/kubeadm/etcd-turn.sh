#!/bin/sh
# Joins etcd when no other host is joining it. etcd accepts one learner at a time and refuses another one, but 3.7.4 forgets the refusal when it
# restarts: then it tries several times a second to reach the refused member, which costs up to a third of a core.
# uses: deadline.sh
: "${own:?https://ADDRESS:2380}" "${earlier?URLs of hosts that join first}" "${endpoints:?of etcd}" "${config:?of kubeadm join}"
pki=/etc/kubernetes/pki/etcd

# others: one member a line, which ends in true for a learner.
others() {
  etcdctl --command-timeout=4s --dial-timeout=2s --endpoints="$endpoints" --cacert=$pki/ca.crt --cert=$pki/server.crt --key=$pki/server.key \
    member list 2> /dev/null | grep -vF "$own"
}

# The others go first for 10 s at most, as they may fail.
my_turn() {
  list=$(others)
  case $list in '' | *', true'*) return 1 ;; esac
  if passed "$others_first"; then return 0; fi
  for url in $earlier; do
    case $list in *"$url"*) ;; *) return 1 ;; esac
  done
}

# The manifest of an earlier attempt may name other members. A kubelet that has never reached an apiserver would not replace its pod.
manifest=${manifest:-/etc/kubernetes/manifests/etcd.yaml}
if [ -e "$manifest" ] && [ ! -e "${data:-/var/lib/etcd}/member" ]; then
  rm -f "$manifest"
  systemctl restart kubelet
fi

command -v etcdctl > /dev/null || exec kubeadm join phase etcd-join --config "$config"
others_first=$(deadline 10)
retry 40 0.5 my_turn
exec kubeadm join phase etcd-join --config "$config"
