#!/bin/sh
# Functions for the programs that restart components of the control plane.
# uses: deadline.sh processes.sh static-pod.sh
proc=${proc:-/proc}

# runs UNIT LINK: whether its process has the program that the link names.
runs() {
  process=$(processes "$1")
  [ -n "$process" ] && [ "$(readlink -f "$proc/$process/exe")" = "$(readlink -f "$2")" ]
}

# end COMPONENT…: asks them to end, and waits for that for up to a minute. An apiserver first reports for some seconds that it will, in
# which clients go to other control-plane nodes, and then answers the requests that it still has.
end() {
  ending=$(processes "$@")
  # shellcheck disable=SC2086 # several processes
  [ -z "$ending" ] || kill $ending 2> /dev/null
  retry 60 0.2 have_ended || true
}
have_ended() { for process in $ending; do [ ! -e "$proc/$process" ] || return 1; done; }

# start_seconds SECONDS: these, and 100 for each GB of the etcd on this host, which reads all of it when it starts. At most 600 more.
start_seconds() (
  stacked=$(flag_of etcd data-dir 2> /dev/null)
  bytes=$(stat -c %s "${stacked:-/var/lib/trivet-etcd}/member/snap/db" 2> /dev/null) || bytes=0
  echo $(($1 + (bytes > 6000000000 ? 600 : bytes / 10000000)))
)

# Without $member and its files: the static pod on this host. Its etcdctl is another file after each restart.
etcd_ctl() (
  pki=/etc/kubernetes/pki/etcd
  find_etcdctl
  etcdctl --command-timeout=5s --endpoints="https://${member:-127.0.0.1}:2379" \
    --cacert="${ca:-$pki/ca.crt}" --cert="${cert:-$pki/server.crt}" --key="${key:-$pki/server.key}" "$@"
)

# Whether the member reads with a quorum. "endpoint health" also fails for an alarm, which a new setting may be about to repair.
etcd_answers() { etcd_ctl get health > /dev/null 2>&1; }

# hand_over ADDRESS: an election takes a second, a handover a few milliseconds. Fails without harm if this member does not lead.
hand_over() {
  [ -n "$1" ] || return 0
  id=$(etcd_ctl member list | grep -F ", https://$1:2380, " | cut -d , -f 1)
  [ -z "$id" ] || etcd_ctl move-leader "$id" > /dev/null 2>&1
}
