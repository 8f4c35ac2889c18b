#!/bin/sh
# See BATCH in ../host-scripts.ts.

separator=$1
input=$(cat)
case $input in *" $separator") ;; *) echo 'the input ended early' >&2; exit 1 ;; esac
eval "set -- ${input% *}"
# Deletes the results of batches that have ended without their trap, as after SIGKILL.
for directory in /run/trivet-check.*.*; do
  [ ! -d "$directory" ] || { owner=${directory%.*} && [ -d "/proc/${owner##*.}" ]; } || rm -rf -- "$directory"
done
directory=$(mktemp -d /run/trivet-check.$$.XXXXXX) || exit 1
# dash runs no EXIT trap when a signal kills it: without the second trap the directory would be left behind. A worker may add a file meanwhile.
trap 'rm -rf -- "$directory" || rm -rf -- "$directory"' EXIT
trap 'exit 143' HUP INT TERM PIPE
# Runs every command that no other worker has taken. With noclobber, only one of them can create its file.
work() {
  set -C
  # timeout has its own process group. Its command would outlive the batch, on a host that is too busy already.
  # The signal may come before a variable could take $!, or before timeout knows its child: only the group then reaches that.
  trap '[ -z "$!" ] || kill -TERM "$!" "-$!" 2> /dev/null; exit 143' TERM
  number=0
  for command do
    number=$((number + 1))
    { true > "$directory/$number"; } 2> /dev/null || continue
    # Most commands are a shell already.
    case $command in 'sh -c '*) eval "set -- $command" ;; *) set -- sh -c "$command" ;; esac
    timeout -k 5 60 "$@" < /dev/null >> "$directory/$number" 2> "$directory/$number.errors" &
    wait "$!"
    echo "$separator $?" > "$directory/$number.status"
  done
}
workers=0
while [ $workers -lt $# ] && [ $workers -lt 24 ]; do
  workers=$((workers + 1))
  work "$@" &
done
wait
# Otherwise a full /run would look like success without output.
full() { echo 'results cannot be stored in /run: is it full (df /run)?' >&2; exit 1; }
cd "$directory" || full
echo > newline || full
number=0 parts=''
for command do
  number=$((number + 1))
  [ -s $number.status ] || full
  parts="$parts $number.status $number newline"
  [ -s $number.errors ] || continue
  { echo "$separator:" && tail -n 20 $number.errors; } > $number.tail || full
  parts="$parts $number.tail newline"
done
# shellcheck disable=SC2086 # words
cat $parts
