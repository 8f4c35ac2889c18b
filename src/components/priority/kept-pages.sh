#!/bin/sh
# Functions of priority.sh that keep the control plane's programs and etcd's data in memory. When all pods together reach their limit, the
# kernel drops those pages again and again before it ends the pod that eats memory: the API stood still for 12 s (measured).
# shellcheck disable=SC2154 # $cgroups and $cpu are those of priority.sh

# stat_of GROUP NAME NAME: sets $bytes to the sum of these lines of its memory.stat, which has them in this order.
stat_of() {
  bytes=0
  while read -r name amount; do
    case $name in "$2") bytes=$amount ;; "$3") bytes=$((bytes + amount)) && break ;; esac
  done 2> /dev/null < "$1/memory.stat"
}

# put FILE VALUE
put() { if read -r value 2> /dev/null < "$1" && [ "$value" != "$2" ]; then echo "$2" 2> /dev/null > "$1"; fi; }

# protect PODS CLASS max|0 GROUP…: with cgroup v2, the kernel takes nothing from these groups that they use or have mapped.
protect() {
  above="$1 $2" each=$3 kept=0
  shift 3
  for group; do
    stat_of "$group" anon file_mapped
    kept=$((kept + bytes))
    for inner in "$group" "$group"/*/ "$group"/*/container/; do put "${inner%/}/memory.min" "$each"; done
  done
  if [ "$each" = 0 ] || [ $# -eq 0 ]; then kept=0; else kept=$(((kept / step + 2) * step)); fi
  for group in $above; do put "$group/memory.min" $kept; done
}

step=67108864
# A limit with this remainder is one of this program. Each container of a pod with a limit of its own has one too, so a mistake is harmless.
mark=196608
margin=$((4 * step))

# confine PODS yes|no FIRST: cgroup v1 protects nothing. There, each pod without a limit may grow only until 256 MiB are left, about where
# the kubelet would evict it. With less than twice that left, the limits stay as they are, so that only the pod that has grown meets its own.
confine() {
  memory=$cgroups/memory${1#"$cpu"}
  read -r all 2> /dev/null < "$memory/memory.limit_in_bytes" || return 0
  # Each pod is read once. Beside a total from another moment, one that grows fast would get what it took in between on top of its limit.
  free=$((all - margin)) sizes=''
  for group in "$memory"/*pod[0-9a-f]* "$memory"/*/*pod[0-9a-f]*; do
    stat_of "$group" total_rss total_shmem
    free=$((free - bytes)) sizes="$sizes $bytes:$group"
  done
  [ "$2" = no ] || [ "$free" -ge "$margin" ] || return 0
  for size in $sizes; do
    bytes=${size%%:*} group=${size#*:}
    case $3 in *"${group##*/}"*) continue ;; esac
    read -r limit 2> /dev/null < "$group/memory.limit_in_bytes" || continue
    [ "${#limit}" -ge 19 ] || [ $((limit % step)) -eq $mark ] || continue
    if [ "$2" = yes ] && [ "${#all}" -lt 19 ]; then limit=$(((bytes + free) / step * step + mark)); else limit=-1; fi
    put "$group/memory.limit_in_bytes" "$limit"
  done
}
