#!/bin/sh
# hooks [SECONDS COMMAND]…: runs the user's commands in order. Then it writes the token into the marker, or without one removes that.
set -u
: "${marker:?}" "${token?}" "${host:?}" "${roles:?}"
umask 022
cd / || exit
# The host's own programs come first.
PATH=${PATH#/opt/trivet/tools/bin:}
while [ $# -gt 1 ]; do
  TRIVET_HOST=$host TRIVET_ROLES=$roles timeout -k 10 "$1" bash -eo pipefail -c "$2" hook < /dev/null
  code=$?
  [ $code != 124 ] || echo "it did not finish within its timeoutSeconds, $1"
  [ $code = 0 ] || { printf 'exit status %s of: %.200s\n' $code "$2" && exit 1; }
  shift 2
done
if [ -n "$token" ]; then mkdir -p "${marker%/*}" && echo "$token" > "$marker" && sync "$marker"; else rm -f "$marker"; fi
