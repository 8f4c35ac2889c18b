#!/bin/sh
# Functions that run a scratch etcd. It has no network, and its sockets are in a directory of root: its data contain all Secrets.
# They need deadline.sh, and a function fail.

# mount_image IMAGE DIRECTORY: puts the programs of etcd's image first on the PATH. They have the member's version, and need no running member.
mount_image() {
  mounted_image=$2
  # A run that was killed has left it mounted.
  unmount_image
  mkdir -p "$2"
  ctr -n k8s.io images mount "$1" "$2" > /dev/null 2>&1 && [ -x "$2/usr/local/bin/etcdutl" ] && PATH=$2/usr/local/bin:$PATH
}

unmount_image() {
  [ -n "${mounted_image:-}" ] || return 0
  ctr -n k8s.io images unmount --rm "$mounted_image" > /dev/null 2>&1 || true
  rmdir -- "$mounted_image" 2> /dev/null || true
}

# scratch_in DIRECTORY PROGRAM…: links the first program that is etcd there. In trivet's bundle, etcdctl also is etcd if it has that name.
scratch_in() {
  scratch=$1
  shift
  mkdir -p "$scratch"
  for program in "$(command -v etcdctl)" "$(dirname "$(command -v etcdctl)")/etcd" "$(readlink -f "$(command -v etcdctl)" | sed 's/ctl$//')" "$@" "$(command -v etcd)"; do
    [ -e "$program" ] || continue
    ln -sf "$program" "$scratch/etcd"
    if "$scratch/etcd" --version 2> /dev/null | grep -q '^etcd Version'; then return; fi
  done
  fail "there is no program etcd to start a scratch etcd with: trivet up brings that of the bundle; or install it in /usr/local/bin, from the release of your etcd"
}

# scratch_start DATA FLAG…: sets $scratch_seconds, the limit for one pass over the data. The quota is never in the way.
scratch_start() {
  scratch_bytes=$(stat -c %s "$1/member/snap/db")
  scratch_seconds=$((300 + scratch_bytes / 1000000))
  rm -f -- "$scratch/client:0" "$scratch/peer:0"
  : > "$scratch/log"
  # The timeout also ends it if this program is killed.
  (cd "$scratch" && exec timeout -k 10 $((scratch_seconds * 3)) unshare --net ./etcd --listen-client-urls unix://client:0 \
    --advertise-client-urls unix://client:0 --listen-peer-urls unix://peer:0 --quota-backend-bytes $((scratch_bytes * 2 + 1073741824)) \
    --heartbeat-interval 10 --election-timeout 100 --unsafe-no-fsync --data-dir "$@") < /dev/null >> "$scratch/log" 2>&1 9>&- &
  scratch_process=$!
}

# scratch_until COMMAND…: repeats it until it succeeds. Fails as soon as the scratch etcd has ended.
scratch_until() {
  scratch_deadline=$(deadline "$scratch_seconds")
  until "$@"; do
    kill -0 "$scratch_process" 2> /dev/null || return 1
    if passed "$scratch_deadline"; then fail "a scratch etcd did not answer within $scratch_seconds s: $(scratch_error)"; fi
    sleep 0.1
  done
}

scratch_stop() {
  [ -n "${scratch_process:-}" ] || return 0
  kill "$scratch_process" 2> /dev/null || true
  wait "$scratch_process" 2> /dev/null || true
  scratch_process=
}

scratch_ctl() { (cd "$scratch" && exec etcdctl --endpoints unix://client:0 "$@" 9>&-); }

# Writes the alarms to $scratch/alarms. Unlike a health check, this request succeeds while there is one.
scratch_serves() { [ -e "$scratch/client:0" ] && scratch_ctl --command-timeout=2s alarm list > "$scratch/alarms" 2> /dev/null; }

scratch_error() {
  { grep -m 1 -E '"level":"(fatal|panic)"|^panic: |^fatal error' "$scratch/log" || tail -n 1 "$scratch/log"; } |
    sed 's/.*"msg":"//; s/,"stacktrace".*//' | cut -c 1-300
}
