#!/bin/sh
# Functions that read the manifest of a static pod.

# entries POD: prints each key or item of its manifest on a line, without quotes. Editors and other tools also write flow style and JSON.
entries() (
  # In block style, brackets and commas belong to the path or flag.
  block="^ *(path: +[\"']?\/|- +[\"']?--)([^][{}:]|\[[^]]*]|[{][^}]*[}])*$"
  sed -E "s/\r$//; s/(^| )#.*//; s/, *$//; /$block/! s/[][{}]|,[ \"']/\n/g; s/[\"']//g" "${manifests:-/etc/kubernetes/manifests}/$1.yaml" |
    sed -E 's/^[[:space:]]*(- +)?//; s/ +$//; /^$/d'
)

# flag_of POD NAME: prints the value of --NAME. The last one counts.
flag_of() { entries "$1" | sed -n "/^--$2\$/N; s/^--$2[=[:space:]]//p" | tail -n 1; }
