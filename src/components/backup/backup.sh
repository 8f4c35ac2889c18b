#!/bin/sh
# Backs up etcd and the keys that a restore needs. Rehearses each backup: restores it into a scratch etcd and counts its keys.
# Usage: backup take NAME REASON | now REASON | timer | check | rehearse FILE
#        backup inspect DATA [COMMAND…] | recover DATA | pack NAME REASON DISK, for a member without a quorum
# uses: deadline.sh processes.sh static-pod.sh backup/scratch-etcd.sh backup/recover-disk.sh backup/backup-files.sh backup/backup-space.sh
set -eu
: "${cluster:?}" "${host:?}" "${directory:?of the backups}" "${keep:?number of backups}" "${keep_days:?}"
: "${endpoints:?client URLs of etcd}" "${ca:?}" "${cert:?}" "${key:?}"
: "${copy_to?directory for encrypted copies, or empty}" "${recipient?certificate to encrypt them for, or empty}"
export LC_ALL=C
umask 077
pki=/etc/kubernetes/pki
ca_sha256=$(cluster_id)

fail() {
  echo "$*" >&2
  exit 1
}

# begin [image]: creates $work, and removes what killed runs left. With "image", prefers the programs of the member's image to the host's.
begin() {
  mkdir -p "$directory"
  exec 9>> "$directory/lock"
  flock -w 900 9 || fail "another backup is still running on $host"
  rm -rf -- "$directory"/work.*
  work=$(mktemp -d "$directory/work.XXXXXX")
  trap end EXIT
  trap 'exit 143' HUP INT TERM PIPE
  mkdir "$work/content"
  image=$(entries etcd 2> /dev/null | sed -n 's/^image: *//p' | head -n 1)
  if [ -n "$image" ] && { [ $# -gt 0 ] || ! command -v etcdutl > /dev/null || [ -z "$(processes etcd)" ]; }; then mount_image "$image" "$directory/image" || true; fi
  find_etcdctl
  for program in etcdctl etcdutl; do command -v "$program" > /dev/null || fail "$program is not installed on $host"; done
  scratch_in "$work/scratch" "${proc:-/proc}/$(processes etcd | head -n 1)/exe"
}

end() {
  [ -z "${turn:-}" ] || end_turn
  scratch_stop
  unmount_image
  rm -rf -- "$work"
  [ -d "$directory/snapshots" ] || { rm -f -- "$directory/lock" && rmdir -- "$directory" 2> /dev/null; } || true
}

# Runs etcdctl with this host's certificates. The first argument is the member's URL.
ctl() {
  member=$1
  shift
  etcdctl --dial-timeout=3s --cacert="$ca" --cert="$cert" --key="$key" --endpoints="$member" "$@" 9>&-
}

# Sets $endpoint to the first member with a leader, or else to the newest one that answers; $bytes, $revision and $leader to what it reports.
find_member() {
  problem="etcd does not answer on $host"
  revision=-1
  for url in $endpoints; do
    # etcdctl retries for its entire timeout where nothing listens.
    curl -sk --noproxy '*' --max-time 2 -o /dev/null "$url" || [ $? -ne 7 ] || continue
    status=$(ctl "$url" --command-timeout=5s endpoint status -w json 2> /dev/null) || continue
    if echo "$status" | grep -q "memberID:$(number member_id)  *alarm:CORRUPT"; then
      problem="the data of the etcd member at $url on $host are corrupt (alarm CORRUPT)"
    elif [ "$(number revision)" -gt "$revision" ]; then
      endpoint=$url bytes=$(number dbSize) revision=$(number revision) leader=$(number leader)
      [ -z "$leader" ] || return 0
    fi
  done
  [ "$revision" -ge 0 ] || fail "$problem"
}

number() { echo "$status" | sed -n "s/.*\"$1\":\([0-9]*\).*/\1/p"; }

# Packs the keys of the CAs, and the files that the apiserver mounts, such as its encryption configuration.
collect() {
  at=$(date -u +%FT%TZ)
  encryption=$(flag_of kube-apiserver encryption-provider-config)
  {
    for name in ca.crt ca.key sa.pub sa.key front-proxy-ca.crt front-proxy-ca.key etcd/ca.crt etcd/ca.key cluster-id keys.trivet-rotation/state; do echo "$pki/$name"; done
    case $encryption in "$pki"/*) echo "$encryption" ;; esac
    entries kube-apiserver | sed -n '/^hostPath:/,/^path:/ s/^path: *//p' |
      grep -vE "^(/etc/ssl|/etc/ca-certificates|/etc/pki|/usr|/var/log|$pki)(/|$)" |
      while read -r path; do find -L "$path" -type f -size -1024k; done
  } | while read -r path; do [ ! -f "$path" ] || echo "${path#/}"; done > "$work/list"
  grep -q "^${pki#/}/ca.crt$" "$work/list" || fail "$host has no $pki/ca.crt: it is not a complete control-plane node"
  if [ -n "$encryption" ]; then
    grep -m 1 "/${encryption##*/}$" "$work/list" | sed 's/^/\//' > "$work/content/encryption"
    [ -s "$work/content/encryption" ] || fail "the apiserver's $encryption was not found on $host: without it, the Secrets in a backup are unreadable"
  else : > "$work/content/encryption"
  fi
  tar -chf "$work/content/files.tar" -C / -T "$work/list"
}

rehearse() {
  etcdutl snapshot restore "$work/content/etcd.db" --data-dir "$work/scratch/data" > "$work/log" 2>&1 9>&- ||
    fail "the snapshot cannot be restored: $(tail -n 1 "$work/log")"
  scratch_start "$work/scratch/data"
  scratch_until scratch_serves || fail "a scratch etcd does not start with the snapshot: $(scratch_error)"
  # Leases expire in the scratch etcd too, and on a slow host before the count.
  count_keys "$(sed -n '/"kvstore restored"/ { s/.*"current-rev":\([0-9]*\).*/\1/p; q; }' "$work/scratch/log")"
  [ "$keys" -gt 0 ] || fail "the snapshot has no keys"
  scratch_stop
  rm -rf -- "$work/scratch/data"
}

# Sets $alarms, $revision and $keys from the scratch etcd. With the alarm CORRUPT it would refuse to read.
# count_keys [REVISION]
count_keys() {
  alarms=$(sed -n 's/.*alarm:\([A-Z]*\).*/\1/p' "$work/scratch/alarms" | sort -u | xargs)
  case $alarms in *CORRUPT*) scratch_ctl alarm disarm > /dev/null ;; esac
  scratch_ctl --command-timeout=120s get / --prefix --count-only --rev "${1:-0}" -w fields > "$work/answer"
  revision=${1:-$(sed -n 's/^"Revision" : //p' "$work/answer")}
  keys=$(sed -n 's/^"Count" : //p' "$work/answer")
}

# Revisions never decrease, not even by a restore. If they do, etcd has lost its data, and its backups would replace the good ones.
refuse_lost_data() {
  last=$(own_backups "$directory"/snapshots/*Z-"$host".tar.gz | tail -n 1)
  [ -f "$last" ] || return 0
  before=$(field_of "$last" revision)
  [ "$revision" -ge "${before:-0}" ] ||
    fail "etcd has lost data: it is at revision $revision, and was at $before in the backup $(basename "$last" .tar.gz). Run trivet restore"
}

# The first file of a backup, so that it can be listed without reading the rest.
manifest() {
  kubernetes=$(entries kube-apiserver | sed -n 's/.*kube-apiserver:\(v[0-9][^ @]*\).*/\1/p' | head -n 1)
  printf '{"formatVersion":1,"name":"%s","cluster":"%s","host":"%s","at":"%s","reason":"%s","revision":%s,"keys":%s,"bytes":%s,"caSha256":"%s","kubernetesVersion":"%s","alarms":"%s"%s}\n' \
    "$1" "$cluster" "$host" "$at" "$2" "$revision" "$keys" "$(stat -c %s "$work/content/etcd.db")" \
    "$ca_sha256" "$kubernetes" "$alarms" "${3:+,\"disk\":$3}"
}

# Only the owner of the recipient's private key can read the copy.
copy() {
  [ -n "$copy_to" ] || return 0
  [ -d "$copy_to" ] || fail "the backup $1 was made, but not copied: there is no directory $copy_to on $host"
  [ "$(stat -c %d -- "$copy_to")" != "$(stat -c %d -- "$directory")" ] ||
    fail "the backup $1 was made, but not copied: $copy_to is on the same disk. Is it mounted on $host?"
  target=$copy_to/$cluster
  mkdir -p -- "$target"
  printf '%s\n' "$recipient" > "$work/recipient"
  openssl cms -encrypt -binary -stream -outform DER -aes-256-gcm -in "$directory/snapshots/$1.tar.gz" -out "$target/.$1.new" \
    "$work/recipient" 2> "$work/log" || fail "the backup $1 was made, but not encrypted: $(tail -n 1 "$work/log")"
  echo "$ca_sha256" > "$target/.$1.id"
  sync "$target/.$1.new" "$target/.$1.id"
  mv -f -- "$target/.$1.new" "$target/$1.tar.gz.cms"
  prune "$target" "$1"
}

# Timers that were missed, and recorders that have just started, would load all control-plane nodes at once. The lock ends 10 s after its
# holder. No backup depends on it: etcd refuses it without a quorum or space, and after a quarter of an hour this one begins anyway.
wait_for_turn() {
  [ -n "$leader" ] || return 0
  etcdctl --dial-timeout=3s --cacert="$ca" --cert="$cert" --key="$key" --endpoints="$endpoint" lock --ttl=10 /trivet/backup \
    > "$work/turn" 2> /dev/null 9>&- &
  turn=$!
  retry 900 1 has_turn || true
}
# If a process outlives the unit, systemd may lose track of its cgroup, and the next backup cannot start.
end_turn() {
  kill "$turn" 2> /dev/null || return 0
  retry 5 0.1 has_no_holder || kill -KILL "$turn" || true
  wait "$turn" || true
}
has_no_holder() { ! kill -0 "$turn" 2> /dev/null; }
has_turn() { [ -s "$work/turn" ] || has_no_holder; }

take() {
  mkdir -p "$directory/snapshots"
  begin
  find_member
  [ "$2" != timer ] || wait_for_turn
  collect
  refuse_lost_data
  make_room "$(backup_bytes "$bytes")" "$(reserve "$directory")"
  ctl "$endpoint" --command-timeout=$((300 + bytes / 1000000))s snapshot save "$work/content/etcd.db" > "$work/log" 2>&1 ||
    fail "etcd did not send a snapshot on $host: $(tail -n 1 "$work/log")"
  store "$1" "$2"
}

# store NAME REASON [DISK]
store() {
  rehearse
  manifest "$@" > "$work/content/manifest.json"
  tar -I 'gzip -1' -cf "$work/backup" -C "$work/content" manifest.json encryption files.tar etcd.db
  sync "$work/backup"
  mv -f -- "$work/backup" "$directory/snapshots/$1.tar.gz"
  sync "$directory/snapshots"
  prune "$directory/snapshots" "$1"
  prune_inherited
  echo "$1: revision $revision, $keys keys"
  copy "$1"
}

# read_disk DATA COPIES: the last state of a cluster matters more than the kubelet's thresholds.
read_disk() {
  begin image
  bytes=$(stat -c %s -- "$1/member/snap/db")
  need_space $(($(du -sLB1 -- "$1/member" | cut -f 1) + bytes * $2 + 134217728)) 67108864
  recover "$1"
  count_keys
}

case ${1:-} in
  take) take "$2" "$3" ;;
  now | timer) take "$(date -u +%Y%m%dT%H%M%SZ)-$host" "${2:-timer}" ;;
  check)
    find_etcdctl
    find_member
    echo "member $revision $bytes $leader"
    for lock in /run/trivet/machine.lock "$directory/lock"; do [ ! -e "$lock" ] || flock -n "$lock" true || echo "busy $lock"; done
    check_room "$(backup_bytes "$bytes")"
    ;;
  rehearse)
    begin
    bytes=$(field_of "$2" bytes)
    need_space "$(backup_bytes "${bytes:-0}")" "$(reserve "$directory")"
    tar -xzf "$2" -C "$work/content" || fail "$2 is damaged"
    rehearse
    echo "keys $keys"
    ;;
  inspect)
    read_disk "$2" 0
    shift 2
    if [ $# -eq 0 ]; then echo "state $revision $keys $bytes ${position:-}"; else (cd "$work/scratch" && exec "$@" 9>&-); fi
    ;;
  recover)
    read_disk "$2" 1
    scratch_ctl snapshot save "$work/content/etcd.db" > "$work/log" 2>&1 || fail "no snapshot: $(tail -n 1 "$work/log")"
    mv -f -- "$work/content/etcd.db" "$directory/recovered.db"
    echo "state $revision $keys $bytes ${position:-}"
    ;;
  pack)
    mkdir -p "$directory/snapshots"
    begin image
    mv -- "$directory/recovered.db" "$work/content/etcd.db"
    collect
    make_room $(($(stat -c %s "$work/content/etcd.db") + 134217728)) 67108864
    store "$2" "$3" "$4"
    ;;
  *) fail "usage: backup take NAME REASON | now REASON | timer | check | rehearse FILE | inspect DATA | recover DATA | pack NAME REASON DISK" ;;
esac
