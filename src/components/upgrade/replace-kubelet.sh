#!/bin/sh
# Replaces the kubelet by another version. If it does not run, restores the former one and fails. Standard input: its configuration.
# To a kubelet of another minor, the static pods are new ones. It starts them beside the old ones, whose ports are taken, and ends those only once
# the apiserver serves: its clients would then wait for etcd. So the control plane on this host ends before, the apiserver first, while the
# kubelet is stopped and cannot restart it. After a power loss in between, the next boot starts everything.
# Arguments: --check, or nothing.
# uses: upgrade/restarts.sh apiserver-ready.sh
set -u
: "${program:?path of the new kubelet}" "${address:?of this host}" "${control_plane?its static pods besides the apiserver, or empty}" "${successor?address of a member that can lead etcd, or empty}"
link=${link:-/usr/local/bin/kubelet}
directory=${directory:-/var/lib/kubelet}
former=${former:-/var/lib/trivet/former-kubelet}

if [ "${1-}" = --check ]; then
  [ ! -e "$former" ] && [ "$(readlink "$link")" = "$program" ] && runs kubelet.service "$link"
  exit
fi

healthy() {
  curl -sf --noproxy '*' -o /dev/null --max-time 3 http://127.0.0.1:10248/healthz || return
  [ -z "$control_plane" ] || apiserver_ready "$address"
}
restarts() { systemctl show --property=NRestarts kubelet | tr -cd 0-9; }

stop() {
  systemctl stop kubelet
  [ -n "$control_plane" ] || return 0
  end kube-apiserver
  hand_over "$successor"
  # shellcheck disable=SC2086 # several names
  end $control_plane
}

# Starts the kubelet, and waits until the same processes have been healthy for some seconds.
start() {
  systemctl daemon-reload
  systemctl reset-failed kubelet 2> /dev/null
  restarted=$(restarts)
  systemctl start kubelet || return
  due=$(deadline "$(start_seconds 240)") steady=0 last=
  while [ $steady -lt "${settled:=4}" ]; do
    if passed "$due" || [ $(($(restarts) - restarted)) -ge 5 ]; then return 1; fi
    sleep 1
    now=$(processes kubelet.service kube-apiserver etcd)
    if [ "$now" = "$last" ] && runs kubelet.service "$link" && healthy; then steady=$((steady + 1)); else steady=0; fi
    last=$now
  done
}

# The link and the files with which the kubelet has run until now, complete or not there.
if [ ! -e "$former" ]; then
  rm -rf -- "$former.new"
  mkdir -m 700 "$former.new" && readlink "$link" > "$former.new/link" && cp -a "$directory/config.yaml" "$former.new/" || exit 1
  [ ! -e "$directory/kubeadm-flags.env" ] || cp -a "$directory/kubeadm-flags.env" "$former.new/" || exit 1
  sync "$former.new"/* && mv -- "$former.new" "$former" || exit 1
fi
set_link() { ln -sfn -- "$1" "$link.trivet-new" && mv -fT -- "$link.trivet-new" "$link"; }

new=$directory/.config.yaml.trivet-new
cp -a "$directory/config.yaml" "$new" && cat > "$new" || exit 1
stop
mv -f -- "$new" "$directory/config.yaml"
set_link "$program"
linked=$?
# Kubernetes 1.35 has removed this flag, which kubeadm wrote until 1.34 (kubernetes/kubernetes #133779).
obsolete=--pod-infra-container-image
"$link" $obsolete=none --version > /dev/null 2>&1 || sed -i "s/ *$obsolete=[^ \"]*//" "$directory/kubeadm-flags.env" 2> /dev/null
sync "$directory/config.yaml" "$directory/kubeadm-flags.env" 2> /dev/null
if [ $linked = 0 ] && start; then
  rm -rf -- "$former"
  exit
fi
journalctl --no-pager --output=cat --lines=5 --unit=kubelet
stop
set_link "$(cat "$former/link")"
# Complete or not at all: on a full disk, the kubelet keeps the configuration that it has.
restore() { cp -a "$former/$1" "$new" && sync "$new" && mv -f -- "$new" "$directory/$1"; }
restore config.yaml
[ ! -e "$former/kubeadm-flags.env" ] || restore kubeadm-flags.env
if start; then
  rm -rf -- "$former"
  echo 'the former kubelet runs again'
else
  echo 'the former kubelet does not run either'
fi
exit 1
