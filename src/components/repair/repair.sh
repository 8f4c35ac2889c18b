#!/bin/sh
# Repairs what can be repaired on this host without a loss: docs/decisions/0063-repairs.md.
#   look         makes the repairs that are due
#   afterwards   starts what a repair has stopped, however that has ended
# uses: repair/hung.sh repair/rejoin.sh repair/defragment.sh
set -u
: "${host:?}" "${history:?file of the repairs}" "${obstacle:?start of the files with the repairs that are due}" "${pid_file:?of the member of etcd}"
: "${records:?patterns of the records of operations}" "${per_day:?repairs of a kind}"
: "${topology?stacked, hosted, or empty without a member}" "${is_node?}"
run=${run:-/run} proc=${proc:-/proc} freezer=${freezer:-/sys/fs/cgroup/freezer} drills=${drills:-/var/lib/trivet-drill}
umask 077

# line KIND STATE CAUSE DETAIL
line() { printf '{"formatVersion":1,"at":%s,"kind":"%s","state":"%s","cause":"%s","detail":"%s"}\n' "$(date +%s)" "$1" "$2" "$(text "$3")" "$(text "$4")"; }
text() { printf %s "$1" | tr -cd ' -~' | cut -c 1-1000 | sed 's/[\\"]/\\&/g'; }

# record done|failed DETAIL: ends the repair of $kind, for $cause.
record() {
  echo "$kind: $1: $2"
  { tail -n 49 "$history" 2> /dev/null; line "$kind" "$1" "$cause" "$2"; } > "$history.new" && sync "$history.new" && mv "$history.new" "$history"
  rm -f "$obstacle"
  ! is_drilled "$kind" || rm -f "$drills"/*/repair
}

# is_drilled KIND: a drill waits for this repair.
is_drilled() { grep -qsxF "$1" "$drills"/*/repair; }

# wait_for REASON: ends without a repair.
wait_for() {
  line "$kind" waiting "$cause" "$1" > "$obstacle"
  exit 0
}
fail() { wait_for "$1"; }

# shellcheck disable=SC2086 # patterns
in_operation() { grep -Ls '"state":"rebooted"' $records | grep -q .; }

# begin KIND CAUSE: returns with the locks, if this host may be repaired now.
begin() {
  kind=$1 cause=$2
  ! is_drilled "$kind" || cause="a drill: ${cause#a drill: }"
  recent=$(awk -F '[:,]' -v since=$(($(date +%s) - 86400)) -v kind="\"$kind\"" '$4 > since && $6 == kind && $10 != "\"a drill"' "$history" 2> /dev/null | wc -l)
  [ "$recent" -lt "$per_day" ] || wait_for "that was needed $recent times within a day: look for the reason"
  exec 8>> "$run/trivet/operator.lock" 9>> "$run/trivet/machine.lock"
  if flock -w 1 8; then
    printf '{"operator":"the repair of %s","pid":%s,"since":"%s","repair":true}\n' "$host" $$ "$(date -u +%FT%TZ)" > "$run/trivet/operator.owner"
    trap 'rm -f "$run/trivet/operator.owner"' EXIT
  else
    is_drilled "$kind" && cmp -s "$drills"/*/owner "$run/trivet/operator.owner" || wait_for 'a command of trivet is running'
    # The drill has the lock. If it ends first, this repair is the next to get it.
    flock -w 900 8 > /dev/null 2>&1 9>&- &
  fi
  flock -w 5 9 || wait_for 'a command of trivet is running'
  echo "the repair: $kind" > "$run/trivet/machine.lock"
  ! in_operation || wait_for 'an operation of trivet is not finished'
  line "$kind" running "$cause" '' > "$obstacle"
  echo "$kind: $cause"
}

# look etcd|node: a repair, or the reason against it, ends only this shell.
look() (
  obstacle=$obstacle-$1
  if [ "$1" = etcd ]; then look_at_member && look_at_size; else look_for_hangs; fi
  rm -f "$obstacle"
)

case $1 in
  look)
    mkdir -p "$run/trivet"
    thaw_unstarted
    # A host that is out of service has no member, and answers nothing.
    if in_operation; then rm -f "$pid_file" "$obstacle"-* && exit; fi
    [ -z "$topology" ] || look etcd
    [ -z "$is_node" ] || [ -e "${stopped:?}" ] || look node
    ;;
  afterwards) start_stopped ;;
esac
