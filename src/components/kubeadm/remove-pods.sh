#!/bin/sh
# Stops the kubelet, removes its pods through the container runtime at $socket, and unmounts their volumes.
# kubeadm reset would also empty the directories of manifests, keys and the kubelet, whoever has files there: it runs with those hidden.
# Without a kubeconfig, it does not contact the cluster, whose endpoint may be gone already. The kernel writes a space in a mount's path
# as \040, which printf %b decodes.

systemctl stop kubelet 2> /dev/null
if command -v kubeadm > /dev/null; then
  unshare --mount --propagation slave sh -ec '
    for directory in /var/lib /etc/kubernetes; do [ ! -d $directory ] || mount -t tmpfs none $directory; done
    kubeadm reset -f "$@" --skip-phases=remove-etcd-member --kubeconfig /run/trivet/none' reset ${socket:+--cri-socket "$socket"}
fi
kubelet=$(readlink -m /var/lib/kubelet)
while read -r _ _ _ _ m _; do printf '%b\n' "$m"; done < /proc/self/mountinfo | sort -r | while IFS= read -r m; do
  case $m in "$kubelet/pods/"* | "$kubelet/plugins/"*) umount "$m" 2> /dev/null || umount -l "$m" ;; esac
done
