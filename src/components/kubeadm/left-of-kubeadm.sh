#!/bin/sh
# Prints what undo-kubeadm.sh has left. Programs of the same names outside the host's pods are not the cluster's.

if systemctl -q is-active kubelet; then echo 'unit kubelet runs'; fi
for p in /proc/[0-9]*; do
  read -r c < "$p/comm" || continue
  case $c in
    kube-apiserver|kube-proxy|kube-scheduler|kube-controller) grep -q ':[/]kubepods' "$p/cgroup" && echo "process $c" ;;
    containerd-shim*)
      tr '\0' ' ' < "$p/cmdline" | grep -q -e '-namespace k8s.io ' &&
        [ "$(readlink "$p/ns/pid")" = "$(readlink /proc/self/ns/pid)" ] && echo "process $c"
      ;;
  esac
done 2> /dev/null
for t in 'ip kube-proxy' 'ip6 kube-proxy'; do if nft list table $t > /dev/null 2>&1; then echo "nftables table $t"; elif [ $? -gt 128 ]; then echo "perhaps nftables table $t: nft crashes"; fi; done
nft list ruleset 2> /dev/null | grep -o 'chain KUBE-[A-Z0-9-]*' | sort -u
