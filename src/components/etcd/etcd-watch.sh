#!/bin/sh
# Resets this host's connections to an etcd member that no longer acknowledges anything, so that no client waits for it.
# An apiserver's gRPC drops a silent connection after 10 s, an idle one after another 30 s. After a network split of two minutes, members
# did not reach each other for another minute: the kernel had backed off. A lost leader was not replaced for 52 s (measured).
# The kernel knows after three retransmissions (0.2 + 0.4 + 0.8 s), so nothing is sent to etcd.
# uses: polling.sh
set -u
: "${members:?addresses of the members on other hosts}" "${interval:?seconds}" "${pid_file:?of the member on this host, if it is repaired}"

any=''
for member in $members; do any="$any${any:+ or }dst $member"; done
ports='( dport = :2379 or dport = :2380 or sport = :2380 )'

# sockets FILTER
sockets() { ss -Htno state established "$1" and "$ports" 2> /dev/null; }
# timer:(on,TIME,N): the last segment was retransmitted N times; persist: the same for a closed window.
unacknowledged() { case $1 in *'timer:('[op]*,*,[3-9]')'* | *'timer:('[op]*,*,[1-9][0-9]')'*) return 0 ;; *) return 1 ;; esac; }

# Whether the kernel has retransmitted any segment since the last call.
retransmitted() {
  slurp /proc/net/snmp
  # The second line for TCP comes last then: the shell tries every length, from the end.
  content=${content%%Udp:*}
  # shellcheck disable=SC2086 # its numbers
  set -- "$segments" ${content##*Tcp: }
  segments=${13:-}
  [ -z "$segments" ] || [ "$segments" != "$1" ]
}

is_closed() { case $found in *'timer:(persist'*) return 0 ;; *) return 1 ;; esac; }

in_bash "$@"
content='' segments='' found='' round=0
while :; do
  round=$((round + 1))
  # Probes of a closed window are not counted as retransmissions.
  if retransmitted || [ $((round % 60)) -eq 0 ] || is_closed; then found=$(sockets "( $any )"); else found=''; fi
  if unacknowledged "$found"; then
    for member in $members; do
      unacknowledged "$(sockets "dst $member")" || continue
      echo "$member: three retransmissions in a row were not acknowledged; resetting $(sockets "dst $member" | wc -l) connections"
      ss -K dst "$member" and "$ports" > /dev/null 2>&1
    done
  fi
  if [ $((round % 3)) -eq 0 ] && [ -e "$pid_file" ] && slurp "$pid_file" && [ ! -e "/proc/${content:-0}" ]; then
    systemctl start --no-block trivet-repair.service
  fi
  pause "$interval"
done
