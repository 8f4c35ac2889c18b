#!/bin/sh
# join-etcd.sh join: adds this host's member to a running etcd, as a learner until it has all data. join-etcd.sh check: exits 0 if it votes.
# uses: deadline.sh
set -u
: "${name:?of the member}" "${address:?of this host}" "${endpoints:?of the running members}" "${ca:?}" "${cert:?}" "${key:?}"
: "${config:?etcd.yaml}" "${data:?directory}" "${unit:?}" "${joining:?path of a marker: the data are those of an unfinished join}"
run=${run:-/run}
peer=https://$address:2380

etcd() { etcdctl --endpoints="$endpoints" --cacert="$ca" --cert="$cert" --key="$key" --command-timeout=5s "$@"; }
# Sets $self to this host's line: "8e9e05c52164694d, started, e4, https://192.0.2.34:2380, https://192.0.2.34:2379, false".
find_self() {
  members=$(etcd member list) && [ -n "$members" ] || return 1
  self=$(printf '%s\n' "$members" | grep -F ", $peer, " || true)
}
# A member votes from its promotion on, also while it is still "unstarted": it has not published its name yet.
votes() { case $self in *', false') ;; *) return 1 ;; esac }

find_self || exit 1
if [ "${1:-}" = check ]; then
  votes && [ ! -e "$joining" ]
  exit
fi

# The first start has a configuration of its own, which a killed run leaves behind.
first=$run/trivet-etcd-join.yaml
override=$run/systemd/system/$unit.d
trap '[ ! -e "$override" ] || { rm -rf -- "$override" "$first"; systemctl daemon-reload; }' EXIT
trap 'exit 143' HUP INT TERM

if votes; then
  rm -f -- "$joining"
  exit
fi
systemctl stop "$unit" 2> /dev/null
if [ -e "$data/member" ] && [ ! -e "$joining" ]; then
  echo "$data has the data of a member that etcd does not know: the host was removed from the cluster"
  exit 1
fi
touch "$joining" && sync "$joining" || exit 1
# The join begins again. etcd accepts one learner at a time: others are left from interrupted joins too.
no_learners() {
  find_self || return
  learners=$(printf '%s\n' "$members" | grep ', true$' | cut -d , -f 1)
  for id in $learners; do etcd member remove "$id"; done
  [ -z "$learners" ] || { find_self && ! printf '%s\n' "$members" | grep -q ', true$'; }
}
retry 60 2 no_learners || exit 1
# An interrupted run may have asked for the promotion: then this member has just become a voter, and keeps its data.
if votes; then
  rm -f -- "$joining"
  exit
fi
rm -rf -- "${data:?}/member" || exit 1

# For some seconds after another change, etcd refuses the next one.
is_listed() { find_self && [ -n "$self" ]; }
add() { is_listed || { etcd member add "$name" --learner --peer-urls="$peer"; is_listed; }; }
retry 60 2 add || exit 1

# At its first start, a new member must know exactly the present ones. Later starts ignore this, and must not have this configuration: with
# it, a member that has lost its data would start again, and has forgotten its votes.
initial=$(printf '%s\n' "$members" | awk -F ', ' -v name="$name" -v peer="$peer" \
  '{ printf "%s%s=%s", (NR > 1 ? "," : ""), ($4 == peer ? name : $3 == "" ? "member" NR : $3), $4 }')
mkdir -p "$override" || exit 1
sed -e "s|^initial-cluster: .*|initial-cluster: $initial|" -e 's|^initial-cluster-state: .*|initial-cluster-state: existing|' "$config" > "$first" || exit 1
chmod 644 "$first"
printf '[Service]\nExecStart=\nExecStart=/usr/local/bin/etcd --config-file=%s\n' "$first" > "$override/join.conf"
systemctl daemon-reload && systemctl start "$unit" || exit 1

# etcd refuses to promote a learner until it has almost all data. The limit begins again while they arrive.
received=''
promote() { etcd member promote "${self%%,*}"; find_self && votes; }
until promote; do
  size=$(du -sk "$data/member/snap" 2> /dev/null | cut -f 1)
  [ "${size:-0}" -le "${received:--1}" ] || received=${size:-0} due=$(deadline 300)
  if passed "$due"; then exit 1; fi
  sleep 1
done
rm -f -- "$joining"
