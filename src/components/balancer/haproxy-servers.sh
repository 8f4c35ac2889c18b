#!/bin/sh
# Exits 0 if the running haproxy has the tuning and exactly the servers of its configuration file. With apply=yes it first gets them
# through the runtime socket, so that no connection is lost; only a new tuning needs a reload.
# uses: deadline.sh
set -u
: "${socket:?}" "${unit:?}" "${tuning:?the description in the file}" "${servers:?lines of NAME ADDRESS:PORT}" "${checks:?words that follow a server}"
: "${apply?yes or empty}"
export LC_ALL=C

# send COMMAND: prints haproxy's answer.
send() { printf '%s\n' "$1" | socat -t 3 - "UNIX-CONNECT:$socket" 2>&1; }
is_tuned() { send 'show info' | grep -qxF "description: $tuning"; }
# Lines of BACKEND/NAME ADDRESS:PORT. Columns of the answer's version 1: 2 backend, 4 server, 5 address, 19 port.
running() { send 'show servers state' | awk '$2 == "apiservers" || $2 == "unchecked" { print $2 "/" $4 " " $5 ":" $19 }' | sort; }
wanted=$(for backend in apiservers unchecked; do echo "$servers" | sed "s|^|$backend/|"; done | sort)

# remove BACKEND/NAME
remove() {
  echo "removing $1"
  send "set server $1 state maint"
  # A server can only be deleted once its sessions have ended, which takes a moment.
  retry 3 0.2 delete "$1" || echo "could not remove $1"
}
delete() {
  send "shutdown sessions server $1" > /dev/null
  case $(send "del server $1") in *deleted*) ;; *) return 1 ;; esac
}

# add BACKEND/NAME ADDRESS:PORT: in one command, and down at first. Otherwise it would get clients before its first check.
add() {
  case $1 in
    apiservers/*) send "add server $1 $2 $checks; enable health $1; enable server $1; set server $1 health down" ;;
    *) send "add server $1 $2; enable server $1" ;;
  esac
}

if [ -n "$apply" ]; then
  if ! is_tuned; then
    systemctl reload "$unit"
    retry 10 0.5 is_tuned
  fi
  running | while read -r server address; do
    echo "$wanted" | grep -qxF "$server $address" || remove "$server"
  done
  now=$(running)
  echo "$wanted" | while read -r server address; do
    echo "$now" | grep -qxF "$server $address" || add "$server" "$address"
  done
fi
is_tuned && [ "$(running)" = "$wanted" ]
