#!/bin/sh
# See PURGE in ../undo-scripts.ts.

# Prints those of the packages that can go. A purge would delete an edited configuration, and with nginx all of its directory.
removable() {
  names=
  for name; do
    case $(dpkg-query -W -f '${db:Status-Status}' "$name" 2> /dev/null) in installed | unpacked | half-* | triggers-* | config-files) ;; *) continue ;; esac
    dpkg-query -W -f '${Conffiles}\n' "$name" | awk 'NF > 1 { print $2 "  " $1 }' | LC_ALL=C md5sum -c 2> /dev/null | grep -q 'FAILED$' && continue
    [ "$name" = nginx-common ] && find /etc/nginx -type f -exec dpkg-query -S {} + 2>&1 | grep -q '^dpkg-query: ' && continue
    names="$names $name"
  done
  [ -n "$names" ] || return 0
  # shellcheck disable=SC2086 # Names of packages.
  needed=$(LC_ALL=C dpkg --no-act --purge $names 2>&1 | sed -n 's/^dpkg: dependency problems prevent removal of \([^:]*\):.*/\1/p')
  for name in $names; do printf '%s\n' "$needed" | grep -qxF -- "$name" || echo "$name"; done
}
verb=$1
shift
names=$(removable "$@")
[ -n "$names" ] || exit 0
if [ "$verb" = check ]; then
  for name in $names; do echo "package $name"; done
  exit 1
fi
tries=0
# shellcheck disable=SC2086 # Names of packages.
until said=$(DEBIAN_FRONTEND=noninteractive dpkg --purge $names 2>&1); do
  case $said in *'locked by another process'*) tries=$((tries + 1)) ;; *) tries=24 ;; esac
  if [ $tries -ge 24 ]; then
    printf '%s\n' "$said" >&2
    exit 1
  fi
  sleep 5
done
printf '%s\n' "$said"
