#!/bin/sh
# Prints what a host lacks, and what its pods and services take of it. Starts no process unless something is short.
#   lacks cpu|disk|memory      then, for cpu and disk twice: time HUNDREDTHS, and lines FILE:CONTENT of the cgroups and of runnable threads
set -u
: "${address?of its apiserver, or empty}" "${logs:?of pods}"
proc=${proc:-/proc} cgroups=${cgroups:-/sys/fs/cgroup}
if [ -e "$cgroups/cgroup.controllers" ]; then
  cpu=.:cpu.stat disk=.:io.stat memory=.:memory.current limit=memory.max inactive=inactive_file
else
  cpu=cpuacct:cpuacct.usage disk=processes memory=memory:memory.usage_in_bytes
  limit=memory.limit_in_bytes inactive=total_inactive_file
fi

# waits RESOURCE: whether tasks have waited for it in half of the last 10 s. Without that figure, the load decides.
waits() {
  if read -r _ share _ 2> /dev/null < "$proc/pressure/$1"; then
    share=${share#*=}
    [ "${share%.*}" -ge 50 ]
  else
    read -r load _ < "$proc/loadavg"
    set -- /sys/devices/system/cpu/cpu[0-9]*
    [ "${load%.*}" -ge $# ]
  fi
}

# number FILE NAME: sets $number.
number() { while read -r name number _; do [ "$name" != "$2" ] || return 0; done 2> /dev/null < "$1"; false; }

lacks_memory() {
  number "$proc/meminfo" MemTotal: && total=$number && number "$proc/meminfo" MemAvailable: && [ $((number * 20)) -lt "$total" ] && return
  for pods in "$cgroups/${memory%:*}"/kubepods*; do :; done
  { read -r most < "$pods/$limit" && read -r used < "$pods/${memory#*:}"; } 2> /dev/null && [ "$most" != max ] &&
    number "$pods/memory.stat" $inactive && [ $((used - number)) -gt $((most / 10 * 8)) ]
}

# show DIRECTORY:FILE
show() (
  cd "$cgroups/${1%:*}" || exit
  file=${1#*:}
  grep -sHE '^([0-9]|usage_usec)' "./$file" kubepods*/*pod*[0-9a-f]*/"$file" kubepods*/*/*pod*[0-9a-f]*/"$file" system.slice/*/"$file" "user.slice/$file"
)

# The bytes of the processes of each pod and service, with the children that they have waited for. On newer kernels, the blkio controller of
# cgroup v1 counts nothing until the disk has had a limit.
disk_by_processes() {
  printf '%s\n' "$proc"/[0-9]*/cgroup "$proc"/[0-9]*/io | xargs grep -sHE ':name=systemd:|^(read|write)_bytes' | awk -F : '
    { sub(/[a-z]*$/, "", $1) }
    match($4, /kubepods.*pod[0-9a-f][0-9a-f_-]*(\.slice)?|system\.slice\/[^\/]*|user\.slice/) { group[$1] = substr($4, RSTART, RLENGTH) }
    NF == 3 && $1 in group { bytes[group[$1]] += $3 }
    END { for (name in bytes) printf "%s/io:%.0f\n", name, bytes[name] }'
}

sample() {
  read -r now _ < "$proc/uptime"
  echo "time ${now%.*}${now#*.}"
  for counter in $counters; do
    if [ "$counter" = processes ]; then disk_by_processes; else show "$counter"; fi
  done
  printf '%s\n' "$proc"/[0-9]*/task/*/stat | xargs grep -ls ') R ' | sed 's/stat$/cgroup/' | xargs -r grep -sHoE -m 1 'pod[0-9a-f_-]{32,36}'
}

counters='' short=''
if waits cpu; then counters=$cpu && echo 'lacks cpu'; fi
if waits io; then counters="$counters $disk" && echo 'lacks disk'; fi
if lacks_memory; then short=yes && echo 'lacks memory' && show $memory; fi
[ -n "$counters$short" ] || exit 0
for pod in "$logs"/*; do echo "pod ${pod##*/}"; done
[ -n "$counters" ] || exit 0
sample
sleep 0.3 &
[ -z "$address" ] || api_curl --connect-to "kubernetes:6443:$address:6443" \
  'https://kubernetes:6443/debug/api_priority_and_fairness/dump_requests?includeRequestDetails=1' | sed 's/^/request /'
wait
sample
