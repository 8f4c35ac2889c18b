#!/bin/sh
# Functions that find a component by its pod or its unit. A process name proves nothing: users run programs called etcd too.

# processes COMPONENT…: prints their process ids. A component is a systemd unit (kubelet.service), a static pod of the control plane (etcd,
# kube-apiserver, kube-controller-manager, kube-scheduler), or an add-on in kube-system (kube-proxy, coredns).
processes() (
  for component; do
    case $component in
      *.service) systemctl show --property=MainPID "$component" 2> /dev/null | sed -n 's/^MainPID=\([1-9]\)/\1/p' ;;
      *) pod_processes "$component" | cut -d ' ' -f 1 ;;
    esac
  done
)

# pod_processes COMPONENT: prints lines "PROCESS POD-UID". The name tells it from the pod's other processes; the kernel keeps 15 characters.
pod_processes() (
  uids=$(pod_logs "$1" | sed 's|/[^/]*$||; s|.*_||')
  for process in $(grep -lsxF "$(printf %.15s "$1")" "${proc:-/proc}"/[0-9]*/comm | sed 's|/comm$||'); do
    for uid in $uids; do
      # systemd's cgroups have _ for -. Without cgroupsPerQOS a pod has no cgroup, but its container mounts a file of the pod's directory.
      if grep -qs "pod$(echo "$uid" | tr - .)" "$process/cgroup" || grep -qs "/$uid/containers/$1/[^ ]* /dev/" "$process/mountinfo"; then
        echo "${process##*/} $uid"
      fi
    done
  done
)

# pod_logs COMPONENT: prints the kubelet's log directories of its pods, kube-system_POD_UID/CONTAINER, with any container runtime. The uid of
# a static pod is a digest, without dashes. Its name ends in that of the node: etcd-m1 is the component, etcd-events-m1 is not.
pod_logs() (
  [ -n "${pods:-}" ] || pods=$(sed -n 's/^podLogsDir: *"*\([^"]*\).*/\1/p' /var/lib/kubelet/config.yaml 2> /dev/null) || true
  for directory in "${pods:-/var/log/pods}"/kube-system_*/*; do [ ! -d "$directory" ] || echo "$directory"; done | awk -F / -v name="$1" '
    { split($(NF - 1), pod, "_"); node = substr(pod[2], length($NF) + 2) }
    index(pod[2], $NF "-") != 1 { next }
    $NF !~ /^(etcd|kube-apiserver|kube-controller-manager|kube-scheduler)$/ { if ($NF == name) print; next }
    pod[3] ~ /-/ { next }
    own == "" || length(node) < length(own) { own = node }
    $NF == name { nodes[$0] = node }
    END { for (directory in nodes) if (nodes[directory] == own) print directory }' | sort
)

# find_etcdctl: few users of kubeadm install etcdctl and etcdutl on their hosts; the container of a stacked etcd has both.
find_etcdctl() {
  command -v etcdctl > /dev/null || for etcd_process in $(processes etcd); do PATH=$PATH:${proc:-/proc}/$etcd_process/root/usr/local/bin; done
}
