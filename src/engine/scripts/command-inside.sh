#!/bin/sh
# See COMMAND_INSIDE in ../host-scripts.ts.

umask 077
run=$1 log=$2 lock_timeout=$3 timeout=$4 header=$5 check=$6
shift 6
exec < "$run.stdin"
rm -f -- "$run.stdin"
result() {
  printf '%s\n' "$1" > "$run.result.new"
  rm -f -- "$run.check"
  case $1 in
    already|done) ;;
    locked) cat "$lock" >> "$run.result.new" ;;
    *) tail -c "+$((size + 1))" "$log" | tail -n 15 >> "$run.result.new" ;;
  esac
  mv -f -- "$run.result.new" "$run.result"
  exit 0
}
passes() { timeout -k 5 60 sh -c "$check" < /dev/null > "$run.check" 2>&1 9>&-; }
lock=/run/trivet/machine.lock
exec 9>> "$lock"
flock -w "$lock_timeout" 9 || result locked
printf '%s\n' "$header" > "$lock"
passes && result already
printf -- '--- %s %s\n' "$(date -u +%FT%TZ)" "$header" >> "$log"
size=$(wc -c < "$log")
timeout -k 10 "$timeout" "$@" >> "$log" 2>&1 9>&-
code=$?
[ $code -eq 124 ] && result expired
[ $code -eq 0 ] || result "failed $code"
passes && result 'done'
# Many checks ask an apiserver, which may be too busy to answer once.
for pause in 1 2; do
  sleep $pause
  passes && result 'done'
done
# The check's output is the likely reason.
cat -- "$run.check" >> "$log"
result unchecked
