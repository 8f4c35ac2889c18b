#!/bin/sh
# Functions of repair.sh: a member of etcd that crashes on its data joins again with empty ones.
# uses: last-words.sh etcd/join-member.sh upgrade/restarts.sh backup/scratch-etcd.sh
: "${topology?}" "${pid_file:?}" "${data:?}" "${unit:?}" "${address:?}" "${run:?}" "${proc:?}"
[ "$topology" != stacked ] || unit=kubelet.service
# While it exists, the repair is under way: the id of the damaged member, the boot, the name for its files, and the cause.
marker=$data/trivet-repairing
stopped=$run/trivet/repair-stopped

member_process() { if [ "$topology" = stacked ]; then processes etcd | head -n 1; else processes "$unit"; fi; }
answers() { etcd_at "$1" get health > /dev/null 2>&1; }

# Succeeds if it is the process that ran before. While that has ended, trivet-etcd-watch starts this program every 3 s.
look_at_member() {
  if [ -e "$marker" ]; then
    read -r old boot aside cause < "$marker"
    rejoin
  fi
  { read -r process < "$pid_file" || true; read -r program < "$proc/${process:-0}/comm"; } 2> /dev/null && [ "$program" = etcd ] && return
  printf %s "$(member_process)" > "$pid_file"
  keeps_crashing && ! answers "https://$address:2379" || return 1
  old='' aside=trivet-damaged-$(date -u +%Y%m%dT%H%M%SZ)
  # Also if it dies only after this run.
  : > "$pid_file"
  rejoin
}

# Prints the last words of a member that crashes at its start, since the last repair.
last_crash() {
  since=$(stat -c %Y "${history:?}" 2> /dev/null || echo 0) now=$(date +%s)
  if [ "$topology" = hosted ]; then
    [ "$(systemctl show -p NRestarts --value "$unit")" -lt 3 ] ||
      journalctl -u "$unit" --since "@$((since > now - 30 ? since : now - 30))" -n 5000 -o cat --no-pager | last_words | tail -n 1
    return
  fi
  log=$(pod_logs etcd | xargs -r -I {} find {} -name '*.log' -newermt "@$since" -printf '%T+ %p\n' | sort | sed -n '$s/[^ ]* //p')
  [ -n "$log" ] && read -r began _ < "$log" && [ $(($(stat -c %Y "$log") - $(date -d "$began" +%s))) -lt "$(start_seconds 60)" ] || return
  last_words_in "$log" | head -n 1
}

# Sets $cause. Damage has many messages, so those are listed that new data would not help against.
keeps_crashing() {
  cause=$(last_crash | sed 's/,"stacktrace".*/}/')
  [ -n "$cause" ] && ! printf %s "$cause" |
    grep -qiE 'no space left|permission denied|read-only file|input/output error|too many open|out of memory|cannot allocate|listen tcp|tls:|x509|\.(crt|key)|downgrade|storage version|already locked'
}

# Sets $others to their client URLs, and returns if each of them votes and reads with a quorum. They then have all that was ever acknowledged.
others_are_healthy() {
  find_self 2> /dev/null || wait_for 'the other members have no quorum'
  others=$(printf '%s\n' "${members:?}" | grep -vF ", ${peer:?}, " | awk -F ', ' '{ print ($6 == "false" && $5 != "" ? $5 : "joining") }')
  for other in $others; do
    [ "$other" != joining ] || wait_for 'another member is joining'
    answers "$other" || wait_for "the member at $other does not answer"
  done
  [ -z "$(etcd alarm list)" ] || wait_for 'etcd has an alarm'
}

# Does not return.
rejoin() {
  begin etcd "$cause"
  others_are_healthy
  read -r this_boot < "$proc/sys/kernel/random/boot_id"
  # Somebody may have removed this host while it was off.
  [ -n "${self?}" ] || { [ -n "$old" ] && [ "$boot" = "$this_boot" ]; } || wait_for 'the others do not list this member'
  if [ -z "$old" ] || [ "${self%%,*}" = "$old" ] || ! votes; then
    can_join
    old=${old:-${self%%,*}}
    printf '%s\n' "$old $this_boot $aside $cause" > "$marker.new" && sync "$marker.new" && mv "$marker.new" "$marker" && sync "$data" ||
      wait_for "$data cannot be written"
    join_anew || { record failed 'it has not caught up with the others' && exit; }
  fi
  find "$data" -maxdepth 1 -name 'trivet-damaged-*' | sort -r | tail -n +3 | xargs -r rm -rf --
  record 'done' "it has joined again; its former files are in $data/$aside"
  rm -f -- "$marker" "${joining:?}"
  exit
}

can_join() {
  [ "$(echo "$others" | wc -l)" -ge 2 ] || wait_for 'that needs two other members'
  status=$(etcd endpoint status -w fields 2> /dev/null)
  bytes=$(echo "$status" | sed -n 's/^"DBSize" : //p' | sort -n | tail -n 1)
  # A snapshot, the database, and two files of the log.
  lacking=$((${bytes:-0} / 500000 + 200 - $(df --output=avail -B 1000000 "$data" | tail -n 1)))
  [ $lacking -le 0 ] || wait_for "its disk lacks $lacking MB in $data"
  [ "$topology" = stacked ] || return 0
  [ "$(flag_of etcd data-dir)$(flag_of etcd wal-dir)" = "$data" ] || wait_for "its files are not all in $data"
  scratch_in "$run/trivet/repair"
  minor=$("${scratch:?}/etcd" --version | sed -n 's/^etcd Version: \([0-9]*\.[0-9]*\.\).*/\1/p')
  echo "$status" | grep -qF "\"Version\" : \"$minor" || wait_for "the others run another version of etcd than ${minor}x"
}

# The point of no return is the removal: from then on, the former files are of no member.
join_anew() {
  touch "$stopped"
  systemctl stop "$unit"
  # It has no etcd, and would let each request of the kubelet wait for a minute.
  [ "$topology" = hosted ] || for process in $(processes kube-apiserver etcd); do kill -KILL "$process"; done
  retry 60 1 is_removed || return
  if [ ! -e "$data/$aside" ]; then
    if [ -e "$data/member" ]; then mv "$data/member" "$data/$aside"; else mkdir "$data/$aside"; fi && sync "$data" || return
  fi
  if [ "$topology" = hosted ]; then join_member start_unit; else join_member start_learner; fi
  code=$?
  scratch_stop
  return $code
}
is_removed() { find_self && { [ "${self%%,*}" != "$old" ] || { etcd member remove "$old"; false; }; }; }

# start_learner INITIAL-CLUSTER: with the flags of the pod, whose manifest thus stays as it is. No client reaches it.
start_learner() {
  flags_of etcd | grep -vE '^--(initial-cluster(-state)?|listen-(client|client-http|metrics)-urls)=' > "$scratch/flags"
  set -- --initial-cluster="$1" --initial-cluster-state=existing --listen-client-urls=unix://client:0
  while read -r flag; do set -- "$@" "$flag"; done < "$scratch/flags"
  (cd "$scratch" && rm -f client:0 && exec ./etcd "$@") < /dev/null > "$scratch/log" 2>&1 8>&- 9>&- &
  # shellcheck disable=SC2034 # for scratch_stop
  scratch_process=$!
}

start_stopped() {
  [ -e "$stopped" ] || return 0
  [ "$topology" != hosted ] || forget_first_start
  systemctl start --no-block "$unit" && rm -f "$stopped"
}
