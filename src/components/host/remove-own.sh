#!/bin/sh
# Removes the files of the cluster from directories that others write to as well. Arguments: a verb, then each directory and its patterns.
#   remove   deletes what matches, but nothing that has a mount below it; then the directory, if it is empty
#   check    exits 0 if nothing is left to remove; otherwise prints it
#   others   prints what does not match

verb=$1 status=0
shift
is_empty() { [ -z "$(find "$1" -mindepth 1 -maxdepth 1 ! -name lost+found)" ]; }
# The kernel writes a space in a mount's path as \040, which printf %b decodes.
mounts_below() {
  while read -r _ _ _ _ mounted _; do
    case $mounted in *\\*) mounted=$(printf %b "$mounted") ;; esac
    case $mounted in "$1"/*) printf '%s\n' "$mounted" ;; esac
  done < /proc/self/mountinfo
}
while [ $# -gt 1 ]; do
  directory=$1 patterns=$2
  shift 2
  cd -P -- "$directory" 2> /dev/null || continue
  if [ "$verb" = others ]; then
    set -f
    # shellcheck disable=SC2046,SC2086 # Words without spaces.
    find "$directory/" -mindepth 1 -maxdepth 1 $(printf '! -name %s ' lost+found $patterns)
    set +f
    # etcd's log may have a disk of its own, which cannot be unmounted while the member runs.
    mounts_below "$PWD/member" | sed 's/$/ (a mount: the cleaning stops there until you umount it and run the same command again)/'
    continue
  fi
  for name in $patterns; do
    [ -e "$name" ] || [ -L "$name" ] || continue
    if [ "$verb" = check ]; then
      mountpoint -q -- "$name" && is_empty "./$name" || { echo "$directory/$name"; status=1; }
    elif mounts=$(mounts_below "$PWD/$name") && [ -n "$mounts" ]; then
      printf '%s is still mounted, and nothing below it was deleted: umount it, and run the same command again\n' "$mounts"
      exit 1
    else
      rm -rf --one-file-system -- "$name"
    fi
  done
  cd /
  # A package may own an empty directory for its user.
  if [ -L "$directory" ] || [ ! -O "$directory" ] || [ -n "$(ls -A -- "$directory")" ] || mountpoint -q -- "$directory"; then continue; fi
  if [ "$verb" = check ]; then echo "$directory"; status=1; else rmdir -- "$directory"; fi
done
exit $status
