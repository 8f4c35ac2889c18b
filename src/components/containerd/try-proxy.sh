#!/bin/bash
# try-proxy HOST PORT: sends standard input to the proxy, and prints the first line of its answer, or "open" without input.
export LC_ALL=C
IFS= read -rd '' request
exec 2>&1
exec 3<> "/dev/tcp/$1/$2" || exit
[ -z "$request" ] || { printf %s "$request" >&3 && read -rt 8 -n 200 -u 3 answer; }
echo "${answer:-open}"
