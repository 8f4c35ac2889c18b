#!/bin/sh
# Linked in /usr/local/bin under the name of a program that the host lacked. Runs trivet's, until the host has its own.
name=${0##*/}
for directory in /usr/sbin /usr/bin /sbin /bin; do
  [ ! -x "$directory/$name" ] || exec "$directory/$name" "$@"
done
tools=/opt/trivet/tools
case $name in
  ip*tables*) XTABLES_LIBDIR=$tools/lib/xtables exec $tools/libexec/xtables "$name" "$@" ;;
  *) exec "$tools/bin/$name" "$@" ;;
esac
