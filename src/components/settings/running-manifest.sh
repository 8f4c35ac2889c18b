#!/bin/sh
# Functions that compare a static pod with its manifest.
# uses: processes.sh

# lags COMPONENT MANIFEST: whether a process of the component runs with other arguments. Compares what is plain in YAML: values with quotes,
# spaces or variables count by their flags alone, and a command that starts with another program does not count.
lags() {
  for lagging in $(processes "$1"); do
    tr '\0' '\n' 2> /dev/null < "${proc:-/proc}/$lagging/cmdline" | awk -v name="$1" '
      FILENAME == "-" { has[$0]; flag = $0; sub(/=.*/, "", flag); if (flag ~ /^--[^ ]*$/ && !index(text, flag)) other = 1; next }
      { text = text $0 "\n"; indent = index($0, "- ") }
      own && indent != own { own = 0 }
      own && NF == 2 && $2 ~ /^--/ && !/[$]/ && !/=$/ { last = $2; wanted[last]; plain = 1; line = FNR }
      FNR == line + 1 && match($0, /[^ ]/) > column { delete wanted[last] }
      NF == 2 && $1 == "-" && $2 == name { own = column = indent }
      END { if (FNR > 0 && FILENAME == "-") for (word in wanted) if (!(word in has)) other = 1; exit !(plain && other) }' "$2" - && return
  done
  return 1
}

# refuse_copies COMPONENT MANIFEST: fails if another file in that directory defines the same pod. The kubelet reads all whose names do not
# begin with a dot, whatever their ending. It may start the changed one, and return to the copy 20 s later.
refuse_copies() {
  for copy in "${2%/*}"/*; do
    if [ "$copy" = "$2" ] || [ ! -f "$copy" ]; then continue; fi
    if sed '/^ *"*spec"*:/q' "$copy" | grep -qE "(^ *|[{,] *)\"?name\"?: *[\"']?$1[\"']? *([,}#]|\$)"; then
      echo "$copy defines $1 too, and the kubelet may run it instead of ${2##*/}. Move it out of that directory: mv '$copy' /root/"
      return 1
    fi
  done
}
