#!/bin/sh
# Functions that add this host's member to a running etcd, as a learner until it has all data.
# uses: deadline.sh
: "${name:?of the member}" "${address:?of this host}" "${endpoints:?of the running members}" "${ca:?}" "${cert:?}" "${key:?}"
: "${config:?etcd.yaml}" "${data:?directory}" "${unit:?}" "${joining:?path of a marker: the data are those of an unfinished join}"
run=${run:-/run}
peer=https://$address:2380

etcd_at() (urls=$1 && shift && exec etcdctl --endpoints="$urls" --cacert="$ca" --cert="$cert" --key="$key" --command-timeout=5s "$@")
etcd() { etcd_at "$endpoints" "$@"; }
# Sets $self to this host's line: "8e9e05c52164694d, started, e4, https://192.0.2.34:2380, https://192.0.2.34:2379, false".
find_self() {
  members=$(etcd member list) && [ -n "$members" ] || return 1
  self=$(printf '%s\n' "$members" | grep -F ", $peer, " || true)
}
# A member votes from its promotion on, also while it is still "unstarted": it has not published its name yet.
votes() { case $self in *', false') ;; *) return 1 ;; esac }

# start_unit INITIAL-CLUSTER: for a hosted member. Its first start has a configuration of its own: with that, a member that has lost its data
# would start again, and has forgotten its votes. A killed run leaves it behind.
first=$run/trivet-etcd-join.yaml
override=$run/systemd/system/$unit.d
start_unit() {
  mkdir -p "$override" || return
  sed -e "s|^initial-cluster: .*|initial-cluster: $1|" -e 's|^initial-cluster-state: .*|initial-cluster-state: existing|' "$config" > "$first" || return
  chmod 644 "$first"
  printf '[Service]\nExecStart=\nExecStart=/usr/local/bin/etcd --config-file=%s\n' "$first" > "$override/join.conf"
  systemctl daemon-reload && systemctl start "$unit"
}
forget_first_start() { [ ! -e "$override" ] || { rm -rf -- "$override" "$first"; systemctl daemon-reload; }; }

# etcd accepts one learner at a time: others are left from interrupted joins too.
no_learners() {
  find_self || return
  learners=$(printf '%s\n' "$members" | grep ', true$' | cut -d , -f 1)
  for id in $learners; do etcd member remove "$id"; done
  [ -z "$learners" ] || { find_self && ! printf '%s\n' "$members" | grep -q ', true$'; }
}
is_listed() { find_self && [ -n "$self" ]; }
add() { is_listed || { etcd member add "$name" --learner --peer-urls="$peer"; is_listed; }; }
promote() { etcd member promote "${self%%,*}"; find_self && votes; }

# join_member START: deletes the member's data, which must not run, and begins again. START INITIAL-CLUSTER starts it.
join_member() {
  touch "$joining" && sync "$joining" && retry 60 2 no_learners || return
  # An interrupted run may have asked for the promotion: then this member has just become a voter, and keeps its data.
  if ! votes; then
    rm -rf -- "${data:?}/member" || return
    # For some seconds after another change, etcd refuses the next one.
    retry 60 2 add || return
    # At its first start, a new member must know exactly the present ones.
    "$1" "$(printf '%s\n' "$members" | awk -F ', ' -v name="$name" -v peer="$peer" \
      '{ printf "%s%s=%s", (NR > 1 ? "," : ""), ($4 == peer ? name : $3 == "" ? "member" NR : $3), $4 }')" || return
    # etcd refuses to promote a learner until it has almost all data. The limit begins again while they arrive.
    received=''
    until promote; do
      size=$(du -sk "$data/member/snap" 2> /dev/null | cut -f 1)
      [ "${size:-0}" -le "${received:--1}" ] || received=${size:-0} due=$(deadline 300)
      if passed "$due"; then return 1; fi
      sleep 1
    done
  fi
  rm -f -- "$joining"
}
