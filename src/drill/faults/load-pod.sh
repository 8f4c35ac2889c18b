#!/bin/sh
# The program of a pod that causes a load. It runs with the programs of its host, until the file /drill/on is gone or the host has been up for
# DUE seconds: neither needs the API. $0 names the file that tells the host that it works.
# Arguments: cpu, memory, disk or lists; DUE; the address of the apiserver.
account=/var/run/secrets/kubernetes.io/serviceaccount

times_over() { count=$1 && shift && while [ "$count" -gt 0 ]; do "$@" "$count" & count=$((count - 1)); done; }
spin() { while :; do :; done; }
# tail keeps a line until it ends.
eat() { while :; do tail /dev/zero; sleep 1; done; }
# One writer fills the page cache, the others the disk's queue.
write() {
  if [ "$1" = 1 ]; then how=conv=notrunc,fsync; else how='conv=notrunc oflag=direct'; fi
  # shellcheck disable=SC2086 # words
  while :; do dd if=/dev/zero of="/scratch/$1" bs=1M count=64 $how 2> /dev/null || sleep 1; done
}
# list ADDRESS NUMBERS
list() {
  printf 'Authorization: Bearer %s\n' "$(cat $account/token)" |
    curl -fsS -A trivet-drill --noproxy '*' -H @- --cacert $account/ca.crt --connect-to "kubernetes:6443:$1:6443" --parallel --parallel-max 32 \
      --no-progress-meter "https://kubernetes:6443/api/v1/namespaces/$(cat $account/namespace)/configmaps?n=$2" > /dev/null
}
flood() { while :; do list "$1" '[1-10000]' 2> /dev/null || sleep 1; done; }

works() {
  case $1 in
    cpu) nproc ;;
    memory) tail /dev/null ;;
    disk) dd if=/dev/zero of=/scratch/1 bs=1M count=1 oflag=direct ;;
    lists) list "$3" 0 ;;
  esac
}

on() { read -r up _ < /proc/uptime && [ "${up%.*}" -lt "$1" ] && [ -e /drill/on ]; }
on "$2" || exit 0
until works "$@"; do on "$2" && sleep 1 || exit 0; done
: > "/scratch/$0"
# Otherwise the first pod would starve the start of the next.
until [ -e /drill/go ]; do on "$2" && sleep 0.5 || exit 0; done
case $1 in
  cpu) times_over "$(nproc)" spin ;;
  memory) eat & ;;
  disk) times_over 4 write ;;
  lists) flood "$3" & ;;
esac
while on "$2"; do sleep 1; done
