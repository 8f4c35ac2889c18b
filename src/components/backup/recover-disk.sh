#!/bin/sh
# Functions that start a scratch etcd with everything on a member's disk, which they only read. They need scratch-etcd.sh.
# shellcheck disable=SC2154,SC2034

# recover DATA: sets $position to "MEMBERS TERM INDEX" of the last entry in the log, or to nothing if only the database could be used.
# Exit status 3: the data are damaged.
recover() {
  position=
  copy_member "$1"
  if commit_log && scratch_start "$scratch/data" --force-new-cluster && scratch_until scratch_serves; then
    if grep -q "^memberID:$(printf %u "0x$member_id") .*CORRUPT" "$scratch/alarms"; then damaged 'the other members found them corrupt'; fi
    return
  fi
  position=
  # An etcd that was killed, or lacks space or memory, proves nothing about the data.
  if ! grep -qE '"level":"(fatal|panic)"|^panic: |no directory member/wal' "$scratch/log" || grep -qE 'no space left|allocate memory' "$scratch/log"; then
    fail "a scratch etcd has ended: $(scratch_error)"
  fi
  echo "log $(scratch_error)"
  scratch_stop
  rm -rf -- "$scratch/data/member/wal"
  etcdutl snapshot restore "$scratch/data/member/snap/db" --skip-hash-check --data-dir "$scratch/alone" > "$scratch/log" 2>&1 9>&- ||
    damaged "$(scratch_error)"
  scratch_start "$scratch/alone"
  scratch_until scratch_serves || damaged "$(scratch_error)"
}

damaged() {
  echo "$*" >&2
  exit 3
}

# The member may run, without a quorum. The database comes first: it must not be ahead of the log.
copy_member() {
  for _ in 1 2 3; do
    rm -rf -- "$scratch/data"
    mkdir -p "$scratch/data/member"
    cp -RL --reflink=auto -- "$1/member/snap" "$scratch/data/member/" || continue
    [ ! -d "$1/member/wal" ] || cp -RL --reflink=auto -- "$1/member/wal" "$scratch/data/member/" || continue
    if cmp -s -- "$1/member/snap/db" "$scratch/data/member/snap/db"; then return; fi
  done
  fail "$1 cannot be copied, or etcd keeps writing to it"
}

# --force-new-cluster drops the entries after the commit index on the disk. A member learns that index after the client does, and saves it
# even later, so acknowledged writes are among them. A heartbeat commits the whole log first, as the member's election as leader would.
commit_log() {
  [ -d "$scratch/data/member/wal" ] || { echo 'there is no directory member/wal' > "$scratch/log" && return 1; }
  last=
  version=$("$scratch/etcd" --version | sed -n 's/^etcd Version: //p')
  for pause in 0.2 1 5 end; do
    scratch_start "$scratch/data"
    scratch_until grep -q 'newRaft .*lastterm' "$scratch/log" || return 1
    sed -n 's/.*newRaft \([0-9a-f]*\) .*term: \([0-9]*\), commit: \([0-9]*\), .*lastindex: \([0-9]*\), lastterm: \([0-9]*\).*/\1 \2 \3 \4 \5/p' \
      "$scratch/log" > "$scratch/raft"
    read -r member_id term commit index last_term < "$scratch/raft" || fail "etcd reports its log in an unknown form"
    if [ -z "$last" ]; then
      last=$index
      scratch_until ask_members || return 1
      position="$(grep -o '"id":[0-9]*' "$scratch/members" | { echo "$cluster_id" && sort; } | sha256sum | cut -c 1-16) $last_term $last"
    fi
    if [ "$commit" -lt "$last" ]; then
      [ $pause != end ] || fail "a scratch etcd does not commit the entries $commit to $last of the log"
      scratch_until ask_members || return 1
      heartbeat "$member_id" $((term + 1000)) "$last" | peer raft --data-binary @- -H "X-Etcd-Cluster-ID: $cluster_id" \
        -H "X-Server-Version: $version" -H "X-Min-Cluster-Version: 3.0.0" > /dev/null || true
      # The next start shows whether it was saved.
      sleep $pause
    fi
    scratch_stop
    [ "$commit" -lt "$last" ] || return 0
  done
}

peer() (
  path=$1
  shift
  cd "$scratch" && exec curl -sf --noproxy '*' --max-time 2 --unix-socket peer:0 "$@" "http://localhost/$path" 9>&-
)

ask_members() {
  peer members -i > "$scratch/members" || return
  cluster_id=$(tr A-Z a-z < "$scratch/members" | sed -n 's/^x-etcd-cluster-id: \([0-9a-f]*\).*/\1/p')
}

# heartbeat MEMBER TERM COMMIT: prints a raftpb.Message. Its fields are type (8: MsgHeartbeat), to, from, term and commit.
heartbeat() {
  padded=$(printf %16s "$1" | tr ' ' 0)
  printf '\010\010\020'
  # The id has 64 bits without a sign, more than the shell's numbers.
  varint $((0x${padded#????????})) $((0x${padded%????????}))
  printf '\030\001\040'
  varint "$2" 0
  printf '\100'
  varint "$3" 0
}

# varint LOW HIGH: prints HIGH * 2^32 + LOW as protobuf does.
varint() {
  low=$(($1 & 0xffffffff)) high=$(($2 + ($1 >> 32)))
  while :; do
    byte=$((low & 127)) low=$((low >> 7 | (high & 127) << 25)) high=$((high >> 7))
    [ $((low | high)) -eq 0 ] || byte=$((byte | 128))
    printf '%b' "\\0$(printf %o $byte)"
    [ $byte -ge 128 ] || return 0
  done
}
