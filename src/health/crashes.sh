#!/bin/sh
# Prints the end of the log of each container in kube-system that has restarted, has run within six minutes, and does not run now; and
# why the kubelet cannot read the manifest of a static pod.
# uses: last-words.sh
set -u
: "${logs:?directory of the logs of pods}"
journalctl -u kubelet --since -25s -o cat --no-pager 2> /dev/null |
  sed -n 's|.*"Could not process manifest file".* path="[^"]*/\([^"/]*\)".*|== \1\n&|p' | tail -n 2 | cut -c 1-2000
cd -P "$logs" 2> /dev/null || exit 0

# The runtime keeps the log of a running container open for writing. Collectors of logs only read.
open=$(find /proc/[0-9]*/fd -lname "$PWD/kube-system_*.log" -perm -200 -printf '%l\n' 2> /dev/null)
seen=
# The newest first. A static pod has a directory for each of its manifests.
find . -path './kube-system_*/*/*.log' -mmin -6 -printf '%T@ %P\n' | sort -rn | while read -r _ log; do
  container=${log%/*}
  name=${container%_*}/${container#*/}
  case "$seen " in *" $name "*) continue ;; esac
  seen="$seen $name"
  if printf '%s\n' "$open" | grep -q "/${container%_*}_[^/]*/${container#*/}/"; then continue; fi
  [ "${log##*/}" != 0.log ] || continue
  echo "== ${container#*/}"
  last_words_in "$log"
done
