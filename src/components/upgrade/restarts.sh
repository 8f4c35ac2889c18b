#!/bin/sh
# Functions for the programs that restart components of the control plane.
proc=${proc:-/proc}

# processes NAME…: without those in pods with a network of their own, such as a user's etcd. The kernel keeps 15 characters of a name.
processes() {
  grep -lsxF "$(printf '%.15s\n' "$@")" "$proc"/[0-9]*/comm | while read -r found; do
    found=${found%/comm}
    # shellcheck disable=SC3013 # dash and bash have -ef
    if [ ! -e "$found/ns/net" ] || [ "$found/ns/net" -ef "$proc/1/ns/net" ]; then echo "${found##*/}"; fi
  done
}

# runs NAME LINK: whether a process has the program that the link names.
runs() {
  for process in $(processes "$1"); do
    [ "$(readlink -f "$proc/$process/exe")" = "$(readlink -f "$2")" ] && return
  done
  return 1
}

# end NAME…: asks these components to end, and waits for that for up to a minute. An apiserver first reports for some seconds that it will, in
# which clients go to other control-plane nodes, and then answers the requests that it still has.
end() {
  ending=$(processes "$@")
  # shellcheck disable=SC2086 # several processes
  [ -z "$ending" ] || kill $ending 2> /dev/null
  tries=0
  for process in $ending; do
    while [ -e "$proc/$process" ] && [ $tries -lt 300 ]; do
      sleep 0.2
      tries=$((tries + 1))
    done
  done
}

# Without $member and its files: the static pod on this host.
etcd_ctl() {
  pki=/etc/kubernetes/pki/etcd
  etcdctl --command-timeout=5s --endpoints="https://${member:-127.0.0.1}:2379" \
    --cacert="${ca:-$pki/ca.crt}" --cert="${cert:-$pki/server.crt}" --key="${key:-$pki/server.key}" "$@"
}

# hand_over ADDRESS: an election takes a second, a handover a few milliseconds. Fails without harm if this member does not lead.
hand_over() {
  [ -n "$1" ] || return 0
  id=$(etcd_ctl member list | grep -F ", https://$1:2380, " | cut -d , -f 1)
  [ -z "$id" ] || etcd_ctl move-leader "$id" > /dev/null 2>&1
}

# Deadlines go by the kernel's clock: a check that gets no answer takes seconds, and the former version must start again before the engine ends
# the program.
uptime() { cut -d . -f 1 "$proc/uptime"; }
