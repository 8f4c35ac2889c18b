#!/bin/sh
# Gives the control plane and the services of a node CPU time before its pods, and etcd the disk before all others. The kubelet and systemd
# write their own weights again at any time. The reasons are in docs/decisions/0053-the-control-plane-first.md.
#   watch     sets the weights every second; those of services, and on a worker, every five
#   check     prints the groups that lack theirs
#   restore   gives all of them the weights of the kubelet and systemd again
# uses: polling.sh priority/kept-pages.sh priority/paced-writes.sh
set -u
: "${node:?}" "${logs:?of pods}" "${services:?}" "${control_plane?yes or empty}" "${state:?directory on a tmpfs}"
cgroups=${cgroups:-/sys/fs/cgroup}
if [ -e "$cgroups/cgroup.controllers" ]; then
  cpu=$cgroups file=cpu.weight threads=cgroup.threads usual=100 core=39 most=10000 second=1000000
else
  cpu=$cgroups/cpu file=cpu.shares threads=tasks usual=1024 core=1024 most=262144 second=1000000000
fi

# look GROUP: sets $weight, $given to the weight that it has from the kubelet or systemd, and $ours to the last one of this program.
look() {
  read -r weight 2> /dev/null < "$1/$file" || return
  read -r given ours _ 2> /dev/null < "$state/${1##*/}" || given=$weight ours=$weight
  noted="$given $ours"
  [ "$weight" = "$ours" ] || given=$weight
}

# weigh GROUP WEIGHT: after `look`. Never less than the given weight. Sets $ours.
weigh() {
  ours=$(($2 > most ? most : $2))
  [ "$ours" -ge "$given" ] || ours=$given
  [ "$noted" = "$given $ours" ] || echo "$given $ours $1" > "$state/${1##*/}"
  [ "$weight" = "$ours" ] || echo "$ours" 2> /dev/null > "$1/$file"
}

keep() {
  read -r weight 2> /dev/null < "$1/$file" || return 0
  [ "$weight" = "$2" ] || ! look "$1" || weigh "$1" "$2"
}

# Sets $used to the CPU time of a group so far.
usage() {
  if [ $file = cpu.weight ]; then read -r _ used < "$1/cpu.stat"; else read -r used < "$cgroups/cpuacct${1#"$cpu"}/cpuacct.usage"; fi 2> /dev/null || used=0
}

# lift GROUP FIRST ALL CEILING: after `look`. A group has the control plane and other pods, which must not gain from its weight. So that
# doubles only while the control plane has used half of the group's time (FIRST of ALL), and falls back below a quarter: to the weight of
# a core at least, as a kubelet that restarts takes that of its Burstable pods away for a minute.
lift() {
  if [ "$2" -lt 0 ] || [ "$3" -le 0 ]; then
    : # A pod has been replaced.
  elif [ $(($2 * 2)) -ge "$3" ]; then
    ours=$((ours * 2))
  elif [ $(($2 * 4)) -lt "$3" ]; then
    ours=$given
  fi
  weigh "$1" $((ours > $4 ? $4 : ours < core ? core : ours))
}

# Sets $pods and $class, the groups of all pods and of the burstable ones, and $first to those of the static pods in kube-system, $etcd to
# one of them, and $apiserver. The uid of a static pod has no dashes. The kubelet's driver, systemd or cgroupfs, decides the names.
find_groups() {
  first='' etcd='' apiserver=''
  if [ -d "$cpu/kubepods.slice" ]; then pods=$cpu/kubepods.slice class=$pods/kubepods-burstable.slice; else pods=$cpu/kubepods class=$pods/burstable; fi
  for log in "$logs"/kube-system_*-"$node"_*; do
    uid=${log##*_}
    case $uid in *[!0-9a-f]*) continue ;; esac
    for group in "$class/kubepods-burstable-pod$uid.slice" "$class/pod$uid" "$pods/kubepods-pod$uid.slice" "$pods/pod$uid"; do
      [ -d "$group" ] || continue
      first="$first $group"
      case ${log##*/} in "kube-system_etcd-${node}_$uid") etcd=$group ;; kube-system_kube-apiserver-*) apiserver=$group ;; esac
      break
    done
  done
}

# A flood of requests must not starve etcd and the leaders of the controllers.
wanted() { if [ "$1" = "$apiserver" ]; then wanted=$((most / 2)); else wanted=$most; fi; }

# Sets $found to the threads of etcd. crun puts them into a group below that of the container.
find_etcd() {
  content='' found=''
  for list in ${etcd:+"$etcd"/*/"$threads" "$etcd"/*/container/"$threads"} "$cpu/system.slice/trivet-etcd.service/$threads"; do
    [ -e "$list" ] || continue
    slurp "$list"
    found="$found $content"
  done
}

# After find_groups.
round() {
  sum=0
  for group in $first; do
    wanted "$group"
    keep "$group" "$wanted"
    usage "$group"
    sum=$((sum + used))
  done
  if look "$pods"; then
    base=$((given > usual ? given : usual))
    if [ -z "$first" ]; then weigh "$pods" 0; else
      usage "$pods"
      lift "$pods" $((sum - had_first)) $((used - had_pods)) $((base * 4))
      had_pods=$used
    fi
    keep "$cpu/system.slice" $((ours / 2 > base ? ours / 2 : base))
    if [ -n "$first" ] && look "$class"; then
      usage "$class"
      lift "$class" $((sum - had_first)) $((used - had_class)) $((base * 16))
      had_class=$used
    fi
  fi
  had_first=$sum
}

# keep_pages yes|no: after find_groups.
# shellcheck disable=SC2086 # words
keep_pages() {
  if [ -z "$control_plane" ]; then
    :
  elif [ $file = cpu.shares ]; then
    confine "$pods" "$1" "$first"
  elif [ "$1" = yes ]; then
    protect "$pods" "$class" max $first
  else
    protect "$pods" "$class" 0 $first
  fi
}

# kube-proxy requests nothing, and while it waits, Services lead to pods that have ended. It comes first in its class. That weighs as much as
# a core, except for a minute after the others in it have taken a second of CPU time in five.
serve_proxy() {
  for log in "$logs"/kube-system_kube-proxy-*; do
    uid=${log##*_}
    for group in "$pods"/*besteffort*/*pod"${uid%%-*}"*; do
      [ -d "$group" ] || continue
      keep "$group" $most
      usage "$group"
      others=$((-used))
      usage "${group%/*}"
      others=$((others + used))
      barred=$((others - ${had_others:-$others} > second ? 12 : ${barred:-0} - 1)) had_others=$others
      if look "${group%/*}"; then weigh "${group%/*}" $((barred > 0 ? 0 : core)); fi
      return
    done
  done
}

# What changes rarely.
slow_round() {
  serve_proxy
  keep_pages yes
  for service in $services; do keep "$cpu/system.slice/$service.service" $((usual * 10)); done
  find_etcd
  [ -n "$found" ] || return 0
  # shellcheck disable=SC2086 # words
  [ "$found" = "$had_etcd" ] || ionice -c 1 -n 4 -p $found 2> /dev/null
  [ -n "$disk" ] || [ "$found" = "$had_etcd" ] || find_disk
  had_etcd=$found
}

lacking() {
  find_groups
  for group in $first; do
    wanted "$group"
    if look "$group" && [ "$weight" -lt "$wanted" ]; then echo "${group#"$cpu"/}"; fi
  done
  look "$pods" || return 0
  base=$given
  if look "$cpu/system.slice" && [ "$weight" -lt "$base" ]; then echo system.slice; fi
}

case ${1:-} in
  watch)
    in_bash "$@"
    had_first=0 had_pods=0 had_class=0 had_etcd='' had_groups='' rounds=0
    find_groups
    while :; do
      # A new pod may take all memory within seconds.
      set -- "$pods"/*/*pod* "$logs"/kube-system_*
      if [ $((rounds % 5)) -eq 0 ] || [ "$*" != "$had_groups" ]; then
        find_groups
        slow_round
      fi
      round
      if [ -z "$control_plane" ]; then
        :
      elif [ $file = cpu.shares ]; then
        [ -z "$disk" ] || pace_writes
      # systemd resets the protection whenever the kubelet updates the class, once a minute.
      elif [ -n "$first" ] && read -r kept 2> /dev/null < "$class/memory.min" && [ "$kept" = 0 ]; then
        keep_pages yes
      fi
      had_groups=$*
      # A worker has nothing that follows the load.
      if [ -n "$control_plane" ]; then rounds=$((rounds + 1)) && pause 1; else pause 5; fi
    done
    ;;
  # A group that has just been written gets its weight within a round.
  check) [ -z "$(lacking)" ] || { sleep 6 && lacking; } ;;
  restore)
    for note in "$state"/*; do
      if read -r _ _ group 2> /dev/null < "$note" && look "$group"; then weigh "$group" 0; fi
    done
    find_groups
    keep_pages no
    find_disk
    limit_writes ''
    find_etcd
    # shellcheck disable=SC2086 # words
    [ -z "$found" ] || ionice -c 2 -n "$([ -n "$etcd" ] && echo 4 || echo 0)" -p $found 2> /dev/null || true
    ;;
  *)
    echo 'usage: priority watch|check|restore' >&2
    exit 2
    ;;
esac
