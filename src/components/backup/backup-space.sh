#!/bin/sh
# Functions that keep backups from filling a disk.
: "${directory:?}" "${host:?}" "${keep:?}" "${keep_days:?}"

free_bytes() { df --output=avail -B1 -- "$1" | tail -n 1 | tr -d ' '; }

# need_space BYTES RESERVE [FREE]
need_space() {
  free=${3:-$(free_bytes "$directory")}
  [ "$free" -ge $(($1 + $2)) ] || fail "no space left on device: $directory on $host has $((free / 1048576)) MB free;" \
    "$(($1 / 1048576)) MB are needed, and $(($2 / 1048576)) MB must stay free for etcd and the kubelet"
}

# backup_bytes SIZE: for the snapshot, and the scratch etcd with its log or else the compressed backup.
backup_bytes() { echo $(($1 * 2 + $1 / 10 + 134217728)); }

# reserve DIRECTORY: prints the bytes that must stay free on its disk. Below its thresholds, the kubelet evicts pods and deletes images.
reserve() {
  most=0
  for use in none:/ none:/var/lib/etcd none:/var/lib/trivet-etcd nodefs:/var/lib/kubelet imagefs:/var/lib/containerd; do
    [ "$(stat -Lc %d -- "${use#*:}" 2> /dev/null)" = "$(stat -Lc %d -- "$1")" ] || continue
    needed=$(($(threshold "${use%%:*}" "$(df --output=size -B1 -- "$1" | tail -n 1)") + 536870912))
    [ $needed -le $most ] || most=$needed
  done
  echo $most
}

# threshold SIGNAL SIZE: the kubelet's highest eviction threshold for a disk of that size, in bytes.
threshold() {
  cat /var/lib/kubelet/config.yaml 2> /dev/null | tr -d "\"'" | awk -v signal="$1" -v size="$2" '
    /^[a-z]/ { section = $1 }
    section ~ /^eviction(Hard|Soft):/ && $1 == signal ".available:" {
      unit = $2; sub(/^[0-9.]+/, "", unit)
      bytes = unit == "%" ? size * $2 / 100 : unit == "" ? $2 + 0 : $2 * 1024 ^ index("KMGT", toupper(substr(unit, 1, 1)))
      if (bytes > most) most = bytes
      if (section == "evictionHard:") given = 1
    }
    END {
      usual = given ? 0 : signal == "nodefs" ? size * 0.1 : signal == "imagefs" ? size * 0.15 : 0
      printf "%.0f\n", (usual > most ? usual : most)
    }'
}

# own_backups FILE…: prints those that are not of another cluster. An encrypted copy has its cluster's id beside it, or in its original.
own_backups() {
  for file; do
    [ -f "$file" ] || continue
    name=${file##*/} && name=${name%.tar.gz*}
    of=$(grep -s . "${file%/*}/.$name.id" || field_of "$directory/snapshots/$name.tar.gz" caSha256)
    [ "${of:-$ca_sha256}" != "${ca_sha256?}" ] || printf '%s\n' "$file"
  done
}

# Prints this host's backups that are too old, or that the next one displaces; oldest first, and never the newest.
expired() {
  # shellcheck disable=SC2046
  set -- $(own_backups "$directory"/snapshots/*Z-"$host".tar.gz)
  while [ $# -gt 1 ]; do
    if [ $# -ge "$keep" ] || [ -n "$(find "$1" -mtime "+$keep_days")" ]; then echo "$1"; fi
    shift
  done
}

# make_room BYTES RESERVE: deletes no more than it must, as the backup may still fail.
make_room() {
  for file in $(expired); do
    [ "$(free_bytes "$directory")" -lt $(($1 + $2)) ] || break
    rm -f -- "$file"
  done
  need_space "$1" "$2"
}

# check_room BYTES: fails if make_room would; changes nothing.
check_room() {
  disk=$directory
  [ -d "$disk" ] || disk=$(dirname "$disk")
  # shellcheck disable=SC2046
  spare=$(du -scB1 -- /dev/null "$directory"/work.* $(expired) 2> /dev/null | tail -n 1 | cut -f 1)
  need_space "$1" "$(reserve "$disk")" $(($(free_bytes "$disk") + spare))
}

# prune DIRECTORY NAME: deletes this host's oldest backups of this cluster, by number and age, but never the new one. Their names sort by
# time. At most two go for their age: a clock that is wrong for an hour must not cost all of them.
prune() {
  own=$(own_backups "$1"/*Z-"$host".tar.gz*)
  count=$(printf '%s\n' "$own" | wc -l) aged=0
  printf '%s\n' "$own" | while IFS= read -r file; do
    case $file in "$1/$2".*) continue ;; esac
    if [ "$count" -le "$keep" ]; then
      if [ $aged -ge 2 ] || [ -z "$(find "$file" -mtime "+$keep_days")" ]; then break; fi
      aged=$((aged + 1))
    fi
    rm -f -- "$file" "$1/.$(basename "$file" .tar.gz.cms).id"
    count=$((count - 1))
  done
}

# Deletes backups that have moved here from removed hosts, by age alone.
prune_inherited() {
  # shellcheck disable=SC2046
  own_backups $(find "$directory/snapshots" -name '*Z-*.tar.gz' ! -name "*Z-$host.tar.gz" -mtime "+$keep_days" | sort) | head -n 2 | xargs rm -f --
}
