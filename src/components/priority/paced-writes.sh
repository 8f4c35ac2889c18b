#!/bin/sh
# Functions of priority.sh that slow the writes of pods down while they congest etcd's disk, with cgroup v1. No I/O priority helps once the
# data are in the disk's own cache: each flush of etcd waited for all of them, for up to a second (measured).
# shellcheck disable=SC2154 # the variables of priority.sh
devices=${devices:-/sys/dev/block} proc=${proc:-/proc}
disk='' pace='' calm=0 had_disk='' written='' writers=''
slow_ms=50 least_mb=16
# A limit with these last digits is one of this program.
signature=004711

# Sets $disk to the numbers of the disk with etcd's data, if there is one.
find_disk() {
  disk=$({ findmnt -nro MAJ:MIN -T /var/lib/trivet-etcd || findmnt -nro MAJ:MIN -T /var/lib/etcd; } 2> /dev/null | tail -n 1)
  [ ! -e "$devices/$disk/partition" ] || read -r disk < "$devices/$disk/../dev"
}

# Sets $mb to what was written since the last call. Succeeds if writes or flushes were slow on average. Linux counts flushes since 5.5.
congested() {
  read -r _ _ _ _ writes _ sectors write_ms _ _ _ _ _ _ _ flushes flush_ms _ 2> /dev/null < "$devices/$disk/stat" || return
  # shellcheck disable=SC2086 # words
  set -- $had_disk
  had_disk="$sectors $writes $write_ms $flushes $flush_ms"
  [ $# -eq 5 ] || return
  mb=$(((sectors - $1) / 2000))
  [ $((write_ms - $3 > (writes - $2) * slow_ms || flush_ms - $5 > (flushes - $4) * slow_ms)) = 1 ]
}

# Adds the pods to $writers that have written much since the last call. An image pull or a package manager congests the disk too. The
# counters of cgroup v1 lack buffered writes, and count nothing before a group has a limit.
find_writers() {
  former=$written written=''
  for group in "$pods"/*pod[0-9a-f]* "$pods"/*/*pod[0-9a-f]*; do
    bytes=0
    for list in "$group"/*/cgroup.procs; do
      slurp "$list"
      for process in $content; do
        while read -r name amount; do [ "$name" != write_bytes: ] || bytes=$((bytes + amount)); done 2> /dev/null < "$proc/$process/io"
      done
    done
    written="$written $group=$bytes "
    case $former in *" $group="*) had=${former#*" $group="} ;; *) continue ;; esac
    [ $((bytes - ${had%% *})) -lt $((least_mb * 1000000)) ] || is_writer || writers="$writers $group "
  done
}
is_writer() { case $writers in *" $group "*) ;; *) return 1 ;; esac; }

# After find_groups, once a second. $pace, in MB/s for each writer, halves while the disk is congested, grows otherwise, and ends after a minute.
pace_writes() {
  if congested && [ "$mb" -ge $least_mb ]; then
    [ -n "$pace" ] || echo "etcd's disk $disk is congested at $mb MB/s: limiting the pods that write much"
    pace=$(((${pace:-mb} < mb ? ${pace:-mb} : mb) / 2)) calm=0
    [ "$pace" -ge $least_mb ] || pace=$least_mb
  elif [ -z "$pace" ]; then
    return
  elif [ $((calm += 1)) -lt 60 ]; then
    pace=$((pace + pace / 16))
  else
    pace='' written='' writers=''
    echo 'the writes of pods are no longer limited'
  fi
  [ -z "$pace" ] || find_writers
  limit_writes "${pace:+$pace$signature}"
}

# limit_writes BYTES: in a second, for the writers; empty for no limit on any pod. That of a pod would not apply to its containers.
# Leaves the limits of others alone. A pod of the control plane may have got one before it was known.
limit_writes() {
  for group in "$pods"/*pod[0-9a-f]* "$pods"/*/*pod[0-9a-f]*; do
    value=0
    case "$first " in *" $group "*) ;; *) ! is_writer || value=${1:-0} ;; esac
    for limits in "$cgroups/blkio${group#"$cpu"}"/*/blkio.throttle.write_bps_device; do
      [ -e "$limits" ] || continue
      slurp "$limits"
      case $value,$content in 0,) ;; *, | *,*"$signature"*) echo "$disk $value" 2> /dev/null > "$limits" ;; esac
    done
  done
}
