#!/bin/sh
# Functions for daemons, which start no process while all is well. dash cannot wait without one, so their programs run in bash.
idle=''

# in_bash ARGUMENT…: runs this program again in bash. Without bash, or without a file of the program, the functions below use processes.
in_bash() {
  if [ "${trivet_in_bash:-}" = $$ ]; then
    # Ranges and patterns are several times faster without a locale.
    LC_ALL=C
    printf %s "${0##*/}" 2> /dev/null > /proc/self/comm
    # A pipe that never ends, and that nobody writes to.
    if eval 'exec 8<> <(:)'; then idle=yes; fi
  elif [ "${0#/}" != "$0" ] && [ -f "$0" ] && command -v bash > /dev/null; then
    trivet_in_bash=$$ exec bash "$0" "$@"
  fi
}

# pause SECONDS
# shellcheck disable=SC3045 # $idle is set only in bash
pause() { if [ -n "$idle" ]; then read -r -t "$1" _ <&8 || true; else sleep "$1"; fi; }

# slurp FILE: sets $content, to nothing if there is no such file.
# shellcheck disable=SC3045,SC2034
slurp() {
  content=''
  if [ -n "$idle" ]; then IFS='' read -r -d '' content < "$1"; else content=$(cat "$1"); fi 2> /dev/null || true
}
