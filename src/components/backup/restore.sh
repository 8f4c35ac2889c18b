#!/bin/sh
# Rebuilds the control plane's data on this host from a backup. All hosts run each verb before any host runs the next one.
# Usage: restore prepare FILE | restore stop | restore switch | restore disarm | restore found FILE
# uses: nft-key.sh deadline.sh static-pod.sh backup/scratch-etcd.sh
set -eu
: "${id:?of this restore}" "${directory:?of the backups}" "${name:?of this host}"
: "${data?directory of etcd, or empty}" "${owner?}" "${peer_url?}" "${pki?of etcd}" "${members?name=URL,…}" "${bump:?added to the revision}"
: "${control_plane?yes, or empty}" "${unit?of an external etcd, or empty}"
: "${member:?name in etcd}" "${image?of etcd, to take its programs from; or empty}" "${alarms?in the backup}" "${seconds:?limit}" "${revision:?of the backup}"
export LC_ALL=C
umask 077
state=$directory/restore
new=$data/trivet-restore
old=$data/before-$id
mark='# Keys of trivet.'

fail() {
  echo "$*" >&2
  exit 1
}

# Few adopted hosts have etcd's programs, and etcd's container may not run.
find_programs() {
  trap 'scratch_stop; unmount_image' EXIT
  [ -z "$image" ] || mount_image "$image" "$state/image" || true
  command -v etcdutl > /dev/null ||
    fail "etcdutl was not found on $name${image:+, nor in the image $image}: install it in /usr/local/bin, from the release of your etcd"
}

# Restores the snapshot beside the present data, while the old member may still run. Bumping the revision and marking it compacted makes
# every client notice that its cache is outdated.
prepare() {
  rm -rf -- "$state/content"
  mkdir -p "$state/content"
  tar -xzf "$1" -C "$state/content" || fail "$1 is damaged, or $state has no space left: df -h $state"
  if [ -n "$data" ]; then
    find_programs
    rm -rf -- "$new"
    mkdir -p "$new"
    free=$(df --output=avail -B1 -- "$data" | tail -n 1)
    need=$(($(stat -c %s "$state/content/etcd.db") + 268435456))
    [ "$free" -ge "$need" ] || fail "no space left on device: $data has $((free / 1048576)) MB free, and $((need / 1048576)) MB are needed"
    etcdutl snapshot restore "$state/content/etcd.db" --data-dir "$new" --name "$member" --initial-advertise-peer-urls "$peer_url" \
      --initial-cluster "$members" --initial-cluster-token "$id" --bump-revision "$bump" --mark-compacted
    chown -R -- "$owner" "$new"
  fi
  rm -f -- "$state/content/etcd.db"
  sync
  echo "$id" > "$state/prepared"
}

# Prints the containers of the control plane that still run on this host. Fails if containerd does not answer.
running() {
  tasks=$(ctr -n k8s.io tasks ls) || return
  containers=$(for container in kube-apiserver kube-controller-manager kube-scheduler etcd; do
    ctr -n k8s.io containers ls -q "labels.\"io.kubernetes.container.name\"==$container,labels.\"io.kubernetes.pod.name\"==$container-$name" || exit
  done) || return
  for task in $containers; do
    if printf '%s\n' "$tasks" | grep -q "^$task .*RUNNING"; then echo "$task"; fi
  done
}

stop() {
  if [ -n "$control_plane" ]; then
    # The backup may be from a time when this host was removed: its record would take the host out of service.
    systemctl stop trivet-fence.service 2> /dev/null || true
    systemctl stop kubelet.service
    # Containers outlive containerd. An etcd that still runs would write to the data that are replaced.
    while left=$(running) || fail "containerd does not answer on $name: systemctl status containerd"; [ -n "$left" ]; do
      for task in $left; do ctr -n k8s.io tasks kill -s SIGKILL "$task" || true; done
      sleep 0.1
    done
  fi
  [ -z "$unit" ] || systemctl stop "$unit"
  # etcd locks its database, however it was started.
  if [ -n "$data" ] && [ -e "$data/member/snap/db" ]; then
    flock -s -w 60 "$data/member/snap/db" true || fail "an etcd that trivet cannot stop still uses $data on $name: stop it"
  fi
}

# Keeps the present data in $old. Can be repeated after a crash at any point.
replace_data() {
  [ -d "$new/member" ] || return 0
  mkdir -p "$old"
  chown -- "$owner" "$old"
  if [ -e "$old/member" ]; then rm -rf -- "$data/member"
  elif [ -e "$data/member" ]; then mv -T -- "$data/member" "$old/member"
  fi
  mv -T -- "$new/member" "$data/member"
  rmdir -- "$new"
}

# The Secrets in the backup are encrypted with the keys of its time.
replace_encryption() {
  path=$(cat "$state/content/encryption")
  present=$(flag_of kube-apiserver encryption-provider-config 2> /dev/null)
  if [ -z "$path" ]; then printf '%s\n  - identity: {}\n' "$mark"; else tar -xOf "$state/content/files.tar" "${path#/}"; fi > "$state/encryption"
  if grep -qsxF "$mark" "$present"; then
    if grep -qxF "$mark" "$state/encryption"; then
      # The present key goes on writing: the one of the backup may have been replaced for a reason.
      awk 'NR == FNR || /^#?  - / { if (!seen[$0]++) print }' "$present" "$state/encryption" > "$present.new"
      sync "$present.new"
      mv -f -- "$present.new" "$present"
      return 0
    fi
    path=$present
  fi
  [ -n "$path" ] || return 0
  present=${present:-$path}
  # trivet keeps each version of a file in a directory of its own: the apiserver mounts the present one.
  mounted=$(entries kube-apiserver 2> /dev/null | sed -n 's/^path: *//p' | grep -m 1 "^/etc/kubernetes/files/.*/${present##*/}\$") || true
  path=${mounted:-$path}
  if [ -e "$path" ]; then
    if cmp -s "$state/encryption" "$path"; then return 0; fi
    # After a crash, the file may have been overwritten by half already.
    if [ ! -e "$path.before-$id" ]; then
      cp -a -- "$path" "$path.before-$id.new"
      sync "$path.before-$id.new"
      mv -- "$path.before-$id.new" "$path.before-$id"
    fi
    cat "$state/encryption" > "$path"
  else
    mkdir -p "$(dirname "$path")"
    cp -- "$state/encryption" "$path"
  fi
  echo "$path was replaced: the backup has another encryption configuration. Put its keys into your own copy too, before the next trivet up"
}

# All members start at once. Each first compares its data with those of the others, which listen but do not answer yet, and would wait 7 s
# for each of them. Refused connections end this check at once. The kernel ends the refusal after 15 s, whatever happens here.
refuse_peers() {
  trap accept_peers EXIT
  nft -f - << END || true
table inet trivet-restore {
  set shut { $(nft_key 'tcp dport' inet_service); flags timeout; }
  chain input {
    type filter hook input priority -10;
    iifname != "lo" tcp dport @shut reject with tcp reset
  }
}
add element inet trivet-restore shut { 2380 timeout 15s }
END
}

accept_peers() { nft delete table inet trivet-restore 2> /dev/null || true; }

# Returns when the member on this host has finished its check. Until then it accepts connections, but answers no request. The kernel routes
# this request through lo, so it is not refused.
await_member() {
  tries=0
  while [ $tries -lt 60 ]; do
    code=0
    curl -sk --noproxy '*' --max-time 0.5 --cert "$pki/peer.crt" --key "$pki/peer.key" -o /dev/null "$peer_url/version" || code=$?
    case $code in
      7) sleep 0.1 ;;
      28) ;;
      *) return ;;
    esac
    tries=$((tries + 1))
  done
}

# The list of all restores tells which revisions were skipped, and so were no changes.
mark_restored() {
  { cat "$directory/restored" 2> /dev/null || true; echo "$id $revision"; } >> "$directory/restores"
  echo "$id" > "$directory/restored"
  sync "$directory/restores" "$directory/restored" "$directory"
}

member_ctl() {
  etcdctl --endpoints=https://127.0.0.1:2379 --cacert="$pki/ca.crt" --cert="$pki/healthcheck-client.crt" --key="$pki/healthcheck-client.key" "$@"
}

# disarm ETCDCTL: a snapshot contains the alarms of its cluster. The history that the restore has marked as compacted still fills the quota,
# and would raise NOSPACE again.
disarm() {
  retry "$seconds" 0.2 "$1" alarm disarm || fail "etcd has no quorum after the restore: trivet status"
  case $alarms in *NOSPACE*) ;; *) return 0 ;; esac
  # Refused as compacted already, but only once that compaction has ended.
  "$1" --command-timeout="${seconds}s" compaction --physical 1 > /dev/null 2>&1 || true
  "$1" --command-timeout="${seconds}s" defrag
  # Other members may be busy with the same.
  retry "$seconds" 0.2 "$1" alarm disarm || fail "etcd has no quorum after the restore: trivet status"
  "$1" endpoint status -w fields | awk '$1 == "\"DBSize\"" { size = $3 } $1 == "\"DBSizeQuota\"" { quota = $3 } END { exit quota > 0 && size >= quota }' ||
    fail "even without their history, the restored data exceed the quota of etcd on $name: raise it, or restore an earlier backup"
}

case ${1:-} in
  prepare)
    # Before any host stops.
    [ -z "$control_plane" ] || running > /dev/null || fail "containerd does not answer on $name: systemctl status containerd"
    prepare "$2"
    ;;
  stop)
    stop
    echo "$id" > "$state/stopped"
    ;;
  switch)
    stop
    [ -z "$data" ] || replace_data
    [ -z "$control_plane" ] || replace_encryption
    sync
    [ -z "$data" ] || refuse_peers
    mark_restored
    [ -z "$unit" ] || systemctl start "$unit"
    [ -z "$control_plane" ] || systemctl start kubelet.service
    [ -z "$data" ] || await_member
    ;;
  disarm)
    find_programs
    disarm member_ctl
    echo "$id" > "$state/disarmed"
    ;;
  found)
    # A new host: kubeadm init continues from these keys and this data.
    prepare "$2"
    if [ -n "$data" ] && [ -n "$alarms" ]; then
      scratch_in "$state/scratch"
      scratch_start "$new" --name "$member"
      scratch_until scratch_serves || fail "etcd does not start with the restored data: $(scratch_error)"
      disarm scratch_ctl
      scratch_stop
    fi
    [ -z "$data" ] || replace_data
    # Replaces files that an interrupted run has left, maybe by half. The client certificate for an external etcd is a new one.
    (umask 022 && tar -xf "$state/content/files.tar" --exclude='etc/trivet/etcd-client/*' -C /)
    if [ -e /etc/kubernetes/pki/keys.trivet-rotation ]; then
      # A backup from the middle of a rotation: the keys that signed then are the only ones from now on.
      for file in ca.crt front-proxy-ca.crt etcd/ca.crt sa.pub; do sed -i '/^-----END/q' "/etc/kubernetes/pki/$file" 2> /dev/null || true; done
      rm -r /etc/kubernetes/pki/keys.trivet-rotation
    fi
    test -s /etc/kubernetes/pki/ca.key || fail "the backup has no key of the cluster's CA: kubeadm cannot create certificates without it"
    sync
    mark_restored
    ;;
  *) fail "usage: restore prepare FILE | stop | switch | disarm | found FILE" ;;
esac
