#!/bin/sh
# Prints the arguments with which the components of this host run, and the modes of their files.
# uses: processes.sh
exec 2> /dev/null
section() { printf '\n==section %s\n' "$1"; }
value() { printf '%s\n' "$arguments" | sed -n "/^--$1\$/N; s/^--$1[=[:space:]]//p" | tail -n 1; }

data='' config=''
for component in kube-apiserver kube-controller-manager kube-scheduler etcd kubelet.service; do
  process=$(processes $component | head -n 1)
  [ -n "$process" ] || continue
  arguments=$(tr '\0' '\n' < "/proc/$process/cmdline")
  section "${component%.service}" && printf '%s\n' "$arguments"
  case $component in
    kube-apiserver) section admission && cat "/proc/$process/root$(value admission-control-config-file)" ;;
    etcd) data=$(value data-dir) ;;
    kubelet.service) config=$(value config) && section kubelet-config && cat "$config" ;;
  esac
done

section files
stat -Lc 'data %a %U:%G %n' "$data"
stat -Lc 'config %a %U:%G %n' "$config"
systemctl show --value -p FragmentPath -p DropInPaths kubelet | tr ' ' '\n' | grep -E '(\.service|kubeadm\.conf)$' | xargs stat -Lc 'unit %a %U:%G %n'
find -L /etc/kubernetes/*.conf /etc/kubernetes/manifests /etc/kubernetes/pki -printf 'file %m %u:%g %p\n'

# Listens at port 10249, and not on loopback.
section proxy-metrics
grep -hE ':2809 [0:]+ 0A' /proc/net/tcp /proc/net/tcp6 | grep -v '0100007F:2809'
