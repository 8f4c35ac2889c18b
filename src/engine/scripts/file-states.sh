#!/bin/sh
# See FILE_STATES in ../host-scripts.ts.

n=$1; shift
export LC_ALL=C
if [ $# -gt 0 ]; then
  stat --printf 'stat\t%f\t%U:%G\t%s\t%Y\t%n\n' -- "$@" 2>/dev/null
  # One process for all links. It prints nothing for other files.
  for path do
    [ -L "$path" ] || continue
    readlink -z -- "$@" 2>/dev/null | tr '\n\0' '?\n' | for link do [ -L "$link" ] && IFS= read -r target && printf 'link\t%s\t%s\n' "$link" "$target"; done
    break
  done
fi
cat /var/lib/trivet/uploads/*.stamp 2>/dev/null
(cd /var/lib/trivet/restart 2>/dev/null && for unit in *; do [ -e "$unit" ] && printf 'marker\t%s\n' "$unit"; done)
shift "$n"
[ $# -gt 0 ] && sha256sum -- "$@" 2>/dev/null
exit 0
