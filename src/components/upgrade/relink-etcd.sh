#!/bin/sh
# Restarts a member of an external etcd with another version. If it does not run, restores the former one and fails.
# Arguments: --check, or nothing.
# uses: upgrade/restarts.sh
set -u
: "${program:?path of the new etcd}" "${unit:?}" "${member:?address of this host}" "${successor?address of a member that can lead etcd, or empty}"
: "${apiserver?yes if the apiserver on this host uses no other member}" "${ca:?}" "${cert:?}" "${key:?}"
link=${link:-/usr/local/bin/etcd}
former=${former:-/var/lib/trivet/former-etcd}

if [ "${1-}" = --check ]; then
  [ ! -e "$former" ] && [ "$(readlink "$link")" = "$program" ] && runs "$unit" "$link"
  exit
fi

# Without a member, an apiserver lets its clients wait. It ends before: they go to other control-plane nodes, and the kubelet starts it again.
[ -z "$apiserver" ] || end kube-apiserver
hand_over "$successor"

# start TARGET: until the same process has been healthy for some seconds.
start() {
  ln -sfn -- "$1" "$link.trivet-new" && mv -fT -- "$link.trivet-new" "$link" || return
  systemctl restart "$unit" || return
  due=$(deadline "$(start_seconds 120)") steady=0 last=
  while [ $steady -lt 4 ]; do
    if passed "$due"; then return 1; fi
    sleep 1
    now=$(processes "$unit")
    if [ "$now" = "$last" ] && runs "$unit" "$link" && etcd_answers; then steady=$((steady + 1)); else steady=0; fi
    last=$now
  done
}
if [ ! -e "$former" ]; then readlink "$link" > "$former.new" && sync "$former.new" && mv -- "$former.new" "$former" || exit 1; fi
if start "$program"; then
  rm -f -- "$former"
  exit
fi
journalctl --no-pager --output=cat --lines=5 --unit="$unit"
if start "$(cat "$former")"; then
  rm -f -- "$former"
  echo 'etcd runs with its former version again'
else
  echo 'etcd does not run with its former version either'
fi
exit 1
