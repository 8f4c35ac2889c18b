#!/bin/sh
# Prints "CREATED CHANGED KEY" for each key that has changed since a revision, and at last "complete".
# Usage: lost-objects FROM TO [FROM TO]…
# uses: deadline.sh
set -eu
: "${etcdctl:?with its endpoints}" "${revision:?}" "${seconds:?limit}" "${page:?number of keys}"
due=$(deadline "$seconds")

# By key, in pages: to sort or filter by revision, etcd would load all values at once.
while [ $# -gt 0 ]; do
  from=$1
  while [ -n "$from" ]; do
    if passed "$due"; then echo "the list took more than $seconds s" >&2 && exit 1; fi
    answer=$($etcdctl --command-timeout=30s --dial-timeout=2s get --keys-only --consistency=s --limit="$page" -w fields -- "$from" "$2")
    printf '%s\n' "$answer" | awk -v since="$revision" '
      $1 == "\"Key\"" { key = substr($0, 9) }
      $1 == "\"CreateRevision\"" { created = $3 }
      $1 == "\"ModRevision\"" && $3 + 0 > since + 0 { print created, $3, key }'
    case $answer in *'"More" : true'*) ;; *) break ;; esac
    # The next page begins with the last key that etcdctl has not escaped.
    next=$(printf '%s\n' "$answer" | sed -n 's/^"Key" : "\([^\\]*\)"$/\1/p' | tail -n 1)
    if [ "${next:-$from}" = "$from" ]; then echo "the keys after $from cannot be listed" >&2 && exit 1; fi
    from=$next
  done
  shift 2
done
echo complete
