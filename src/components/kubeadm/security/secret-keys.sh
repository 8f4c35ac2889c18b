#!/bin/sh
# The keys of the Secrets on a control-plane node.
#   put                 replaces the file by standard input, in which the stars of a line become a new key. Former keys stay as comments
#   put alone           the same, without the former keys
#   has NAMES           whether the file has these keys, in this order
#   loaded              whether the apiserver of this host works with the file
#   count               prints "NUMBER KEY", by the raw values in etcd
#   only KEY            whether all Secrets have this key there
#   keep KEY            put, but only then
#   try                 rewrites one Secret of each sort as a dry run; prints what is refused
#   rewrite KEY         rewrites some of those that have another key; exits with 75 while more are left
#   rewritten KEY       as only, but fails at once during a rewrite
# uses: processes.sh static-pod.sh
set -u
: "${file:?}" "${address:?of this host}" "${endpoints:?of etcd}" "${ca:?}" "${cert:?}" "${key:?}"
export LC_ALL=C
umask 077
own_api() { api_curl --connect-to "kubernetes:6443:$address:6443" --max-time 40 "$@"; }

put() {
  id=$(od -An -N4 -tx1 /dev/urandom | tr -d ' ') secret=$(head -c 32 /dev/urandom | base64)
  [ ${#id} = 8 ] && [ ${#secret} = 44 ] && (umask 022 && mkdir -p "${file%/*}") || return
  while IFS= read -r line; do
    case $line in *'-*, secret: "*"'*) line="${line%%\**}$id, secret: \"$secret${line##*\*}" ;; esac
    printf '%s\n' "$line" || return
  done > "$file.new" && [ -s "$file.new" ] || return
  # The user's own snapshots of etcd may need them.
  retired=$([ -n "${1:-}" ] || sed -n 's/^#*\(  - secretbox: \)/#\1/p' "$file" 2> /dev/null | grep -vFf "$file.new" | sort -u)
  { [ -z "$retired" ] || printf '%s\n' "$retired" >> "$file.new"; } && sync "$file.new" && mv -f "$file.new" "$file" && sync "${file%/*}"
}

# Sets $stored to lines "KEY NAMESPACE/NAME". No value leaves the pipe.
scan() {
  find_etcdctl
  prefix=$(flag_of kube-apiserver etcd-prefix | sed 's|^/*|/|; s|/*$||')
  prefix=${prefix:-/registry}/secrets
  stored='' from=''
  while :; do
    page=$(etcdctl --endpoints="$endpoints" --cacert="$ca" --cert="$cert" --key="$key" --command-timeout=60s \
      get "$prefix/$from" "${prefix}0" --limit=400 -w fields | cut -c 1-600 | awk -F '"' -v skip=${#prefix} '
      $2 == "Key" { name = substr($4, skip + 2) }
      $2 == "Value" { split($4, part, ":"); gsub(/ /, "_", part[5]); print ($4 ~ /^k8s:enc:/ ? part[5] : "identity"), name }
      $2 == "More" { print "==" ($3 ~ /true/ ? name "!" : "") }')
    case $page in *==*) ;; *) echo 'the Secrets cannot be read from etcd' >&2 && exit 2 ;; esac
    stored=$stored${page%==*} from=$(printf '%s\n' "$page" | sed -n 's/^==//p')
    [ -n "$from" ] || return 0
  done
}

only() {
  scan
  others=$(printf %s "$stored" | awk -v key="$1" '$1 != key { print $2 }')
  [ -z "$others" ]
}

# touch_all QUERY [FLAG…]: an empty patch meets no conflict, and stores a Secret anew only if its key is not the first. Prints refusals.
touch_all() {
  query=$1
  shift
  sed "s|\(.*\)/\(.*\)|url = https://kubernetes:6443/api/v1/namespaces/\1/secrets/\2$query|" |
    own_api -K - "$@" -X PATCH -d '{}' -H 'Content-Type: application/merge-patch+json' -w '\n== %{http_code} %{url_effective}\n' \
      -H 'Accept: application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1, application/json' | awk '
      /^\{"kind":"Status"/ { why = $0; sub(/.*"status":"Failure","message":"/, "", why); sub(/","[a-z]*":.*/, "", why); gsub(/\\/, "", why) }
      $1 == "==" { split($3, url, "[/?]"); if ($2 != 200 && $2 != 404) { print url[7] "/" url[9] ": " (why ? why : "no answer"); if (++count == 3) exit } why = "" }'
}

# The names that are left, after a line with their first number. A list that is a minute old is of an interrupted run.
list=${lists:-/run/trivet}/rewrite-${2:-}
has_list() { [ -n "$(find "$list" -mmin -1 2> /dev/null)" ]; }

rewrite() {
  if ! has_list; then
    rm -f "$list"
    only "$1" && return
    { printf '%s\n' "$others" | wc -l && printf '%s\n' "$others"; } > "$list" || return
  fi
  # curl has the flag since 7.84. An older one still sends one request at a time.
  pace='--rate 50/s'
  curl --rate 50/s --version > /dev/null 2>&1 || pace=''
  for pause in 0 2 10; do
    sleep $pause
    # shellcheck disable=SC2086 # two words
    refused=$(sed -n 2,251p "$list" | touch_all '' $pace)
    [ -n "$refused" ] || break
  done
  [ -z "$refused" ] || { rm -f "$list" && echo "$refused" && return 1; }
  sed -i 2,251d "$list" || return
  total=$(head -n 1 "$list") left=$(($(wc -l < "$list") - 1))
  if [ $left = 0 ]; then
    rm -f "$list"
    only "$1" && return
    left=$(printf '%s\n' "$others" | wc -l)
    [ "$left" -lt "$total" ] || { echo "$left Secrets keep another key than $1" && return 1; }
  fi
  echo "$((total - left)) of $total Secrets are rewritten"
  return 75
}

case $1 in
  put) put "${2:-}" ;;
  keep) only "$2" < /dev/null && put ;;
  has)
    # shellcheck disable=SC2254 # a new key is a pattern
    case $(sed -n 's/^  - \(identity\).*/\1/p; s/^  - secretbox.*name: \([^,]*\).*/\1/p' "$file" | xargs) in $2) ;; *) exit 1 ;; esac
    ;;
  loaded)
    digest=$(sha256sum < "$file") &&
      own_api https://kubernetes:6443/metrics | grep -q "^apiserver_encryption_config_controller_last_config_info.*sha256:${digest%% *}"
    ;;
  count) scan && printf %s "$stored" | cut -d ' ' -f 1 | sort | uniq -c ;;
  only) only "$2" ;;
  try)
    all=$(admin_kubectl --server="https://$address:6443" --tls-server-name=kubernetes get secrets -A --show-labels --no-headers) || exit
    [ -z "$all" ] || printf '%s\n' "$all" | awk '(!seen[$1, $3, $NF]++ || NR <= 200) && ++count <= 2000 { print $1 "/" $2 }' | touch_all '?dryRun=All'
    ;;
  rewrite) rewrite "$2" ;;
  rewritten) ! has_list && only "$2" ;;
esac
