#!/bin/sh
# Functions that read the manifest of a static pod.

# entries POD|PATH: prints each key or item of its manifest on a line, without quotes. Editors and other tools also write flow style and JSON.
entries() (
  # In block style, brackets and commas belong to the path or flag.
  block="^ *(path: +[\"']?\/|- +[\"']?--)([^][{}:]|\[[^]]*]|[{][^}]*[}])*$"
  case $1 in /*) manifest=$1 ;; *) manifest=${manifests:-/etc/kubernetes/manifests}/$1.yaml ;; esac
  sed -E "s/\r$//; s/(^| )#.*//; s/, *$//; /$block/! s/[][{}]|,[ \"']/\n/g; s/[\"']//g" "$manifest" |
    sed -E 's/^[[:space:]]*(- +)?//; s/ +$//; /^$/d'
)

# flags_of POD|PATH: prints each flag on a line, as --NAME=VALUE also if the value is an item of its own.
flags_of() {
  entries "$1" | awk '
    held { print held (/^-|^[A-Za-z]+:( |$)/ ? "" : "=" $0); held = "" }
    /^--[^= ]+$/ { held = $0; next }
    /^--/
    END { if (held) print held }'
}

# flag_of POD|PATH NAME: prints the value of --NAME. The last one counts.
flag_of() { flags_of "$1" | sed -n "s/^--$2[= ]//p" | tail -n 1; }
