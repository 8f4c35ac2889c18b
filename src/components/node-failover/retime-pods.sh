#!/bin/sh
# retime-pods.sh set|is-set [NAMESPACE/pods/NAME PATCH]…: changes for how long pods tolerate a dead node. A pod may be gone by now.
set -u
: "${address:?of the apiserver}"
verb=$1 && shift

while [ $# -gt 0 ]; do
  path=$1 patch=$2 && shift 2
  [ "$verb" = set ] || path="$path?dryRun=All" patch=$(echo "$patch" | sed 's/"replace"/"test"/g')
  answer=$(api_curl -S --max-time 20 -w ' %{http_code}' --connect-to "kubernetes:6443:$address:6443" -X PATCH \
    -H 'Content-Type: application/json-patch+json' -d "$patch" "https://kubernetes:6443/api/v1/namespaces/$path")
  case $answer in *' 200' | *' 404') ;; *) echo "$path: $answer" >&2 && exit 1 ;; esac
done
