#!/bin/sh
# Functions of priority.sh that slow the writes of pods down while etcd's disk is congested. No I/O priority helps once the data are in the
# disk's own cache: each flush of etcd waited for all of them, for up to a second (measured).
# shellcheck disable=SC2154 # the variables of priority.sh
devices=${devices:-/sys/dev/block}
disk='' pace='' calm=0 had_disk=''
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

# After find_groups, once a second. $pace, in MB/s for each pod, halves while the disk is congested, grows otherwise, and ends after a minute.
pace_writes() {
  if congested && [ "$mb" -ge $least_mb ]; then
    [ -n "$pace" ] || echo "etcd's disk $disk is congested at $mb MB/s: limiting the writes of pods"
    pace=$(((${pace:-mb} < mb ? ${pace:-mb} : mb) / 2)) calm=0
    [ "$pace" -ge $least_mb ] || pace=$least_mb
  elif [ -z "$pace" ]; then
    return
  elif [ $((calm += 1)) -lt 60 ]; then
    pace=$((pace + pace / 16))
  else
    pace=''
    echo 'the writes of pods are no longer limited'
  fi
  limit_writes "${pace:+$pace$signature}"
}

# limit_writes BYTES: in a second; empty for no limit. With cgroup v1, that of a pod would not apply to its containers.
limit_writes() {
  for group in "$pods"/*pod[0-9a-f]* "$pods"/*/*pod[0-9a-f]*; do
    if [ "$file" = cpu.weight ]; then
      throttle "wbps=${1:-max}" "$group/io.max"
    else
      throttle "${1:-0}" "$cgroups/blkio${group#"$cpu"}"/*/blkio.throttle.write_bps_device
    fi
  done
}

# throttle VALUE FILE…: of $group. Leaves the limits of others alone. A pod of the control plane may have got one before it was known.
throttle() {
  value=$1
  shift
  case "$first " in *" $group "*) case $value in wbps=*) value=wbps=max ;; *) value=0 ;; esac ;; esac
  for limits; do
    [ -e "$limits" ] || continue
    slurp "$limits"
    case $value,$content in 0, | wbps=max,) ;; *, | *,*"$signature"*) echo "$disk $value" 2> /dev/null > "$limits" ;; esac
  done
}
