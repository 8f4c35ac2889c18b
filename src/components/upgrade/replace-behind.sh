#!/bin/sh
# Replaces the manifests of etcd and of the apiserver beside it, so that no client waits for an etcd that restarts: the apiserver ends first.
# The kubelet is stopped meanwhile: a running one would wait 10 to 15 s before it starts a pod that replaces another.
# Arguments: the programs that replace each manifest (replace-file.sh), the apiserver's first. Standard input: the manifests in base64, a line
# each; an empty line if etcd is elsewhere.
# uses: upgrade/restarts.sh settings/running-manifest.sh
set -u
: "${successor?address of a member that can lead etcd, or empty}"
manifests=${manifests:-/etc/kubernetes/manifests}
IFS= read -r apiserver
IFS= read -r etcd

# differs NAME BASE64: whether the manifest on this host is another one. is_due: that, or the component is not known to run with it.
differs() { [ -n "$2" ] && ! printf %s "$2" | base64 -d | cmp -s - "$manifests/$1.yaml"; }
is_due() { differs "$@" || [ -e "$manifests/.$1.yaml.trivet-former" ] || lags "$1" "$manifests/$1.yaml"; }

replacing='' written=''
# write NAME BASE64 PROGRAM: returns once the manifest is there. The program goes on until the component runs with it.
write() {
  printf %s "$2" | base64 -d | sh -c "$3" &
  replacing="$replacing $!"
  while kill -0 $! 2> /dev/null && differs "$1" "$2"; do sleep 0.1; done
  ! differs "$1" "$2" && written="$written $1"
}

# follow_back NAME BASE64: if its program has restored the former manifest. A kubelet that has not reached its apiserver since it started
# ends no pod, and so it would never start the former one.
restored=
follow_back() {
  case $restored in *"$1"*) return ;; esac
  case $written in *"$1"*) differs "$1" "$2" || return ;; *) return ;; esac
  restored="$restored $1"
  systemctl stop kubelet
  end "$1"
  systemctl start kubelet
}

end_both() {
  if is_due kube-apiserver "$apiserver"; then write kube-apiserver "$apiserver" "$1" || return; fi
  end kube-apiserver
  is_due etcd "$etcd" && write etcd "$etcd" "$2" || return
  hand_over "$successor"
  end etcd
}

for component in kube-apiserver ${etcd:+etcd}; do refuse_copies "$component" "$manifests/$component.yaml" || exit 1; done
trap 'systemctl start kubelet; exit 143' HUP INT TERM PIPE
systemctl stop kubelet
end_both "$@"
systemctl start kubelet
code=$?
for program in $replacing; do
  while kill -0 "$program" 2> /dev/null; do
    follow_back kube-apiserver "$apiserver"
    follow_back etcd "$etcd"
    sleep 0.5
  done
  wait "$program" || code=$?
done
exit $code
