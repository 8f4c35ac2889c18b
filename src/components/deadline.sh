#!/bin/sh
# Functions for waiting. Deadlines go by the kernel's clock, never by counting rounds: a check that gets no answer takes seconds, and a program
# must roll back before the engine ends it.

# deadline SECONDS: prints the time that many seconds from now.
deadline() {
  read -r since_boot _ < "${clock:-/proc/uptime}"
  echo $((${since_boot%.*} + $1))
}

# passed DEADLINE
passed() { [ "$(deadline 0)" -ge "$1" ]; }

# retry SECONDS PAUSE COMMAND…: runs the command in this shell until it succeeds. Fails if it has not after SECONDS; the last try may end later.
retry() {
  set -- "$(deadline "$1")" "$@"
  until retry_once "$@"; do
    if passed "$1"; then return 1; fi
    sleep "$3"
  done
}
retry_once() { shift 3 && "$@"; }
